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
import { status } from './status.js';
import { tokenFrom } from './token.js';
import { transfer } from './transfer.js';
import { why } from './why.js';

const COMMANDS: Readonly<Record<string, Command>> = { status, why, transfer, members, clocks, skip, backup, restore, recover, record, log };

/** The CLI's output streams and confirmation prompt. */
export interface Streams {
  /** `say` writes a line to standard output, and `complain` a line to standard error. */
  say(line: string): void;
  complain(line: string): void;
  /** Asks the user for confirmation. Default: a prompt at the terminal. */
  readonly confirm?: Invocation['confirm'];
}

/** Runs the `synod` CLI with the given arguments, and resolves with the exit code. */
export const run = async (
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  { say, complain, confirm: agree = confirm }: Streams,
): Promise<Exit> => {
  try {
    const given = parseCommandLine(args);
    const { values } = given;
    const [name, ...words] = given.words;
    // Only `--version` needs the core library. It is imported lazily because loading it takes longer than most commands do.
    if (values.version) return tell(say, (await import('@synod/core')).VERSION);
    if (name === undefined) {
      if (values.help) return tell(say, generalHelp(Object.values(COMMANDS)));
      complain(generalHelp(Object.values(COMMANDS)));
      return EXIT.calledWrongly;
    }
    if (name === 'help') return tell(say, words[0] === undefined ? generalHelp(Object.values(COMMANDS)) : helpOf(commandOf(words[0])));
    const command = commandOf(name);
    if (values.help) return tell(say, helpOf(command));
    check(name, command, { ...given, words });
    const places = parseAddresses(values.at, env, values.json);
    const token = command.options.includes('token') ? tokenFrom(values.token, env) : undefined;
    return await command.run({ values, words, places, token, say, confirm: agree });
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

const commandOf = (name: string): Command => {
  const command = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
  if (command !== undefined) return command;
  const names = Object.keys(COMMANDS);
  const meant = nearest(name, names);
  const hint = meant === undefined ? '' : ` Did you mean "synod ${meant}"?`;
  throw usageError(`there is no command ${JSON.stringify(name)}; there are ${names.join(', ')}.${hint} "synod help" tells of all`);
};

const check = (name: string, { options, allows = [], words: most, usage }: Command, given: ParsedArgs): void => {
  allowOnly(name, given, options, allows);
  const surplus = given.words[most];
  if (surplus !== undefined) throw usageError(`${JSON.stringify(surplus)} is one word too many; it is called as synod ${usage}`);
};
