import type { Applied, Invariant, Observer, Report, Restored } from '../../consensus/simulation-observer-types.js';

/**
 * SlotAgreement: Agreement (Lamport, The Part-Time Parliament) as observable in any replicated log, regardless of the protocol. A slot has
 * the same commands, order and log time on every replica and in every execution.
 */
export const slotAgreement: Invariant = { name: 'SlotAgreement', watch: (report) => new SlotAgreement(report) };

interface Slot {
  readonly time: number;
  readonly ops: string[];
  /** The node that executed the slot first. */
  readonly first: string;
  /** True once a replica has executed the whole slot, so that `ops` is complete. */
  complete: boolean;
}

class SlotAgreement implements Observer {
  readonly #slots = new Map<number, Slot>();
  /** For each replica, the slot that it is executing, and how many of that slot's commands it has executed so far. */
  readonly #cursors = new Map<string, { slot: number; done: number }>();

  constructor(private readonly report: Report) {}

  booted(node: string): void {
    this.#cursors.delete(node);
  }

  restored({ node }: Restored): void {
    this.#cursors.delete(node);
  }

  applied({ node, slot: index, time, op }: Applied): void {
    let cursor = this.#cursors.get(node);
    if (cursor === undefined || cursor.slot !== index) {
      if (cursor !== undefined) this.#complete(node, cursor);
      this.#cursors.set(node, (cursor = { slot: index, done: 0 }));
    }
    const slot = this.#slots.getOrInsertComputed(index, () => ({ time, ops: [], first: node, complete: false }));
    const expectedOp = slot.ops[cursor.done];
    if (slot.time !== time) this.report(`slot ${index} has log time ${slot.time} at ${slot.first} and ${time} at ${node}`);
    if (expectedOp === undefined && !slot.complete) slot.ops.push(op);
    else if (expectedOp !== op)
      this.report(`slot ${index}, command ${cursor.done}: ${slot.first} executed ${expectedOp ?? 'nothing'}, ${node} ${op}`);
    cursor.done++;
  }

  #complete(node: string, { slot: index, done }: { readonly slot: number; readonly done: number }): void {
    const slot = this.#slots.get(index) as Slot;
    slot.complete = true;
    if (done !== slot.ops.length)
      this.report(`slot ${index}: ${slot.first} executed ${slot.ops.length} commands (${slot.ops}), ${node} only ${done}`);
  }
}
