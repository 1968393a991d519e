import type { Reporter, TestModule } from 'vitest/node';

const MAX_ERROR_CHARS = 4000;

/** A Vitest reporter that prints a file's errors as soon as the file ends. The built-in reporters print them only after the whole run. */
export class EarlyFailureReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    const failures = [
      ...module.errors().map((error) => ({ name: 'outside its tests', error })),
      ...[...module.children.allSuites()].flatMap((suite) => suite.errors().map((error) => ({ name: suite.fullName, error }))),
      ...[...module.children.allTests('failed')].flatMap((test) =>
        (test.result().errors ?? []).map((error) => ({ name: test.fullName, error })),
      ),
    ];
    for (const { name, error } of failures) {
      const details = [error.stack ?? error.message, String(error.diff ?? '')].map((text) => text.slice(0, MAX_ERROR_CHARS)).join('\n');
      process.stderr.write(`FAILED ${module.relativeModuleId} > ${name}\n${details}\n`);
    }
  }
}
