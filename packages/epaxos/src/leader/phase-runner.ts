import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import { OWNERS_BALLOT } from '../ballots.js';
import { type Command, NO_OP } from '../command.js';
import { emptyPrefixes, isWithin, type Prefixes, union } from '../instance-numbering.js';
import type { Accepted, BallotRefused, EPaxosMessage, InstanceAssigned, PreAccepted, Promised, Recover } from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import { fastQuorumOf, majorityOf, type Placement } from '../placement.js';
import { pick, type Report } from './recovery-value-picker.js';

/** An acceptor's reply to a pre-accept. */
type PreAcceptReply = Pick<PreAccepted, 'dependencies' | 'unchanged'>;

interface Attempt {
  readonly instance: number;
  readonly ballot: number;
  /** The attempt's current protocol phase. `commit` means that it only waits for this node's own acceptor to record the decision. */
  phase: 'prepare' | 'pre-accept' | 'accept' | 'commit';
  command: Command;
  dependencies: Prefixes;
  /** The replies received in each phase, by member index. */
  readonly reports: Map<number, Report>;
  readonly preAcceptReplies: Map<number, PreAcceptReply>;
  readonly accepted: Set<number>;
  /** When this attempt to decide the instance started, in ms on this node's clock. */
  readonly startedAt: number;
  /** Time of the last reply. Initially the start time. */
  lastReplyAt: number;
}

/** Runs the prepare, pre-accept and accept phases for this node's instances and for instances that it recovers. Keeps no durable state. */
export class PhaseRunner {
  readonly #attempts = new Map<number, Attempt>();
  readonly #acceptors: readonly Address[];
  readonly #self: number;
  /** Indexes of the members that timed out and have not replied to anything since. */
  readonly #unresponsive = new Set<number>();
  #isIsolated = false;
  /** The instances covered by snapshots that this node has installed from other nodes. */
  #skipped: Prefixes;

  /**
   * `options.retry` is the retransmission interval in ms. `options.timeout` is how long, in ms, an instance may stay undecided before
   * other nodes start to recover it.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    private readonly placement: Placement,
    private readonly options: Pick<EPaxosOptions, 'retry' | 'timeout'>,
  ) {
    this.#acceptors = placement.members.map((node) => context.address('acceptor', node));
    this.#self = placement.members.indexOf(context.self.node);
    this.#skipped = emptyPrefixes(placement.members.length);
  }

  get size(): number {
    return this.#attempts.size;
  }

  /**
   * True if one of this node's proposals has had no reply for so long that other nodes will recover it. No new instances should start then:
   * peers may still be receiving this node's messages over a one-way link, and would have to recover those too.
   */
  get isIsolated(): boolean {
    return this.#isIsolated;
  }

  onInstanceAssigned({ instance, command, dependencies }: InstanceAssigned): void {
    const attempt = this.#start(instance, OWNERS_BALLOT, 'pre-accept', command, dependencies);
    attempt.preAcceptReplies.set(this.#self, { dependencies, unchanged: true });
    this.#send(attempt);
    this.#choosePath(attempt);
  }

  recover({ instance, ballot }: Recover): void {
    // Do not recover an instance that a snapshot from a peer already includes. This node's acceptor may still ask for that, because it
    // learns of the snapshot only once the snapshot is durable.
    if (isWithin(instance, this.#skipped)) return;
    this.#send(this.#start(instance, ballot, 'prepare', NO_OP, emptyPrefixes(this.placement.members.length)));
  }

  promised({ instance, ballot, ...report }: Promised, { node }: Address): void {
    const attempt = this.#recordReply(instance, ballot, 'prepare', node);
    if (attempt === undefined) return;
    attempt.reports.set(this.#memberIndex(node), report);
    if (attempt.reports.size < majorityOf(this.placement.members.length)) return;
    const choice = pick(instance, attempt.reports, this.placement.members.length);
    const { phase, command, dependencies } = choice;
    Object.assign(attempt, { phase, command, dependencies });
    if (this.context.tracing) {
      const voted = Object.fromEntries([...attempt.reports].map(([index, report]) => [index, report.voted]));
      this.effects.trace({ event: 'pick', instance, ballot, voted, ...choice });
    }
    this.#send(attempt);
  }

  preAccepted({ instance, ballot, dependencies, unchanged }: PreAccepted, { node }: Address): void {
    const attempt = this.#recordReply(instance, ballot, 'pre-accept', node);
    if (attempt === undefined) return;
    attempt.preAcceptReplies.set(this.#memberIndex(node), { dependencies, unchanged });
    this.#choosePath(attempt);
  }

  accepted({ instance, ballot }: Accepted, { node }: Address): void {
    const attempt = this.#recordReply(instance, ballot, 'accept', node);
    if (attempt === undefined) return;
    attempt.accepted.add(this.#memberIndex(node));
    if (attempt.accepted.size < majorityOf(this.placement.members.length)) return;
    attempt.phase = 'commit';
    const { command, dependencies } = attempt;
    this.effects.send(this.context.address('acceptor'), { kind: 'commit', instance, command, dependencies });
  }

  /** Abandons the attempt, because another node is recovering the instance at a higher ballot. */
  refused({ instance, promised }: BallotRefused): void {
    const attempt = this.#attempts.get(instance);
    if (attempt === undefined || attempt.ballot >= promised) return;
    this.#attempts.delete(instance);
    this.effects.send(this.context.address('acceptor'), { kind: 'outbid', instance, promised });
  }

  decided(instance: number): void {
    this.#attempts.delete(instance);
  }

  /**
   * Abandons the attempts that an installed snapshot covers. These instances are decided, and peers that have discarded them would never
   * reply.
   */
  onSnapshotInstalled(executed: Prefixes): void {
    this.#skipped = union(this.#skipped, executed);
    for (const instance of this.#attempts.keys()) if (isWithin(instance, executed)) this.#attempts.delete(instance);
  }

  /** Retransmits to the acceptors that have not replied. */
  resend(): void {
    const now = this.context.now();
    this.#isIsolated = false;
    for (const attempt of this.#attempts.values()) {
      if (attempt.phase !== 'commit' && now - attempt.lastReplyAt >= this.options.timeout) this.#isIsolated = true;
      // Do not retransmit for an attempt that is younger than the retry interval, since its replies may still be in flight.
      if (!this.#isSlow(attempt)) continue;
      const replied = repliedMembers(attempt);
      for (let index = 0; index < this.#acceptors.length; index++) if (!replied.has(index)) this.#unresponsive.add(index);
      this.#send(attempt);
      if (attempt.phase === 'pre-accept') this.#choosePath(attempt);
    }
  }

  /** Returns true once an attempt to decide an instance is a full retry interval old, and should stop waiting for a fast quorum. */
  #isSlow({ startedAt }: Attempt): boolean {
    return this.context.now() - startedAt >= this.options.retry;
  }

  #start(instance: number, ballot: number, phase: Attempt['phase'], command: Command, dependencies: Prefixes): Attempt {
    const noReplies = { reports: new Map(), preAcceptReplies: new Map(), accepted: new Set<number>() };
    const now = this.context.now();
    const attempt: Attempt = { instance, ballot, phase, command, dependencies, ...noReplies, startedAt: now, lastReplyAt: now };
    this.#attempts.set(instance, attempt);
    return attempt;
  }

  #recordReply(instance: number, ballot: number, phase: Attempt['phase'], node: string): Attempt | undefined {
    this.#unresponsive.delete(this.#memberIndex(node));
    const attempt = this.#attempts.get(instance);
    if (attempt?.ballot !== ballot || attempt.phase !== phase) return undefined;
    attempt.lastReplyAt = this.context.now();
    return attempt;
  }

  /**
   * Chooses the fast path or the slow path from the pre-accept replies. It must never take both: the reply that completes a fast quorum may
   * arrive after different dependencies have been proposed.
   */
  #choosePath(attempt: Attempt): void {
    const { instance, ballot, preAcceptReplies } = attempt;
    const members = this.placement.members.length;
    // Count the replies that added no dependencies. Acceptors flag them only at the instance's first ballot, so a recovery never takes the
    // fast path.
    const unchanged = [...preAcceptReplies.values()].filter((one) => one.unchanged).length;
    if (unchanged >= fastQuorumOf(members)) {
      attempt.phase = 'commit';
      this.effects.send(this.context.address('acceptor'), { kind: 'commitFast', instance });
      return;
    }
    if (preAcceptReplies.size < majorityOf(members)) return;
    if (unchanged === preAcceptReplies.size && !this.#isSlow(attempt) && members - this.#unresponsive.size >= fastQuorumOf(members)) return;
    attempt.phase = 'accept';
    attempt.dependencies = [...preAcceptReplies.values()].map(({ dependencies }) => dependencies).reduce(union);
    if (this.context.tracing) {
      const { command, dependencies } = attempt;
      this.effects.trace({ event: 'slow path', instance, ballot, command, dependencies, by: [...preAcceptReplies.keys()] });
    }
    this.#send(attempt);
  }

  /** Sends the current phase's message to the acceptors that have not replied to it. */
  #send(attempt: Attempt): void {
    const { instance, ballot, phase, command, dependencies } = attempt;
    const replied = repliedMembers(attempt);
    this.#acceptors.forEach((acceptor, index) => {
      if (replied.has(index)) return;
      if (phase === 'prepare') this.effects.send(acceptor, { kind: 'prepare', instance, ballot });
      else this.effects.send(acceptor, { kind: phase === 'accept' ? 'accept' : 'preAccept', instance, ballot, command, dependencies });
    });
  }

  #memberIndex(node: string): number {
    return this.placement.members.indexOf(node);
  }
}

/** Returns the indexes of the members that have replied in the attempt's current phase. In `commit`, which needs no replies, all count. */
const repliedMembers = ({ phase, reports, preAcceptReplies, accepted }: Attempt): { has(index: number): boolean } =>
  ({ prepare: reports, 'pre-accept': preAcceptReplies, accept: accepted, commit: { has: () => true } })[phase];
