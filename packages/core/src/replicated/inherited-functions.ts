import { ConfigurationError } from '../errors.js';
import { unknownOptions } from '../text/option-names.js';

type Functions = Readonly<Record<string, unknown>>;

export interface VersionFunctions {
  readonly commands: Functions;
  readonly reads?: Functions | undefined;
  /** The names of the commands that only remove data. `replicated` validates them. */
  readonly removes: readonly string[];
}

const OPTION_NAMES = ['version', 'activation', 'migrate', 'commands', 'reads', 'changed', 'remove', 'removes'];

const refuse = (problem: string): never => {
  throw new ConfigurationError('BAD_STATE_MACHINE', `next({ … }): ${problem}`);
};

const isRecord = (value: unknown): value is Functions => typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Returns the commands and reads of the version that `Replicated.next(options)` defines. Throws `ConfigurationError` (`BAD_STATE_MACHINE`)
 * for options that would otherwise be ignored.
 */
export const inheritFunctions = (previous: VersionFunctions, options: unknown): VersionFunctions => {
  if (!isRecord(options)) return refuse('the argument is not an object. Pass the changes, such as { commands: { … } }');
  for (const name of unknownOptions(options, OPTION_NAMES)) refuse(`there is no option "${name}". Use ${OPTION_NAMES.join(', ')}`);
  const { commands = {}, reads = {}, remove = [], migrate } = options;
  if (!isRecord(commands) || !isRecord(reads)) return refuse('commands and reads must be objects that map names to functions');
  if (migrate !== undefined && typeof migrate !== 'function') refuse('migrate is not a function. Omit it to keep the value unchanged');
  if (!Array.isArray(remove)) return refuse('remove is not an array. Pass the names of commands and reads, such as ["release"]');

  const previousNames = Object.keys({ ...previous.commands, ...previous.reads });
  const definedNames = Object.keys({ ...commands, ...reads });
  for (const name of remove) {
    if (!previousNames.includes(name))
      refuse(`cannot remove "${String(name)}", which the previous version lacks. It has ${previousNames.join(', ')}`);
    if (definedNames.includes(name)) refuse(`"${name}" is both removed and defined. To replace it, leave it out of remove`);
  }

  const inherited = (functions: Functions = {}): Functions =>
    Object.fromEntries(Object.entries(functions).filter(([name]) => !remove.includes(name) && !definedNames.includes(name)));
  const allCommands = { ...inherited(previous.commands), ...commands };
  return {
    commands: allCommands,
    removes: (options.removes as readonly string[] | undefined) ?? previous.removes.filter((name) => Object.hasOwn(allCommands, name)),
    ...((previous.reads ?? options.reads) !== undefined && { reads: { ...inherited(previous.reads), ...reads } }),
  };
};

/** Validates an option that lists functions of the previous version. Throws `ConfigurationError` (`BAD_STATE_MACHINE`). */
export const checkNames = (option: string, names: unknown, allowed: readonly string[], kind: string): readonly string[] => {
  if (Array.isArray(names) && names.every((name) => allowed.includes(name))) return names;
  const problem = Array.isArray(names) ? `names "${String(names.find((name) => !allowed.includes(name)))}"` : 'is not an array';
  throw new ConfigurationError(
    'BAD_STATE_MACHINE',
    `replicated({ … }): ${option} ${problem}. List ${kind}: ${allowed.join(', ') || 'none'}`,
  );
};

/** Returns the functions of a reshaped version: its own, and those of the previous version that `keep` names. */
export const keepFunctions = (previous: VersionFunctions, { keep, ...own }: Partial<VersionFunctions> & { keep: unknown }): object => {
  const names = Object.keys({ ...previous.commands, ...previous.reads });
  const definedNames = Object.keys({ ...own.commands, ...own.reads });
  const inheritable = names.filter((name) => !definedNames.includes(name));
  const kept = checkNames('keep', keep, inheritable, 'functions of the previous version that this one does not define');
  const { commands = {}, reads, removes } = own;
  const remove = inheritable.filter((name) => !kept.includes(name));
  const keptRemoves = previous.removes.filter((name) => kept.includes(name));
  return { ...own, ...inheritFunctions(previous, { commands, reads, remove, removes: removes ?? keptRemoves }) };
};
