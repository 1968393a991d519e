import type { TestError } from 'vitest';
import type { TestModule } from 'vitest/node';

export interface Failure {
  /** The test or suite that failed. */
  readonly name: string;
  /** The error, followed by its causes. */
  readonly errors: readonly TestError[];
}

const withCauses = (error: TestError): TestError[] => [error, ...(error.cause?.message ? withCauses(error.cause) : [])];

/** Every failure of a finished test file: of its own code, its hooks and its tests. */
export const failuresOf = (module: TestModule): Failure[] =>
  [
    { name: 'outside its tests', errors: module.errors() },
    ...[...module.children.allSuites()].map((suite) => ({ name: suite.fullName, errors: suite.errors() })),
    ...[...module.children.allTests('failed')].map((test) => ({ name: test.fullName, errors: test.result().errors ?? [] })),
  ].flatMap(({ name, errors }) => errors.map((error) => ({ name, errors: withCauses(error) })));
