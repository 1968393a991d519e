/**
 * The subset of a test runner that the conformance suites use. The functions of vitest and jest can be passed directly; node:test needs a
 * one-line adapter:
 *
 * ```
 * const runner = { describe, it: (name, body, timeout) => it(name, { timeout }, body) };
 * ```
 *
 * A failing case throws an `Error` that names the broken rule, so no `expect` is needed.
 */
export interface TestRunner {
  describe(name: string, body: () => void): void;
  /** Defines a test case. `timeout` is in ms, and every wait in the case ends before it. */
  it(name: string, body: () => Promise<void>, timeout?: number): void;
}
