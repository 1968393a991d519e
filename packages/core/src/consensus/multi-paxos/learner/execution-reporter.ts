import { type Entry, EntryType } from '../../../replication/log/entry.js';
import { Kind } from '../messages/kinds.js';
import { type ExecutionCost, estimateExecutionMs } from '../shared/execution-cost.js';
import type { HealthContext } from './health/health-context.js';

/** The number of recent batches that the cost is averaged over. */
const SAMPLES = 32;
/** Batches that take less than this time in ms on average are reported only while others wait behind them. */
const SLOW_BATCH_MS = 2;
const NO_COST: ExecutionCost = { msPerBatch: 0, msPerByte: 0 };

/**
 * Measures how long a replica takes for its batches. While execution is slow or has a backlog, it reports that to the leader roles, which
 * pace their proposals by it. (`RULES.md` §4.11)
 */
export class ExecutionReporter {
  readonly #ms: number[] = [];
  readonly #bytes: number[] = [];
  #count = 0;
  #totalMs = 0;
  #reportedNext = 0;
  #hasReportedCost = false;
  /** True if this replica has replied to a proposer since the last report. */
  #hasReplied = false;

  constructor(
    private readonly healthContext: Pick<HealthContext, 'context' | 'effects' | 'replica' | 'membershipView'>,
    private readonly buffered: { get(slot: number): Entry | undefined },
  ) {}

  /** True if recent batches have taken long, if only because of one pause. */
  get isSlow(): boolean {
    return this.#totalMs > SLOW_BATCH_MS * this.#ms.length;
  }

  record(bytes: number, ms: number): void {
    const at = this.#count++ % SAMPLES;
    this.#totalMs += ms - (this.#ms[at] ?? 0);
    this.#ms[at] = ms;
    this.#bytes[at] = bytes;
  }

  onReplied(): void {
    this.#hasReplied = true;
  }

  /** Reports the progress since the last call, if the leader needs it. Duplicates count too, because the leader expected them to take time. */
  report(): void {
    const { next } = this.healthContext.replica;
    if (next === this.#reportedNext) return;
    this.#reportedNext = next;
    const hasBacklog = this.buffered.get(next) !== undefined;
    if (!hasBacklog && !this.isSlow && !this.#hasReportedCost) return;
    const measured = this.#cost();
    const hasCost = measured.msPerBatch > (hasBacklog ? 0 : SLOW_BATCH_MS);
    if (hasCost || this.#hasReportedCost) this.#send(next, hasCost ? measured : NO_COST);
    this.#hasReportedCost = hasCost;
  }

  /** Leaves out the slowest batch, which may have met a pause of the process. */
  #cost(): ExecutionCost {
    const slowest = this.#ms.indexOf(Math.max(...this.#ms));
    const sum = (values: readonly number[]): number => values.reduce((total, value, i) => (i === slowest ? total : total + value), 0);
    const [ms, bytes] = [sum(this.#ms), sum(this.#bytes)];
    return bytes === 0 ? NO_COST : { msPerBatch: ms / (this.#ms.length - 1), msPerByte: ms / bytes };
  }

  #send(next: number, cost: ExecutionCost): void {
    const { context, effects, membershipView } = this.healthContext;
    let end = next;
    let backlogMs = 0;
    for (let entry = this.buffered.get(end); entry !== undefined; entry = this.buffered.get(++end))
      if (entry.type === EntryType.Batch) backlogMs += estimateExecutionMs(cost, entry.payload.length);
    const report = { kind: Kind.executionReport, next, end, backlogMs, ...cost };
    // A leader without a replica follows those that callers wait for.
    for (const node of membershipView.mayLead)
      if (node === context.self.node || (this.#hasReplied && !membershipView.learners.includes(node)))
        effects.send(context.address('leader', node), report);
    this.#hasReplied = false;
  }
}
