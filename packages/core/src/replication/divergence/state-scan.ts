import { digestBytes, extendDigest } from '../../encoding/digest.js';
import type { ManagedState } from '../values/managed-state.js';
import type { ContentScan } from './state-repair.js';

/** A scan that hashes a whole state. */
export interface StateScan extends ContentScan {
  /** The snapshot of a small replicated value, once the scan is complete. */
  readonly value?: readonly Uint8Array[];
}

/** Max size in bytes of a `StateScan.value`, which must fit in one message. */
const MAX_VALUE_BYTES = 256 * 1024;

/** Starts hashing the contents of a machine's `managed` value, or else its snapshot. Each step reads one chunk. */
export const scanSnapshot = (machine: { snapshot(): Iterable<Uint8Array> }, managed: ManagedState<unknown> | undefined): StateScan => {
  const contents = managed?.contents?.();
  const chunks = (contents ?? machine.snapshot())[Symbol.iterator]();
  const value: Uint8Array[] = [];
  let [hash, bytes] = [0, 0];
  const step = (): string | undefined => {
    const chunk = chunks.next();
    if (chunk.done) return hash.toString(16);
    hash = extendDigest(hash, digestBytes(chunk.value));
    bytes += chunk.value.length;
    if (contents !== undefined && bytes <= MAX_VALUE_BYTES) value.push(chunk.value);
    else value.length = 0;
    return undefined;
  };
  return { step, close: () => void chunks.return?.(), value };
};
