import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { run } from '../../packages/operator/src/command/run-cli.js';

const PROGRAM = fileURLToPath(new URL('../../packages/operator/bin/synod.js', import.meta.url));

export interface Ended {
  readonly exit: number | null;
  readonly out: string;
  readonly errors: string;
}

/** Runs the command in this process: sooner, where it does not matter. */
export const called = (...args: readonly string[]): Promise<Ended> => answered(args);

/** The same where somebody sits at the terminal. `saw` is told each line as it is printed. */
export const answered = async (
  args: readonly string[],
  confirm?: (question: string) => Promise<void>,
  saw: (line: string) => void = () => {},
): Promise<Ended> => {
  let [out, errors] = ['', ''];
  const say = (line: string): void => {
    out += `${line}\n`;
    saw(line);
  };
  const exit = await run(args, {}, { print: say, printError: (line) => void (errors += `${line}\n`), ...(confirm && { confirm }) });
  return { exit, out, errors };
};

/** Runs the command as operators do. `saw` is told all that it has printed so far, and may interrupt it; so does `until`, once it resolves. */
export const synod = (
  args: readonly string[],
  saw: (out: string, interrupt: () => void) => void = () => {},
  until: Promise<unknown> = new Promise(() => {}),
): Promise<Ended> =>
  new Promise((resolve) => {
    const { SYNOD_AT: _, SYNOD_TOKEN: __, ...env } = process.env;
    const child = spawn(process.execPath, [PROGRAM, ...args], { env, stdio: ['ignore', 'pipe', 'pipe'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    let [out, errors, isInterrupted] = ['', '', false];
    const interrupt = (): void => {
      if (!isInterrupted) isInterrupted = child.kill('SIGINT');
    };
    void until.then(interrupt);
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      out += text;
      saw(out, interrupt);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors += text;
    });
    child.once('close', (exit) => resolve({ exit, out, errors }));
  });
