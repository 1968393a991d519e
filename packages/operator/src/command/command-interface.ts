import type { AdminAddress } from '../view/admin-address.js';
import type { Exit } from '../view/cli-error.js';
import type { OptionName, ParsedArgs } from './options.js';

/** One invocation of a CLI command, with its parsed arguments and its I/O. */
export interface Invocation extends ParsedArgs {
  readonly places: readonly AdminAddress[];
  readonly token: string | undefined;
  readonly env: NodeJS.ProcessEnv;
  /** Returns the stream from which the command reads its standard input. */
  readonly input: () => NodeJS.ReadableStream & { readonly isTTY?: boolean };
  /** Returns standard output, for binary data. The command must handle its errors. */
  readonly output: () => NodeJS.WritableStream & { readonly isTTY?: boolean };
  /** Prints a line to standard error. */
  printError(line: string): void;
  /** Prints a line of output. */
  print(line: string): void;
  /** Prompts the user at the terminal. Throws `CliError` unless the answer is yes. */
  confirm(question: string): Promise<void>;
}

export interface Command {
  /** The usage line, without the leading `synod`. */
  readonly usage: string;
  /** A short phrase that says what the command does, shown in the help's list of all commands. */
  readonly summary: string;
  readonly help: string;
  readonly options: readonly OptionName[];
  /** Options that users may expect, which are accepted but not shown in the help. */
  readonly hiddenOptions?: readonly OptionName[];
  /** Max number of positional arguments. */
  readonly words: number;
  /** Commands that are named by the next word, such as `import` in `synod sqlite import`. */
  readonly subcommands?: Readonly<Record<string, Command>>;
  /** Resolves with the exit code, or with nothing for success. Throws `CliError`. */
  run(call: Invocation): Promise<Exit> | Promise<void>;
}
