/** Vitest global setup. Provides the directory in which `buildOnce` keeps the artifacts of one run. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';

declare module 'vitest' {
  interface ProvidedContext {
    artifacts: string;
  }
}

export const setup = (project: TestProject): (() => void) => {
  const artifacts = realpathSync(mkdtempSync(join(tmpdir(), 'synod-artifacts-')));
  const clear = (): void => rmSync(artifacts, { recursive: true, force: true });
  project.provide('artifacts', artifacts);
  project.onTestsRerun(clear);
  return clear;
};
