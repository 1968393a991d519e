import { relative } from 'node:path';
import { createVitest, type TestModule } from 'vitest/node';
import type { Difference } from './differences.js';

const failure = (file: string, name: string, errors: readonly unknown[]): Difference => ({
  file,
  name,
  before: 'passed',
  now: errors.map((error) => (error as Partial<Error> | undefined)?.message ?? String(error)).join('\n'),
});

const failuresOf = (module: TestModule): readonly Difference[] => {
  const file = module.relativeModuleId;
  const setupErrors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
  return [
    ...(setupErrors.length > 0 ? [failure(file, '(setup)', setupErrors)] : []),
    ...[...module.children.allTests('failed')].map((test) => failure(file, test.fullName, test.result().errors ?? [])),
  ];
};

/** Runs test files under the Vitest configuration of `root`, and returns every failure. */
export const runTests = async (
  root: string,
  files: readonly string[],
  onFile: (file: string, differences: readonly Difference[]) => void,
): Promise<readonly Difference[]> => {
  const cwd = process.cwd();
  // The workers inherit the directory, and tests resolve paths against it.
  process.chdir(root);
  const progress = { onTestModuleEnd: (module: TestModule) => onFile(module.relativeModuleId, failuresOf(module)) };
  const vitest = await createVitest('test', { root, mode: 'built', watch: false, cache: false, reporters: [progress] });
  try {
    const specifications = (await vitest.globTestSpecifications()).filter(({ moduleId }) => files.includes(relative(root, moduleId)));
    await vitest.standalone();
    const { testModules, unhandledErrors } = await vitest.runTestSpecifications(specifications);
    const finished = testModules
      .filter((module) => !['queued', 'pending'].includes(module.state()))
      .map((module) => module.relativeModuleId);
    return [
      ...testModules.flatMap(failuresOf),
      ...files.filter((file) => !finished.includes(file)).map((file) => failure(file, '(setup)', ['the file did not finish'])),
      ...unhandledErrors.map((error) => failure('test', '(unhandled error)', [error])),
    ];
  } finally {
    await vitest.close();
    process.chdir(cwd);
  }
};
