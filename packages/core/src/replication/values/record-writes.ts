import type { Recording } from './managed-state.js';

/** Implements `DraftTransaction.record`. */
export const recordWrites = (recording: Recording, run: () => void, maxBytes: number): Uint8Array | undefined => {
  try {
    run();
  } finally {
    recording.end();
  }
  return recording.encode(maxBytes);
};
