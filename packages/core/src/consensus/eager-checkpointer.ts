import type { Effects } from '../actor/effect.js';

/** Local message to the role that started a checkpoint: the checkpoint is durable. */
export interface CheckpointDurable {
  readonly kind: 'checkpointed';
}

/**
 * Eager checkpointing for a role with a small state. A checkpoint follows every record, so the role never prevents truncation of the node's
 * log. Only one checkpoint is in flight at a time; records persisted meanwhile share the next one.
 */
export class EagerCheckpointer {
  #checkpointing = false;
  /** True if the role has persisted a record since the last checkpoint started, so that another checkpoint must follow. */
  #changed = false;

  /** `state` encodes the role's current state: everything that it needs after a restart. */
  constructor(
    private readonly effects: Effects<CheckpointDurable>,
    private readonly state: () => Uint8Array,
  ) {}

  /** Requests a checkpoint. Call this after each record that the role persists, once the role's state is updated. */
  persisted(): void {
    this.#changed = true;
    if (!this.#checkpointing) this.#checkpoint();
  }

  /** Handles the `checkpointed` message, which the owning role must forward. */
  checkpointed(): void {
    this.#checkpointing = false;
    if (this.#changed) this.#checkpoint();
  }

  #checkpoint(): void {
    this.#checkpointing = true;
    this.#changed = false;
    this.effects.checkpoint([this.state()], { kind: 'checkpointed' });
  }
}
