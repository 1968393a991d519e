import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { ContentScan } from '../../../../replication/divergence/repair-hook-interfaces.js';
import type { Replica } from '../../../../replication/replica.js';
import { isMajority } from '../../health/majority.js';
import type { Repair } from '../../health/replica-repair.js';
import type { MembershipView } from '../../members/membership-view.js';
import type { ContentDigest, MultiPaxosMessage } from '../../messages.js';

/** Pause in ms between two steps of the scan that hashes a replica's contents, so that the node can do its other work. */
const STEP_PAUSE_MS = 2;
/** Max delay in ms that `setTimeout` supports. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** Number of digests retained per learner, which is how many scans one learner may be ahead of another. */
const MAX_DIGESTS_PER_LEARNER = 8;

/**
 * Periodically compares hashes of the replicas' whole contents, to find differences in data that no command has touched. Only for state
 * machines with `repair`.
 *
 * Learners scan at the same slot without coordinating: the first whose timestamp falls in a new interval, and the last of an idle log. Each
 * sends its digest to the others, and one that a majority contradicts starts a repair. A lost digest only postpones the comparison to the
 * next interval.
 */
export class ContentAudit {
  /** The recent hashes of each learner's whole contents, keyed by node and then by the number of slots executed when the hash was taken. */
  readonly #digests = new Map<string, Map<number, string>>();
  #running: { readonly scan: ContentScan; readonly at: number; readonly isIdle: boolean } | undefined;
  /** The number of the current audit interval: the replica's log time divided by `intervalMs`. A scan starts when it changes. */
  #period: number;
  /** The replica's next slot at the previous periodic check for an idle log. If it is unchanged at the next check, the log is idle. */
  #idleCheckSlot: number;
  #hasWarned = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<MembershipView, 'learners'>,
    private readonly intervalMs: number,
    private readonly replica: Replica,
    private readonly repair: Pick<Repair, 'checkDamage'>,
    /** Calls `count` if these voters may outvote this replica. */
    private readonly admitVote: (voters: readonly string[], count: () => void) => void,
  ) {
    this.#period = this.#currentPeriod;
    this.#idleCheckSlot = replica.next;
  }

  start(): void {
    this.effects.startTimer('audit', Math.min(this.intervalMs, MAX_TIMER_MS), { kind: 'auditTimer' });
  }

  /** Starts a scan of the contents if the slot just executed is the first of a new audit interval. Call it after each slot. */
  executed(): void {
    const before = this.#period;
    this.#period = this.#currentPeriod;
    if (this.#period !== before && before > 0) this.#scan(false);
  }

  /**
   * Timer handler: starts hashing the replica's contents if no slot was executed for a whole audit interval, so that idle logs are audited
   * too.
   */
  checkIdle(): void {
    if (this.replica.next === this.#idleCheckSlot && this.#idleCheckSlot > 0) this.#scan(true);
    this.#idleCheckSlot = this.replica.next;
    this.start();
  }

  /** Discards the running scan and the digests of this replica, because its state was replaced. */
  installed(): void {
    this.#endScan();
    this.#digests.delete(this.context.self.node);
    this.#period = this.#currentPeriod;
  }

  /** Advances the running scan. Called by a timer. */
  step(): void {
    if (this.#running === undefined) return;
    if (!this.replica.health.isTrusted) return this.#endScan();
    const { scan, at, isIdle } = this.#running;
    let digest: string | undefined;
    try {
      digest = scan.step();
    } catch (error) {
      return this.#onScanError(error);
    }
    if (digest === undefined) return this.effects.startTimer('scan', STEP_PAUSE_MS, { kind: 'scanTimer' });
    this.#endScan();
    const own = this.context.self.node;
    // On an idle log, learners hash the same slot at different times. If this replica's hash has changed, discard all learners' hashes for
    // the slot and wait for fresh ones: the replica that a repair would copy from may have been damaged meanwhile too.
    if (isIdle && this.#digests.get(own)?.get(at) !== digest) for (const digests of this.#digests.values()) digests.delete(at);
    const message = { kind: 'contentDigest', at, digest } as const;
    for (const node of this.roster.learners) if (node !== own) this.effects.send(this.context.address('learner', node), message);
    this.received(message, own);
  }

  received({ at, digest }: ContentDigest, node: string): void {
    const { learners } = this.roster;
    for (const known of this.#digests.keys()) if (!learners.includes(known)) this.#digests.delete(known);
    const digests = this.#digests.get(node) ?? new Map<number, string>();
    this.#digests.set(node, digests.set(at, digest));
    if (digests.size > MAX_DIGESTS_PER_LEARNER) digests.delete(Math.min(...digests.keys()));
    this.#compare(at);
  }

  #compare(at: number): void {
    const { learners } = this.roster;
    const digestOf = (node: string): string | undefined => this.#digests.get(node)?.get(at);
    const own = digestOf(this.context.self.node);
    if (own === undefined) return;
    const reporters = learners.filter((node) => digestOf(node) !== undefined);
    const majority = reporters
      .map((node) => reporters.filter((other) => digestOf(other) === digestOf(node)))
      .find(({ length }) => isMajority(length, this.roster));
    if (majority === undefined) {
      if (reporters.length === learners.length) this.#warn(reporters, at);
    } else if (digestOf(majority[0] as string) !== own) {
      const reason = `the contents of this node diverged from those of ${majority.join(' and ')} at slot ${at}`;
      const evidence = { kind: 'confirmed', cause: 'outvoted', slot: at, reason, donors: majority } as const;
      this.admitVote(majority, () => this.replica.health.report(evidence));
    }
  }

  #warn(nodes: readonly string[], at: number): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const reason = `the contents of ${nodes.join(', ')} differ at slot ${at}, and no majority agrees, so no node is repaired. Take a backup from each, and restore the correct one`;
    this.effects.notify({ event: 'replicas differ', reason });
    this.context.logger.error(reason);
  }

  #scan(isIdle: boolean): void {
    if (this.#running !== undefined || !this.replica.health.isTrusted || this.roster.learners.length < 2) return;
    try {
      const scan = this.replica.repair?.scan();
      this.#running = scan && { scan, at: this.replica.next, isIdle };
    } catch (error) {
      return this.#onScanError(error);
    }
    this.effects.startTimer('scan', STEP_PAUSE_MS, { kind: 'scanTimer' });
  }

  #onScanError(error: unknown): void {
    this.#endScan();
    if (!this.repair.checkDamage()) this.context.logger.warn(`this node cannot read its contents to compare them: ${String(error)}`);
  }

  #endScan(): void {
    this.#running?.scan.close();
    this.#running = undefined;
  }

  get #currentPeriod(): number {
    return Math.floor(this.replica.time / this.intervalMs);
  }
}
