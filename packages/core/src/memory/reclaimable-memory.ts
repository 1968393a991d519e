import type { Reclaimable } from '../actor/actor.js';

export interface ReclaimableBytes {
  /** Entries, and overwritten data that an open snapshot preserves. The next snapshots free them. */
  readonly logs: number;
  /** Data that waits to be sent or written. Each queue has a limit of its own. */
  readonly queues: number;
}

/** Adds up the memory of a thread that the node frees by itself. It keeps no holder alive, because the budget outlives a stopped node. */
export class ReclaimableMemory {
  readonly #holders = { logs: new Set<WeakRef<Reclaimable>>(), queues: new Set<WeakRef<Reclaimable>>() };

  add(kind: keyof ReclaimableBytes, holder: Reclaimable): void {
    this.#holders[kind].add(new WeakRef(holder));
  }

  get bytes(): ReclaimableBytes {
    return { logs: totalOf(this.#holders.logs), queues: totalOf(this.#holders.queues) };
  }
}

const totalOf = (holders: Iterable<WeakRef<Reclaimable>>): number => {
  let bytes = 0;
  for (const holder of holders) bytes += holder.deref()?.reclaimableBytes ?? 0;
  return bytes;
};
