import { ConfigurationError } from '@synod/core';
import { unknownOptions } from '@synod/core/internal/text';
import { sharedTransactionProblem } from './forbidden-sql.js';
import { migrationProblem } from './migration.js';

const FIRST_VERSION_OPTIONS = ['name', 'schema', 'write', 'read', 'settings'];
const NEXT_VERSION_OPTIONS = ['version', 'before', 'migrate', 'write', 'read'];

const refuse = (what: string): never => {
  throw new ConfigurationError('BAD_OPTION', `sqlite({ … }): ${what}`);
};

/**
 * Validates the options of `sqlite()` up front instead of at the first call. Throws `ConfigurationError` (`BAD_OPTION`, `BAD_VERSION`) for
 * an invalid or unknown option.
 */
export const checkOptions = (input: object): void => {
  const options = input as Readonly<Record<string, unknown>>;
  const isNext = 'before' in options;
  const allowed = isNext ? NEXT_VERSION_OPTIONS : FIRST_VERSION_OPTIONS;
  for (const unknown of unknownOptions(options, allowed))
    refuse(`there is no option ${unknown}${isNext ? ' beside "before"' : ''}. The options are ${allowed.join(', ')}`);
  const sql = isNext ? 'migrate' : 'schema';
  if (typeof options[sql] !== 'string')
    refuse(`${sql} is ${typeof options[sql]}. Pass the SQL that ${isNext ? 'changes' : 'creates'} the tables`);
  const problem = sharedTransactionProblem(options[sql] as string) ?? migrationProblem(options[sql] as string);
  if (problem !== undefined) refuse(`${sql} ${problem}`);
  for (const kind of ['write', 'read']) {
    const functions = options[kind];
    if (typeof functions !== 'object' || functions === null)
      refuse(`${kind} is ${String(functions)}. Pass an object of functions, keyed by name`);
    for (const [name, run] of Object.entries(functions as object)) {
      if (typeof run !== 'function') refuse(`${kind}.${name} is ${typeof run}; it must be a function`);
      if (run.constructor.name === 'AsyncFunction')
        refuse(`${kind}.${name} is async, but SQLite calls are synchronous. Await before the call instead`);
    }
  }
  const duplicate = Object.keys(options.write as object).find((name) => Object.hasOwn(options.read as object, name));
  if (duplicate !== undefined) refuse(`write and read both have ${duplicate}. Rename one of them`);
  if (!isNext) return;
  const { version, before } = options as {
    readonly version: unknown;
    readonly before: { readonly versions?: readonly { version: number }[] };
  };
  const last = before?.versions?.at(-1)?.version;
  if (last === undefined) refuse('before is not a database. Pass what sqlite({ … }) returned for the previous version');
  if (!Number.isInteger(version) || (version as number) <= (last as number))
    throw new ConfigurationError(
      'BAD_VERSION',
      `sqlite({ … }): version is ${String(version)}, but the previous version is ${last}. Use a higher whole number`,
    );
};
