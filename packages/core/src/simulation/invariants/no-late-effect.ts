import type { TraceEvent } from '../../actor/effect.js';
import type { Applied, Invariant, Observer, Operation, Report } from '../../consensus/simulation-observer-types.js';
import type { ApplyEvent } from '../../consensus/trace-events.js';
import { settledTimeOf } from '../operations-to-history.js';

/**
 * NoLateEffect: with an unknown outcome, a client receives a time limit until which its command may still take effect. The command must not
 * take effect after any operation that was invoked past that limit. Nothing is required if clients get no limit, as in the oldest log
 * format.
 */
export const noLateEffect: Invariant = { name: 'NoLateEffect', watch: (report) => new NoLateEffect(report) };

class NoLateEffect implements Observer {
  readonly traces = ['apply'];
  readonly #calledAt = new Map<string, number>();
  /** For each command with an unknown outcome, when its client learned this, and the time from which it may no longer take effect. */
  readonly #unknownOutcomes = new Map<string, { readonly at: number; readonly settledAt: number }>();
  /** The number of commands that at least one replica has executed. Used to check each command only at its first execution. */
  #executed = 0;
  /**
   * The most recently invoked operation that has taken effect. A command whose time limit ended before that invocation must no longer take
   * effect.
   */
  #latest = { op: '', calledAt: Number.NEGATIVE_INFINITY };
  /**
   * By slot, descriptions of commands that took effect past their time limit. Each is reported once the learner traces the slot's entry,
   * unless the entry is in the oldest log format, which promises no limit.
   */
  readonly #late = new Map<number, string>();

  constructor(private readonly report: Report) {}

  invoked({ op, arg, invokedAt }: Operation): void {
    if (op === 'append') this.#calledAt.set(arg as string, invokedAt);
  }

  answered(operation: Operation): void {
    const { id, op, arg, invokedAt, outcome, answeredAt: at = 0 } = operation;
    const settled = settledTimeOf(operation);
    if (op === 'append' && settled !== undefined) this.#unknownOutcomes.set(arg as string, { at, settledAt: settled });
    // A read that has returned is ordered before every command that has not taken effect yet, so record it as having taken effect.
    if (op === 'length' && outcome === 'done') this.#recordEffect(id, invokedAt);
  }

  /**
   * Checks that a command does not take effect past its time limit. Only its first execution is checked: that replica has executed all
   * earlier commands, or restored them from a replica that did.
   */
  applied({ node, slot, op, position }: Applied): void {
    if (position < this.#executed) return;
    this.#executed = position + 1;
    const unknownOutcome = this.#unknownOutcomes.get(op);
    const { op: before, calledAt } = this.#latest;
    if (unknownOutcome !== undefined && calledAt > unknownOutcome.settledAt)
      this.#late.set(
        slot,
        `${node} executed ${op}, whose client received "unknown" at ${unknownOutcome.at} ms, after ${before}, which was called at ${calledAt} ms`,
      );
    this.#recordEffect(op, this.#calledAt.get(op) ?? Number.NEGATIVE_INFINITY);
  }

  traced(_node: string, event: TraceEvent): void {
    if (this.#late.size === 0) return;
    const { slot, entry } = event as ApplyEvent;
    const violation = this.#late.get(slot);
    if (violation !== undefined && entry.firstBallot !== undefined) this.report(violation);
  }

  /**
   * Records that operation `op`, invoked at `calledAt`, has taken effect, so that all commands executed from now on are ordered after it.
   */
  #recordEffect(op: string, calledAt: number): void {
    if (calledAt > this.#latest.calledAt) this.#latest = { op, calledAt };
  }
}
