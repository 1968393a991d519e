import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { UsageError } from '../cli-helpers.js';

/**
 * Prompts for a password on the terminal without echo, or reads the first line from a pipe. Rejects with `UsageError` if there is no input.
 */
export const askPassword = async (): Promise<string> => {
  const nullOutput = new Writable({ write: (_chunk, _encoding, done) => done() });
  const { stdin, stderr } = process;
  const lines = createInterface({ input: stdin, output: nullOutput, terminal: stdin.isTTY === true });
  if (stdin.isTTY) stderr.write('Password: ');
  lines.once('SIGINT', () => process.exit(130));
  try {
    for await (const line of lines) return line;
    throw new UsageError('--askpass: no password was entered. Type one, or pipe it to stdin');
  } finally {
    lines.close();
    if (stdin.isTTY) stderr.write('\n');
  }
};
