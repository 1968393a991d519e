/** Throws unless `holds` is true. `what` describes the broken rule and its cause. */
export function check(holds: boolean, what: string | (() => string)): asserts holds {
  if (!holds) throw new Error(typeof what === 'string' ? what : what());
}

/** Runs a test, and then ends its fixture. Throws the first error, so that a failed cleanup does not hide the test's failure. */
export const runAndCleanUp = async <Fixture extends { end(): Promise<void> }>(
  fixture: Fixture,
  body: (fixture: Fixture) => Promise<void>,
): Promise<void> => {
  try {
    await body(fixture);
  } catch (error) {
    await fixture.end().catch(() => {});
    throw error ?? new Error('failed');
  }
  await fixture.end();
};

export const formatError = (thrown: unknown): string => (thrown instanceof Error ? `${thrown.name}: ${thrown.message}` : String(thrown));

/**
 * Throws unless `error` is an instance of `type`. Checks that a storage or transport fails with the error class that its interface
 * specifies.
 */
export const checkErrorType = (type: new (...args: never[]) => Error, error: unknown, what: string): void =>
  check(error instanceof type, `${what} fails with a ${type.name} that says what to do; it failed with ${formatError(error)}`);
