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

/** Runs the `synod` command in this process. */
export const called = (...args: readonly string[]): Promise<Ended> => runInteractively(args);

/** Runs the `synod` command in this process, with these variables. */
export const runWith = (env: NodeJS.ProcessEnv, ...args: readonly string[]): Promise<Ended> =>
  runInteractively(args, undefined, undefined, env);

/** Runs the command in this process as on a terminal. `confirm` answers its questions, and `onLine` receives each printed line. */
export const runInteractively = async (
  args: readonly string[],
  confirm?: (question: string) => Promise<void>,
  onLine: (line: string) => void = () => {},
  env: NodeJS.ProcessEnv = {},
): Promise<Ended> => {
  let [out, errors] = ['', ''];
  const print = (line: string): void => {
    out += `${line}\n`;
    onLine(line);
  };
  const exit = await run(args, env, { print, printError: (line) => void (errors += `${line}\n`), ...(confirm && { confirm }) });
  return { exit, out, errors };
};

/** Runs the command in its own process. `onOutput` receives the output so far, and may interrupt it. It is also interrupted when `until` resolves. */
export const synod = (
  args: readonly string[],
  onOutput: (out: string, interrupt: () => void) => void = () => {},
  until: Promise<unknown> = new Promise(() => {}),
): Promise<Ended> =>
  new Promise((resolve) => {
    const { SYNOD_AT: _, SYNOD_TOKEN: __, SYNOD_SECRET: ___, ...env } = process.env;
    const child = spawn(process.execPath, [PROGRAM, ...args], { env, stdio: ['ignore', 'pipe', 'pipe'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    let [out, errors, isInterrupted] = ['', '', false];
    const interrupt = (): void => {
      if (!isInterrupted) isInterrupted = child.kill('SIGINT');
    };
    void until.then(interrupt);
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      out += text;
      onOutput(out, interrupt);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors += text;
    });
    child.once('close', (exit) => resolve({ exit, out, errors }));
  });
