import type { SlotTransaction } from './managed-state.js';
import type { TrackedValue } from './tracked-value.js';

/** The open transaction of a slot on a tracked value. */
export class ValueSlotTransaction implements SlotTransaction {
  constructor(
    protected readonly state: TrackedValue,
    private readonly onRollback?: (state: TrackedValue) => void,
  ) {}

  get digest(): number {
    return this.state.slotDigest;
  }

  commit(): void {
    this.state.commit();
  }

  rollback(): void {
    this.state.rollback();
    this.onRollback?.(this.state);
  }

  savepoint(): void {
    this.state.savepoint();
  }

  rollbackToSavepoint(): void {
    this.state.rollbackToSavepoint();
  }
}
