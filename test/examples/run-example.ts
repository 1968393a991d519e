import { fileURLToPath } from 'node:url';
import { expect, onTestFinished } from 'vitest';
import { Program } from '../support/program.js';

/** Starts a program of an example. `path` is the example's name, or a name and a file, such as `custom-actor/simulate.ts`. */
export const startExample = (path: string, ...args: readonly string[]): Program => {
  const [name, ...file] = path.split('/');
  const main = fileURLToPath(new URL(`../../examples/${name}/src/${file.join('/') || 'main.ts'}`, import.meta.url));
  const program = new Program([process.execPath, main, ...args], { FORCE_COLOR: undefined });
  // On SIGTERM, an example stops its child processes and removes their data.
  onTestFinished(async () => void (await program.kill('SIGTERM')));
  return program;
};

/** Asserts that a program that has just been started exits with 0, and returns its stdout. */
export const stdoutOf = async (program: Program): Promise<string> => {
  let stdout = '';
  program.child.stdout?.on('data', (text: string) => {
    stdout += text;
  });
  expect(await program.code, program.output).toBe(0);
  return stdout;
};

/** Runs an example, asserts that it exits with 0, and returns its stdout. */
export const outputOf = (path: string, ...args: readonly string[]): Promise<string> => stdoutOf(startExample(path, ...args));
