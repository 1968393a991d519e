import type { TestRunner } from '@synod/core/testing';

/** A case that detects a planted bug often waits for its whole timeout. The others wait only while the machine is busy. */
const TIMEOUT_MS = { broken: 3_000, sound: 60_000 };

interface Case {
  readonly name: string;
  readonly body: () => Promise<void>;
}

/** Runs all cases of a suite in order, and returns the titles of the failed ones. `expected` lists the cases that should detect the bug. */
export const brokenRules = async (
  register: (runner: TestRunner, timeoutMs: number) => void,
  expected: readonly string[],
): Promise<string[]> => {
  const casesWith = (timeoutMs: number): readonly Case[] => {
    const cases: Case[] = [];
    register({ describe: (_, body) => body(), it: (name, body) => cases.push({ name, body }) }, timeoutMs);
    return cases;
  };
  const withShortTimeout = casesWith(TIMEOUT_MS.broken);
  const broken: string[] = [];
  for (const [i, { name, body }] of casesWith(TIMEOUT_MS.sound).entries())
    if (await fails(expected.includes(name) ? (withShortTimeout[i] as Case).body : body)) broken.push(name);
  return broken;
};

const fails = (body: () => Promise<void>): Promise<boolean> =>
  body().then(
    () => false,
    (error: unknown) => {
      if (!(error instanceof Error)) throw error;
      return true;
    },
  );
