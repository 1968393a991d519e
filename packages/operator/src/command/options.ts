import { type ParseArgsConfig, parseArgs } from 'node:util';
import { usageError } from './cli-error.js';
import { nearest } from './nearest.js';

/** The options of all commands. Each command lists the ones that it accepts. */
export const OPTIONS = {
  at: { type: 'string', value: 'HOST:PORT[,…]', help: 'where nodes answer operators; otherwise SYNOD_AT, or 127.0.0.1:7300' },
  token: {
    type: 'string',
    value: 'TOKEN',
    help: 'the token of the nodes, which changes, backups and SQL need; otherwise SYNOD_TOKEN, or the file that SYNOD_TOKEN_FILE names',
  },
  json: { type: 'boolean', help: 'the answer as JSON, for programs' },
  watch: { type: 'boolean', help: 'look again each second, until Ctrl-C' },
  to: { type: 'string', value: 'NODE', help: 'the node that is to lead' },
  group: { type: 'string', multiple: true, value: 'NAME', help: 'only this group; may be given again' },
  roles: { type: 'string', value: 'ROLE,…', help: 'proposer, leader, acceptor and learner in any combination, or * for all' },
  command: { type: 'string', multiple: true, value: 'N', help: 'only this command of the slot, counted from 0; may be given again' },
  force: {
    type: 'boolean',
    help: 'members: even if too few stay to decide alone among the new ones; skip: even if a node does not answer',
  },
  keep: { type: 'string', value: 'N', help: 'so many backups stay in the folder, the newest' },
  last: { type: 'string', value: 'N', help: 'so many records, the newest; 20 unless said' },
  database: { type: 'string', value: 'NAME', help: 'the SQLite database, if there are several' },
  from: { type: 'string', value: 'BACKUP', help: 'read this backup file instead of a running cluster' },
  yes: { type: 'boolean', help: 'do not ask' },
  help: { type: 'boolean', short: 'h', help: 'this text' },
  version: { type: 'boolean', help: 'the version of this command' },
} as const satisfies Record<string, NonNullable<ParseArgsConfig['options']>[string] & { readonly help: string; readonly value?: string }>;

export type OptionName = keyof typeof OPTIONS;

/** The parsed command line: option values and positional arguments (`words`). */
export interface ParsedArgs {
  readonly values: ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>['values'];
  readonly words: readonly string[];
}

/**
 * Parses the command line. Options may come before or after positional arguments. Throws `CliError` for an unknown option or a missing
 * value.
 */
export const parseCommandLine = (args: readonly string[]): ParsedArgs => {
  const { values, positionals, tokens } = parseArgs({
    args: [...args],
    options: OPTIONS,
    strict: false,
    allowPositionals: true,
    tokens: true,
  });
  for (const token of tokens) {
    if (token.kind !== 'option') continue;
    const { name, rawName, value, inlineValue } = token;
    if (!Object.hasOwn(OPTIONS, name)) throw usageError(noOption(name, rawName));
    const takesValue = OPTIONS[name as OptionName].type === 'string';
    if (!takesValue && value !== undefined) throw usageError(`${rawName} takes no value, and was given ${JSON.stringify(value)}`);
    if (takesValue && (value === undefined || value === '' || (!inlineValue && value.startsWith('-'))))
      throw usageError(`${rawName} needs a value behind it`);
  }
  return { values: values as ParsedArgs['values'], words: positionals };
};

const noOption = (name: string, rawName: string): string => {
  const meant = nearest(name, Object.keys(OPTIONS));
  return `there is no option ${rawName}; ${meant === undefined ? '' : `did you mean --${meant}? `}"synod --help" tells which there are`;
};

/**
 * Throws `CliError` if an option was given that the command does not accept. Options in `silently` are accepted but not listed in the error.
 */
export const allowOnly = (
  command: string,
  { values }: ParsedArgs,
  allowed: readonly OptionName[],
  silently: readonly OptionName[],
): void => {
  const other = Object.keys(values).find((name) => ![...allowed, ...silently].includes(name as OptionName));
  if (other !== undefined)
    throw usageError(`"synod ${command}" has no option --${other}; it has ${allowed.map((name) => `--${name}`).join(', ')}`);
};

/** Formats the help text of the named options, one aligned line each. */
export const optionLines = (names: readonly OptionName[]): string => {
  const shown = names.map((name) => {
    const option: { readonly value?: string; readonly help: string } = OPTIONS[name];
    return [`--${name}${option.value === undefined ? '' : ` ${option.value}`}`, option.help] as const;
  });
  const width = Math.max(...shown.map(([left]) => left.length));
  return shown.map(([left, help]) => `  ${left.padEnd(width)}  ${help}`).join('\n');
};
