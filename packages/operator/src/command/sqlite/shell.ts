import { createInterface } from 'node:readline';
import { oneLine } from '@synod/core/internal/text';
import { CliError, usageError } from '../../view/cli-error.js';
import type { Command, Invocation } from '../command-interface.js';
import { RemoteDatabase } from './remote-database.js';
import { DOT_COMMANDS_HELP, ShellSession } from './shell-session.js';

/** Far above the size of a transaction, because a line may hold many statements. */
const MAX_LINE_CHARS = 64_000_000;

export const sqliteShell: Command = {
  usage: 'sqlite shell [SQL]',
  summary: 'runs SQL statements on a database',
  help: `Each statement is a transaction. Statements between BEGIN and COMMIT are queued, and
run together at COMMIT, so an open shell blocks no writer. A script stops at its first error. --json prints one line for each statement.

  synod sqlite shell
  synod sqlite shell "SELECT count(*) FROM seats"
  synod sqlite shell < repair.sql

${DOT_COMMANDS_HELP}`,
  options: ['at', 'token', 'database', 'json', 'help'],
  words: 1,
  run: async (call) => {
    const [sql] = call.words;
    const isInteractive = sql === undefined && call.input().isTTY === true;
    const session = new ShellSession(await RemoteDatabase.connect(call), {
      isJson: call.values.json === true,
      print: call.print,
      note: isInteractive ? call.printError : () => {},
    });
    if (isInteractive) await runTerminal(session, call);
    else await runScript(session, linesOf(sql === undefined ? call.input() : [sql]));
  },
};

/**
 * Yields the lines of the input, split at line feeds only, with backpressure. `readline` is not used because it would remove the carriage
 * returns in SQL string literals.
 */
async function* linesOf(chunks: AsyncIterable<string | Buffer> | Iterable<string>): AsyncGenerator<string> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  const decode = (chunk?: string | Buffer): string => {
    try {
      return typeof chunk === 'string' ? chunk : decoder.decode(chunk, { stream: chunk !== undefined });
    } catch {
      throw usageError('the rest of the input was not run, because it is not valid UTF-8 text. Save it as UTF-8');
    }
  };
  let partialLine = '';
  for await (const chunk of chunks) {
    const lines = decode(chunk).split('\n');
    lines[0] = partialLine + lines[0];
    partialLine = lines.pop() as string;
    yield* lines;
    if (partialLine.length > MAX_LINE_CHARS)
      throw usageError(`the rest of the input was not run, because a line has more than ${MAX_LINE_CHARS} characters. Break it up`);
  }
  partialLine += decode();
  if (partialLine !== '') yield partialLine;
}

const runScript = async (session: ShellSession, lines: AsyncIterable<string>): Promise<void> => {
  let lineNumber = 0;
  try {
    for await (const line of lines) {
      lineNumber++;
      await session.addLine(line);
      session.checkPendingSize();
      if (session.hasQuit) break;
    }
    await session.end();
  } catch (error) {
    throw error instanceof CliError ? new CliError(error.exit, `line ${lineNumber}: ${oneLine(error.message)}`, error.code) : error;
  }
};

const runTerminal = async (session: ShellSession, { input, printError }: Invocation): Promise<void> => {
  printError('End each statement with ";". Enter .help for more.');
  const terminal = createInterface({ input: input(), output: process.stderr });
  let [isClosed, isWaiting] = [false, false];
  const prompt = (): void => {
    terminal.setPrompt(session.prompt);
    if (!isClosed) terminal.prompt();
  };
  terminal.once('close', () => (isClosed = true));
  terminal.on('SIGINT', () => {
    // A node cannot cancel a statement, so the only way to stop waiting is to end the process.
    if (isWaiting) {
      printError('\ninterrupted; the statement may still take effect');
      terminal.close();
      return void process.kill(process.pid, 'SIGINT');
    }
    session.discardStatement();
    terminal.write(null, { ctrl: true, name: 'e' });
    terminal.write(null, { ctrl: true, name: 'u' });
    prompt();
  });
  try {
    prompt();
    for await (const line of terminal) {
      isWaiting = true;
      await session.addLine(line).catch((error: unknown) => {
        if (!(error instanceof CliError)) throw error;
        printError(`${error.code}: ${oneLine(error.message)}`);
      });
      isWaiting = false;
      if (session.hasQuit) break;
      prompt();
    }
  } finally {
    terminal.close();
  }
  // Discard a half-typed statement: leaving the shell must not run, for example, a DELETE without its WHERE clause.
  session.discardStatement();
  await session.end();
};
