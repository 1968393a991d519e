import { MemoryFullError } from '../../errors.js';
import type { Codec } from '../../replication/codec.js';
import type { RemoteReplicas } from '../../wiring/protocol.js';

/**
 * Repeats a client's check for the commands that wait in the queue of its entry role. A queue can hold more than the replicas have room
 * for, and a new client queues its first commands before any replica has reported its memory.
 */
export class ReplicaMemoryCheck {
  /** The commands that only remove data, so that each is decoded once. */
  #allowed: WeakSet<Uint8Array> | undefined;
  // Private fields, because messages carry this object, and a decorator may log them.
  readonly #replicas: RemoteReplicas;
  readonly #codec: Codec<unknown>;
  readonly #check: (command: unknown) => void;

  /** `check` throws `MemoryFullError` for a command that may grow the state while memory is full. */
  constructor(replicas: RemoteReplicas, codec: Codec<unknown>, check: (command: unknown) => void) {
    this.#replicas = replicas;
    this.#codec = codec;
    this.#check = check;
  }

  get replicas(): RemoteReplicas {
    return this.#replicas;
  }

  /** Returns true if this encoded command must not be sent. Call it only while `replicas` has full nodes. */
  refuses(bytes: Uint8Array): boolean {
    if (this.#allowed?.has(bytes)) return false;
    try {
      this.#check(this.#codec.decode(bytes));
    } catch (error) {
      // The command has already passed validation, and the replicas decide whether they can decode it.
      if (error instanceof MemoryFullError) return true;
    }
    (this.#allowed ??= new WeakSet()).add(bytes);
    return false;
  }
}
