import { createInterface } from 'node:readline/promises';
import { failure, usageError } from '../view/cli-error.js';

/** Prompts the user at the terminal for confirmation. Throws `CliError` unless the answer is yes, or if stdin is not a terminal. */
export const confirm = async (question: string): Promise<void> => {
  if (!process.stdin.isTTY) throw usageError(`${question} Pass --yes to confirm without a prompt`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    // Ctrl-C counts as no.
    const answer = await terminal.question(`${question} Continue? [y/N] `).catch(() => '\n');
    if (!/^y(es)?$/i.test(answer.trim())) throw failure('nothing was changed', 'NOT_CONFIRMED');
  } finally {
    terminal.close();
  }
};
