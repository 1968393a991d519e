import { SynodError } from './errors.js';
import { VERSION } from './version.js';

/**
 * Reports a failed assertion of a safety invariant, by throwing a `SynodError` (`ASSERTION_FAILED`). A role calls it before it changes any
 * state; the error stops the node, so that a bug cannot corrupt data. Call it under an `if`, so that `details` is built only on failure.
 */
export const assertionFailed = (invariant: string, details: Readonly<Record<string, unknown>>): never => {
  throw new SynodError(
    'ASSERTION_FAILED',
    `assertion failed: ${invariant} ${JSON.stringify(details)}. The node is stopping to protect its data. This is a bug in Synod ${VERSION} or in a protocol plug-in, or a sign of corrupt memory. Keep a copy of the node's data, restart the node, and report this message`,
  );
};
