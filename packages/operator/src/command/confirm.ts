import { createInterface } from 'node:readline/promises';
import { calledWrongly, EXIT, Problem } from './problem.js';

/** Prompts the user at the terminal for confirmation. Throws `Problem` unless the answer is yes, or if stdin is not a terminal. */
export const confirm = async (what: string): Promise<void> => {
  if (!process.stdin.isTTY) throw calledWrongly(`${what} With --yes it is done without asking`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    // Ctrl-C counts as no.
    const answer = await terminal.question(`${what} Go on? [y/N] `).catch(() => '\n');
    if (!/^y(es)?$/i.test(answer.trim())) throw new Problem(EXIT.wrong, 'nothing was changed', 'NOT_CONFIRMED');
  } finally {
    terminal.close();
  }
};
