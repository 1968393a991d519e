import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';

const PROGRAMS = 'test/released/programs';
/** Only a hung program reaches this timeout. */
const TIMEOUT_MS = 180_000;
const MISSING = '(not printed)';

/** A result of the current packages that differs from the release's. */
export interface Difference {
  /** The path of a program. */
  readonly file: string;
  /** The label of the result. */
  readonly name: string;
  readonly before: string;
  readonly now: string;
}

export interface ProgramOutput {
  /** Lines of the form `LABEL: RESULT`. */
  readonly stdout: string;
  /** Set unless the program exited with code 0. */
  readonly failure?: string;
}

export const programsOf = (root: string): readonly string[] =>
  readdirSync(join(root, PROGRAMS))
    .filter((name) => name.endsWith('.mjs'))
    .map((name) => `${PROGRAMS}/${name}`);

/** Runs a program of `root` with the packages of `checkout`, in a new directory below `scratch`. */
export const runProgram = (root: string, file: string, checkout: string, scratch: string): Promise<ProgramOutput> => {
  const cwd = mkdtempSync(join(scratch, 'program-'));
  cpSync(join(root, PROGRAMS), cwd, { recursive: true });
  symlinkSync(join(checkout, 'test/node_modules'), join(cwd, 'node_modules'));
  return new Promise((resolve) =>
    execFile(
      process.execPath,
      [basename(file)],
      { cwd, env: { TZ: 'UTC' }, timeout: TIMEOUT_MS, killSignal: 'SIGKILL' },
      (error, stdout, stderr) => resolve({ stdout, ...(error && { failure: `ended with ${error.signal ?? error.code}\n${stderr}` }) }),
    ),
  );
};

/** The results of a repeated label are joined in their order. */
const resultsOf = ({ stdout }: ProgramOutput): ReadonlyMap<string, string> => {
  const results = new Map<string, string>();
  for (const line of stdout.split('\n').filter(Boolean)) {
    const [, label = '(no label)', result = line] = /^(.*?): (.*)$/.exec(line) ?? [];
    results.set(label, results.has(label) ? `${results.get(label)}\n${result}` : result);
  }
  return results;
};

const failureOf = ({ stdout, failure }: ProgramOutput): string | undefined => failure ?? (stdout === '' ? 'printed nothing' : undefined);

/** A program that fails or prints nothing counts as a difference even if it does so on both sides, because it has compared nothing. */
export const compareOutputs = (file: string, released: ProgramOutput, current: ProgramOutput): readonly Difference[] => {
  if (failureOf(released) ?? failureOf(current))
    return [{ file, name: '(exit)', before: failureOf(released) ?? 'succeeded', now: failureOf(current) ?? 'succeeded' }];
  const [before, now] = [resultsOf(released), resultsOf(current)];
  return [...new Set([...before.keys(), ...now.keys()])]
    .filter((name) => before.get(name) !== now.get(name))
    .map((name) => ({ file, name, before: before.get(name) ?? MISSING, now: now.get(name) ?? MISSING }));
};
