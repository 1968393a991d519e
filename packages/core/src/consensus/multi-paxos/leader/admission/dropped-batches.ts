import type { Request } from '../../messages.js';

const MAX_BATCHES = 65_536;

interface SessionDrops {
  /** For each sequence number, the time in ms that the batch had left when it arrived. */
  readonly budgets: Map<number, number>;
  /** The highest sequence number that was proposed since the first drop. */
  proposed: number;
}

/** The batches that a leader has dropped from its queue, until their proposers ask for the outcome or abandon them. */
export class DroppedBatches {
  readonly #sessions = new Map<number, SessionDrops>();
  #size = 0;

  add({ session, seq }: Request, budgetMs: number): void {
    if (this.#size >= MAX_BATCHES) {
      this.#sessions.clear();
      this.#size = 0;
    }
    const drops = this.#sessions.getOrInsertComputed(session, () => ({ budgets: new Map<number, number>(), proposed: 0 }));
    if (drops.budgets.has(seq)) return;
    drops.budgets.set(seq, budgetMs);
    this.#size++;
  }

  /** True if the request is a copy of a dropped batch, and would now run after later commands of its session. */
  isOvertaken({ session, seq }: Request): boolean {
    const drops = this.#sessions.get(session);
    return drops !== undefined && seq < drops.proposed && drops.budgets.has(seq);
  }

  onProposed({ session, seq, floor }: Request): void {
    const drops = this.#sessions.get(session);
    if (drops === undefined) return;
    drops.proposed = Math.max(drops.proposed, seq);
    this.take(session, seq);
    for (const oldest of drops.budgets.keys()) {
      if (oldest >= floor) break;
      this.take(session, oldest);
    }
  }

  /** Forgets a batch. Returns its budget, or undefined if it was not dropped. */
  take(session: number, seq: number): number | undefined {
    const budgets = this.#sessions.get(session)?.budgets;
    const budgetMs = budgets?.get(seq);
    if (budgets?.delete(seq)) this.#size--;
    if (budgets?.size === 0) this.#sessions.delete(session);
    return budgetMs;
  }
}
