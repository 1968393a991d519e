import { type ParseArgsConfig, parseArgs } from 'node:util';
import { ConfigError, exitWithError } from '@synod/run/internal/settings';

export { EXIT_FAILURE, EXIT_USAGE, exitWithError, logLine } from '@synod/run/internal/settings';

/** An invalid command line. The message names the value found and the allowed values. */
export class UsageError extends ConfigError {}

type Options = NonNullable<ParseArgsConfig['options']>;

export interface ParsedArgs<O extends Options> {
  readonly values: ReturnType<typeof parseArgs<{ options: O }>>['values'];
  /** The arguments from the first positional one on, including any later ones that look like options. */
  readonly words: readonly string[];
}

/**
 * Parses the options up to the first positional argument. Throws `UsageError`. Validation is done here because the errors of `parseArgs`
 * have their own wording, and do not list the allowed options.
 */
export const readOptions = <O extends Options>(options: O, args: readonly string[] = process.argv.slice(2)): ParsedArgs<O> => {
  const parse = (subset: readonly string[]) =>
    parseArgs({ args: [...subset], options, strict: false, allowPositionals: true, tokens: true } as const);
  const first = parse(args).tokens.find(({ kind }) => kind !== 'option');
  const { values, tokens } = parse(args.slice(0, first?.index ?? args.length));
  for (const token of tokens) if (token.kind === 'option') check(token, options);
  const words = first === undefined ? [] : args.slice(first.kind === 'positional' ? first.index : first.index + 1);
  return { values: values as ParsedArgs<O>['values'], words };
};

/**
 * Reorders a command line so that options may also be typed after positional arguments: moves those arguments to the end. Only for programs
 * whose positional arguments never look like options.
 */
export const positionalsLast = (options: Options, args: readonly string[] = process.argv.slice(2)): readonly string[] => {
  const { tokens } = parseArgs({ args: [...args], options, strict: false, allowPositionals: true, tokens: true });
  const words = new Set(tokens.filter(({ kind }) => kind !== 'option').map(({ index }) => index));
  return [...args.filter((_, i) => !words.has(i)), '--', ...args.filter((word, i) => words.has(i) && word !== '--')];
};

interface OptionToken {
  readonly name: string;
  /** The option as it was typed: `-p` or `--port`. */
  readonly rawName: string;
  readonly value?: string | undefined;
  readonly inlineValue?: boolean | undefined;
}

const check = ({ name, rawName, value, inlineValue }: OptionToken, options: Options): void => {
  const option = options[name];
  if (option === undefined) throw new UsageError(`${rawName}: no such option. The options are ${namesOf(options)}`);
  if (option.type === 'boolean') {
    if (value !== undefined) throw new UsageError(`${rawName}: takes no value, but found ${JSON.stringify(value)}`);
    return;
  }
  // A value that starts with `-` is taken for the next option, unless it is a negative number.
  const isMissing = value === undefined || value === '' || (!inlineValue && /^-\D/.test(value));
  if (isMissing) throw new UsageError(`${rawName}: needs a value; see --help`);
};

const namesOf = (options: Options): string =>
  Object.keys(options)
    .map((name) => `--${name}`)
    .join(', ');

/** Parses a command line of options only. Throws `UsageError` at a positional argument. */
export const onlyOptions = <O extends Options>(options: O, args?: readonly string[]): ParsedArgs<O>['values'] => {
  const { values, words } = readOptions(options, args);
  rejectPositionals(options, words);
  return values;
};

/** Throws `UsageError` if there is a positional argument. */
export const rejectPositionals = (options: Options, words: readonly string[]): void => {
  if (words.length > 0) throw new UsageError(`unexpected argument ${JSON.stringify(words[0])}. The options are ${namesOf(options)}`);
};

/** Parses an option's value as a number from `min` to `max`. Throws `UsageError`. */
export const numberFrom = (option: string, text: string, min: number, max: number): number => {
  const value = Number(text);
  if (text.trim() === '' || !(value >= min && value <= max))
    throw new UsageError(`--${option}: found ${JSON.stringify(text)}; expected a number from ${min} to ${max}`);
  return value;
};

/** Parses an option's value as an integer from `min` to `max`. Throws `UsageError`. */
export const wholeNumberFrom = (option: string, text: string, min: number, max: number): number => {
  const value = Number(text);
  if (text.trim() === '' || !Number.isInteger(value) || value < min || value > max)
    throw new UsageError(`--${option}: found ${JSON.stringify(text)}; expected a whole number from ${min} to ${max}`);
  return value;
};

/** Parses an option's value as one of `choices`. Throws `UsageError`. */
export const choiceFrom = <T extends string>(option: string, text: string, choices: readonly T[]): T => {
  const found = choices.find((each) => each === text);
  if (found === undefined) throw new UsageError(`--${option}: found ${JSON.stringify(text)}; expected one of ${choices.join(', ')}`);
  return found;
};

let survivesOutputErrors = false;

/** Makes the program keep running if its output cannot be written, for example to a full disk or a closed pipe. */
export const ignoreOutputErrors = (): void => {
  survivesOutputErrors = true;
};

/**
 * Makes the program exit silently when its output pipe is closed, as with `| head`. This suits programs that only print; the others call
 * `ignoreOutputErrors`.
 */
export const exitOnBrokenPipe = (): void => {
  let ending = false;
  const end = (error: NodeJS.ErrnoException): void => {
    if (survivesOutputErrors) return;
    if (error.code !== 'EPIPE') return exitWithError(new Error(`the output cannot be written: ${error.message}`));
    if (ending) return;
    ending = true;
    if (!process.emit('SIGTERM')) process.exit(0);
  };
  for (const stream of [process.stdout, process.stderr]) stream.on('error', end);
  process.stdout.once('error', ({ message }) => {
    if (survivesOutputErrors) console.error(`cannot write to stdout (${message}); continuing without it`);
  });
};

/** Runs a command-line program. If it throws, prints the error and exits. */
export const runProgram = async (main: () => Promise<void>): Promise<void> => {
  exitOnBrokenPipe();
  await main().catch(exitWithError);
};
