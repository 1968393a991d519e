/** Vitest global setup. Provides the directory in which `buildOnce` keeps the artifacts of one run. */
import { mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { removeTree } from './remove-tree.js';

declare module 'vitest' {
  interface ProvidedContext {
    artifacts: string;
  }
}

export const setup = (project: TestProject): (() => Promise<void>) => {
  const artifacts = realpathSync(mkdtempSync(join(tmpdir(), 'synod-artifacts-')));
  const clear = (): Promise<void> => removeTree(artifacts);
  project.provide('artifacts', artifacts);
  project.onTestsRerun(clear);
  return clear;
};
