import { type ParseArgsConfig, parseArgs } from 'node:util';
import { nearest, unknownOptions } from '@synod/core/internal/text';
import { table } from '../text/format.js';
import { usageError } from '../view/cli-error.js';

/** The options of all commands. Each command lists the ones that it accepts. */
export const OPTIONS = {
  at: { type: 'string', value: 'HOST:PORT[,…]', help: 'the admin addresses of the nodes; default: SYNOD_AT, or 127.0.0.1:7300' },
  token: {
    type: 'string',
    value: 'TOKEN',
    help: 'the admin token, for nodes without SYNOD_SECRET; default: SYNOD_TOKEN, or the file that SYNOD_TOKEN_FILE names',
  },
  json: { type: 'boolean', help: 'print the result as JSON' },
  watch: { type: 'boolean', help: 'refresh every second, until Ctrl-C' },
  to: { type: 'string', value: 'NODE', help: 'the new leader' },
  group: { type: 'string', multiple: true, value: 'NAME', help: 'only this group; repeatable' },
  roles: { type: 'string', value: 'ROLE,…', help: 'proposer, leader, acceptor and learner in any combination, or * for all' },
  quorums: { type: 'string', value: 'RULE', help: 'a built-in quorum rule, with any arguments as JSON in parentheses' },
  command: { type: 'string', multiple: true, value: 'N', help: 'only this command of the slot, counted from 0; repeatable' },
  force: {
    type: 'boolean',
    help: 'members: even if the nodes that stay are not a quorum of the new members; skip: even if a node does not answer; kubernetes: even without a spare voter',
  },
  existing: { type: 'boolean', help: 'only if the cluster exists, because the release would otherwise found an empty one' },
  keep: { type: 'string', value: 'N', help: 'keep only the newest N backups in the folder' },
  last: { type: 'string', value: 'N', help: 'show the newest N records; default: 20, but all entries of a history' },
  database: { type: 'string', value: 'NAME', help: 'the SQLite database, if there are several' },
  from: {
    type: 'string',
    value: 'SOURCE',
    help: 'repair: the node whose state to keep; otherwise a backup file to read instead of a running cluster',
  },
  'discard-unsaved': { type: 'boolean', help: 'replace even a state that its node cannot save; that state is lost for good' },
  class: { type: 'string', value: 'CLASS', help: 'only the dead letters of this class of actors' },
  all: { type: 'boolean', help: 'every dead letter' },
  yes: { type: 'boolean', help: 'do not ask for confirmation' },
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
    if (!Object.hasOwn(OPTIONS, name)) throw usageError(unknownOptionMessage(name, rawName));
    const takesValue = OPTIONS[name as OptionName].type === 'string';
    if (!takesValue && value !== undefined) throw usageError(`${rawName} takes no value, but was given ${JSON.stringify(value)}`);
    if (takesValue && (value === undefined || value === '' || (!inlineValue && value.startsWith('-'))))
      throw usageError(`${rawName} needs a value`);
  }
  return { values: values as ParsedArgs['values'], words: positionals };
};

const unknownOptionMessage = (name: string, rawName: string): string => {
  const suggestion = nearest(name, Object.keys(OPTIONS));
  return `there is no option ${rawName}; ${suggestion === undefined ? '' : `did you mean --${suggestion}? `}"synod --help" lists the options`;
};

/**
 * Throws `CliError` if an option was given that the command does not accept. Options in `hidden` are accepted but not listed in the error.
 */
export const allowOnly = (command: string, { values }: ParsedArgs, allowed: readonly OptionName[], hidden: readonly OptionName[]): void => {
  for (const other of unknownOptions(values, [...allowed, ...hidden]))
    throw usageError(`"synod ${command}" has no option --${other}; it has ${allowed.map((name) => `--${name}`).join(', ')}`);
};

/** Formats the help text of the given command-line options: one line each, with the descriptions aligned in a column. */
export const optionLines = (names: readonly OptionName[]): string => {
  const shown = names.map((name) => {
    const option: { readonly value?: string; readonly help: string } = OPTIONS[name];
    return [`  --${name}${option.value === undefined ? '' : ` ${option.value}`}`, option.help];
  });
  return table(shown).join('\n');
};
