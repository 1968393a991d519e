import { replayFailedError } from '../../../replication/apply-errors.js';
import type { HealthContext } from '../health/health-context.js';
import { availableMajority, vote } from '../health/majority.js';
import type { ThrowReport } from '../messages.js';
import { type ThrowingBatch, ThrowPoll } from './throw-poll.js';

/**
 * Decides on a batch whose error may be local to this replica. If any replica has executed the batch, it stands. If a majority throws, its
 * commands are skipped. Otherwise this replica waits. (`RULES.md` §4.7)
 */
export class MajorityPoll extends ThrowPoll {
  /** The positions of the commands that throw on each learner, according to its latest report. */
  readonly #throwing = new Map<string, readonly number[]>();
  /** The learners that throw now, but have a digest which proves that they executed the batch before a restart. */
  readonly #executedEarlier = new Set<string>();
  #isExecuted = false;
  #hasRequested = false;

  /** `commandCount` returns the number of commands in the batch. */
  constructor(
    shared: HealthContext,
    batch: ThrowingBatch,
    hasDigest: boolean,
    private readonly commandCount: () => number,
  ) {
    super(shared, batch, hasDigest);
  }

  start(): void {
    this.report();
    this.#count(this.shared.self, this.commands, this.mayHaveExecuted);
  }

  onThrowReport({ commands, found }: ThrowReport, node: string): void {
    // The sender may have reached the batch after this learner's report, and so have ignored it.
    if (!this.answered.has(node)) this.report([node]);
    this.#count(node, commands, found);
  }

  hasExecuted(): void {
    if (!this.#isExecuted) this.#hasRequested = false;
    this.#isExecuted = true;
    this.#decide();
  }

  resend(): void {
    for (const node of this.shared.peers) this.#throwing.delete(node);
    this.#hasRequested = false;
    this.report();
    this.#decide();
  }

  #count(node: string, commands: readonly number[], hasExecuted: boolean): void {
    this.answered.add(node);
    this.#throwing.set(node, commands);
    if (hasExecuted) this.#executedEarlier.add(node);
    else this.#executedEarlier.delete(node);
    this.#decide();
  }

  #decide(): void {
    const verdict = this.#hasRequested ? undefined : this.#verdict();
    if (verdict === undefined) return;
    this.#hasRequested = true;
    this.request(verdict);
  }

  #verdict(): readonly number[] | undefined {
    // Spec rule "uphold: a replica has executed the batch"
    if (this.#isExecuted) return [];
    const { roster, replica } = this.shared;
    const {
      voters,
      groups: [largest = []],
    } = vote(roster, (node) => this.#throwing.get(node)?.join());
    const absent = this.unresponsiveLearners();
    if (this.mayHaveExecuted && this.shared.peers.every((node) => this.#throwing.has(node)))
      replica.health.report({ kind: 'fatal', ...this.batch, error: replayFailedError(this.batch.where, this.batch.threw[0].cause) });
    // Callers may have the results of a batch that a replica has executed at any time.
    // Spec rule "cancel: no replica that responds has executed the batch"
    if (absent === undefined || this.#executedEarlier.size > 0) return undefined;
    const quorum = Math.max(1, availableMajority(roster, absent, []));
    // Spec rule "cancel: a majority has thrown"
    if (voters.length < quorum) return undefined;
    const common = largest.length >= quorum ? this.#throwing.get(largest[0] as string) : undefined;
    // If the replicas throw at different commands, only skipping all of them is certain to succeed everywhere.
    return common ?? Array.from({ length: this.commandCount() }, (_, command) => command);
  }
}
