import { parseAddresses } from './admin-address.js';
import { backup } from './backup.js';
import { CliError, EXIT, type Exit, usageError } from './cli-error.js';
import { clocks } from './clocks.js';
import type { Command, Invocation } from './command.js';
import { confirm } from './confirm.js';
import { withCommands } from './format.js';
import { generalHelp, helpOf } from './help.js';
import { log } from './log.js';
import { members } from './members.js';
import { nearest } from './nearest.js';
import { allowOnly, type ParsedArgs, parseCommandLine } from './options.js';
import { record } from './record.js';
import { recover, restore } from './restore.js';
import { skip } from './skip.js';
import { sqlite } from './sqlite/sqlite.js';
import { status } from './status.js';
import { tokenFrom } from './token.js';
import { transfer } from './transfer.js';
import { why } from './why.js';

const COMMANDS: Readonly<Record<string, Command>> = {
  status,
  why,
  transfer,
  members,
  clocks,
  skip,
  backup,
  restore,
  recover,
  record,
  log,
  sqlite,
};

/** The CLI's output streams and confirmation prompt. */
export interface Streams {
  /** `say` writes a line to standard output, and `complain` a line to standard error. */
  say(line: string): void;
  complain(line: string): void;
  /** Asks the user for confirmation. Default: a prompt at the terminal. */
  readonly confirm?: Invocation['confirm'];
  /** Default: the standard input of the process. */
  readonly input?: Invocation['input'];
}

/** Runs the `synod` CLI with the given arguments, and resolves with the exit code. */
export const run = async (
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  { say, complain, confirm: agree = confirm, input = () => process.stdin }: Streams,
): Promise<Exit> => {
  try {
    const given = parseCommandLine(args);
    const { values } = given;
    const [first, ...rest] = given.words;
    // Only `--version` needs the core library. It is imported lazily because loading it takes longer than most commands do.
    if (values.version) return tell(say, (await import('@synod/core')).VERSION);
    if (first === undefined) {
      if (values.help) return tell(say, generalHelp(Object.values(COMMANDS)));
      complain(generalHelp(Object.values(COMMANDS)));
      return EXIT.calledWrongly;
    }
    if (first === 'help') return tell(say, rest.length === 0 ? generalHelp(Object.values(COMMANDS)) : helpOf(resolve(rest).command));
    const { name, command, words } = resolve(given.words);
    if (values.help) return tell(say, helpOf(command));
    check(name, command, { ...given, words });
    const places = parseAddresses(values.at, env, values.json);
    const token = command.options.includes('token') ? tokenFrom(values.token, env) : undefined;
    return await command.run({ values, words, places, token, env, input, say, complain, confirm: agree });
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    if (args.includes('--json')) say(JSON.stringify({ error: { code: error.code, message: error.message } }));
    else complain(`synod: ${withCommands(error.message)}`);
    return error.exit;
  }
};

const tell = (say: Streams['say'], text: string): Exit => {
  say(text);
  return EXIT.well;
};

/** Finds the command or subcommand that the first words name, and returns it with the remaining words. */
const resolve = ([name = '', ...words]: readonly string[]): { name: string; command: Command; words: readonly string[] } => {
  const command = commandOf(name);
  const [next = '', ...rest] = words;
  const { subcommands = {} } = command;
  return Object.hasOwn(subcommands, next)
    ? { name: `${name} ${next}`, command: subcommands[next] as Command, words: rest }
    : { name, command, words };
};

const commandOf = (name: string): Command => {
  const command = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
  if (command !== undefined) return command;
  const names = Object.keys(COMMANDS);
  const meant = nearest(name, names);
  const hint = meant === undefined ? '' : ` Did you mean "synod ${meant}"?`;
  throw usageError(`there is no command ${JSON.stringify(name)}; the commands are ${names.join(', ')}.${hint} "synod help" describes them`);
};

const check = (name: string, { options, allows = [], words: most, usage }: Command, given: ParsedArgs): void => {
  allowOnly(name, given, options, allows);
  const surplus = given.words[most];
  if (surplus !== undefined) throw usageError(`unexpected argument ${JSON.stringify(surplus)}; usage: synod ${usage}`);
};
