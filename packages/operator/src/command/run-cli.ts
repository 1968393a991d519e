import { ACCESS_VARIABLES, envFileMistakes, nearest, unknownVariablesWarning } from '@synod/core/internal/text';
import { withCommands } from '../text/format.js';
import { parseAddresses } from '../view/admin-address.js';
import { CliError, EXIT, type Exit, usageError } from '../view/cli-error.js';
import { actors } from './actors/actors.js';
import { backup } from './backup.js';
import { clocks } from './clocks.js';
import type { Command, Invocation } from './command-interface.js';
import { confirm } from './confirm.js';
import { readToken, secret } from './credential-commands.js';
import { record } from './download-traces.js';
import { generalHelp, helpOf } from './help.js';
import { init } from './init.js';
import { log } from './inspect-data-directory.js';
import { kubernetes } from './kubernetes/kubernetes.js';
import { members } from './members.js';
import { allowOnly, type ParsedArgs, parseCommandLine } from './options.js';
import { repair } from './repair-replicas.js';
import { recover, restore } from './restore-instructions.js';
import { skip } from './skip-quarantined-slot.js';
import { sqlite } from './sqlite/sqlite.js';
import { status } from './status.js';
import { credentialsFrom, tokenFrom } from './token.js';
import { transfer } from './transfer-leadership.js';
import { upgrade } from './upgrade.js';
import { why } from './why.js';

const COMMANDS: Readonly<Record<string, Command>> = {
  init,
  status,
  why,
  transfer,
  members,
  upgrade,
  clocks,
  skip,
  repair,
  backup,
  restore,
  recover,
  record,
  log,
  sqlite,
  actors,
  kubernetes,
  secret,
  token: readToken,
};

export interface Streams {
  /** Writes a line to standard output. */
  print(line: string): void;
  /** Writes a line to standard error. */
  printError(line: string): void;
  /** Asks the user for confirmation. Default: a prompt at the terminal. */
  readonly confirm?: Invocation['confirm'];
  /** Returns the stream that commands read their input from. Default: the standard input of the process. */
  readonly input?: Invocation['input'];
  /** Returns the stream to which commands write binary data. Default: the standard output of the process. */
  readonly output?: Invocation['output'];
}

const VARIABLES = [...['AT', 'TOKEN', 'TOKEN_FILE', 'KEY', 'KEY_FILE', 'CLUSTER'].map((name) => `SYNOD_${name}`), ...ACCESS_VARIABLES];

export const run = async (
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  { print, printError, confirm: askConfirmation = confirm, input = () => process.stdin, output = () => process.stdout }: Streams,
): Promise<Exit> => {
  try {
    const given = parseCommandLine(args);
    const { values } = given;
    const [first, ...rest] = given.words;
    // Only `--version` needs the core library. It is imported lazily because loading it takes longer than most commands do.
    if (values.version) return printAndSucceed(print, (await import('@synod/core')).VERSION);
    if (first === undefined) {
      if (values.help) return printAndSucceed(print, generalHelp(Object.values(COMMANDS)));
      printError(generalHelp(Object.values(COMMANDS)));
      return EXIT.usage;
    }
    if (first === 'help')
      return printAndSucceed(print, rest.length === 0 ? generalHelp(Object.values(COMMANDS)) : helpOf(resolve(rest).command));
    const { name, command, words } = resolve(given.words);
    if (values.help) return printAndSucceed(print, helpOf(command));
    checkArguments(name, command, { ...given, words });
    // With a misread address, the command could act on another cluster.
    const [wrongAddress] = values.at === undefined && command.options.includes('at') ? envFileMistakes(env, ['SYNOD_AT']) : [];
    if (wrongAddress !== undefined) throw usageError(wrongAddress.message);
    for (const { message } of envFileMistakes(env, VARIABLES)) printError(`warning: ${message}`);
    const warning = unknownVariablesWarning(env);
    if (warning !== undefined) printError(`warning: ${warning}`);
    const contactsNodes = command.options.includes('at');
    const token = contactsNodes || command.options.includes('token') ? tokenFrom(values.token, env) : undefined;
    const credentials = contactsNodes && { credentials: credentialsFrom(token, env) };
    const addresses = parseAddresses(values.at, env, values.json).map((address) => ({ ...address, ...credentials }));
    const exit = await command.run({
      values,
      words,
      places: addresses,
      token,
      env,
      input,
      output,
      print,
      printError,
      confirm: askConfirmation,
    });
    return exit ?? EXIT.well;
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    if (args.includes('--json')) print(JSON.stringify({ error: { code: error.code, message: error.message } }));
    else printError(`synod: ${withCommands(error.message)}`);
    return error.exit;
  }
};

const printAndSucceed = (print: Streams['print'], text: string): Exit => {
  print(text);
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
  const suggestion = nearest(name, names);
  const hint = suggestion === undefined ? '' : ` Did you mean "synod ${suggestion}"?`;
  throw usageError(`there is no command ${JSON.stringify(name)}; the commands are ${names.join(', ')}.${hint} "synod help" describes them`);
};

const checkArguments = (name: string, { options, hiddenOptions = [], words: maxArgs, usage }: Command, given: ParsedArgs): void => {
  allowOnly(name, given, options, hiddenOptions);
  const surplus = given.words[maxArgs];
  if (surplus !== undefined) throw usageError(`unexpected argument ${JSON.stringify(surplus)}; usage: synod ${usage}`);
};
