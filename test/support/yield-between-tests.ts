/**
 * Vitest setup file. Lets the event loop turn before each test. Vitest runs synchronous tests in one chain of microtasks, and until that
 * ends, pending callbacks and `WeakRef`s retain the clusters of all of them: gigabytes in a file with a thousand seeds.
 */
import { beforeEach } from 'vitest';

/** Captured before a test can install fake timers. */
const { setImmediate } = globalThis;

beforeEach(() => new Promise<void>((resolve) => setImmediate(resolve)));
