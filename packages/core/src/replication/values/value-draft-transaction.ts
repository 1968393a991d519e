import { DraftEnvironment } from './draft-environment.js';
import type { DraftTransaction, Recording } from './managed-state.js';
import { recordWrites } from './record-writes.js';
import type { TrackedValue } from './tracked-value.js';
import { ValueSlotTransaction } from './value-slot-transaction.js';

/** The open transaction in which a replica drafts commands, and records their writes. */
export class ValueDraftTransaction extends ValueSlotTransaction implements DraftTransaction {
  constructor(
    state: TrackedValue,
    private readonly setEnvironment: (environment: DraftEnvironment | undefined) => void,
  ) {
    super(state);
  }

  record(run: () => void, maxBytes: number): Uint8Array | undefined {
    return recordWrites(this.beginRecording(), run, maxBytes);
  }

  beginRecording(): Recording {
    const recording = this.state.beginRecording();
    this.setEnvironment(new DraftEnvironment());
    return {
      end: () => {
        this.setEnvironment(undefined);
        recording.end();
      },
      encode: recording.encode,
    };
  }

  applyWrites(bytes: Uint8Array): void {
    this.state.applyWrites(bytes);
  }
}
