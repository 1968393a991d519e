import type { TraceEvent } from '../../actor/effect.js';
import type { Applied, Invariant, Observer, Operation, Report } from '../../consensus/observer.js';
import type { ApplyEvent } from '../../consensus/trace-events.js';
import { settledTimeOf } from '../operation-history.js';

/**
 * NoLateEffect: a client whose command has an unknown outcome is informed how long it may still take effect. The command must not take
 * effect after any operation that was invoked later than that. Where clients get no such bound, as in logs of format 1, nothing is
 * required.
 */
export const noLateEffect: Invariant = { name: 'NoLateEffect', watch: (report) => new NoLateEffect(report) };

class NoLateEffect implements Observer {
  readonly traces = ['apply'];
  readonly #calledAt = new Map<string, number>();
  /** For each command with an unknown outcome, when its client learned this, and the time from which it may no longer take effect. */
  readonly #gaveUp = new Map<string, { readonly at: number; readonly settledAt: number }>();
  /** The number of commands that have taken effect. */
  #executed = 0;
  /** The most recently invoked operation among all that have taken effect. */
  #latest = { op: '', calledAt: Number.NEGATIVE_INFINITY };
  /** Suspected violations by slot. They count unless the log has format 1, which the learner's trace reveals at the end of its turn. */
  readonly #late = new Map<number, string>();

  constructor(private readonly report: Report) {}

  invoked({ op, arg, invokedAt }: Operation): void {
    if (op === 'append') this.#calledAt.set(arg as string, invokedAt);
  }

  answered(operation: Operation): void {
    const { id, op, arg, invokedAt, outcome, answeredAt: at = 0 } = operation;
    const settled = settledTimeOf(operation);
    if (op === 'append' && settled !== undefined) this.#gaveUp.set(arg as string, { at, settledAt: settled });
    // A completed read precedes every command that has not yet taken effect.
    if (op === 'length' && outcome === 'done') this.#precedes(id, invokedAt);
  }

  /**
   * Checks the first execution of each command. The replica that first executes it has executed all earlier commands, or restored them from
   * one that did.
   */
  applied({ node, slot, op, position }: Applied): void {
    if (position < this.#executed) return;
    this.#executed = position + 1;
    const gaveUp = this.#gaveUp.get(op);
    const { op: before, calledAt } = this.#latest;
    if (gaveUp !== undefined && calledAt > gaveUp.settledAt)
      this.#late.set(
        slot,
        `${node} executed ${op}, whose client received "unknown" at ${gaveUp.at} ms, after ${before}, which was called at ${calledAt} ms`,
      );
    this.#precedes(op, this.#calledAt.get(op) ?? Number.NEGATIVE_INFINITY);
  }

  traced(_node: string, event: TraceEvent): void {
    if (this.#late.size === 0) return;
    const { slot, entry } = event as ApplyEvent;
    const what = this.#late.get(slot);
    if (what !== undefined && entry.firstBallot !== undefined) this.report(what);
  }

  /** Records that everything that takes effect from this point on is ordered after `op`. */
  #precedes(op: string, calledAt: number): void {
    if (calledAt > this.#latest.calledAt) this.#latest = { op, calledAt };
  }
}
