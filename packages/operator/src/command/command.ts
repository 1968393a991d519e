import type { Given, OptionName } from './options.js';
import type { Place } from './place.js';
import type { Exit } from './problem.js';

/** One invocation of a CLI command, with its parsed arguments and its I/O. */
export interface Call extends Given {
  readonly places: readonly Place[];
  readonly token: string | undefined;
  /** Prints a line of output. */
  say(line: string): void;
  /** Prompts the user at the terminal. Throws `Problem` unless the answer is yes. */
  confirm(question: string): Promise<void>;
}

/** A subcommand of the `synod` CLI. */
export interface Command {
  /** The usage line, without the leading `synod`. */
  readonly usage: string;
  /** A sentence fragment for the list of all commands. */
  readonly summary: string;
  /** The detailed help text, with examples. */
  readonly help: string;
  readonly options: readonly OptionName[];
  /** Options that users may expect, which are accepted but not shown in the help. */
  readonly allows?: readonly OptionName[];
  /** Max number of positional arguments. */
  readonly words: number;
  run(call: Call): Promise<Exit>;
}
