/** Vitest global setup. Provides the directory in which `buildOnce` keeps the artifacts of one run. */
import { mkdtempSync, realpathSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';

declare module 'vitest' {
  interface ProvidedContext {
    artifacts: string;
  }
}

export const setup = (project: TestProject): (() => Promise<void>) => {
  const artifacts = realpathSync(mkdtempSync(join(tmpdir(), 'synod-artifacts-')));
  // This takes many seconds, in which Vitest must be able to end its last worker.
  const clear = (): Promise<void> => rm(artifacts, { recursive: true, force: true });
  project.provide('artifacts', artifacts);
  project.onTestsRerun(clear);
  return clear;
};
