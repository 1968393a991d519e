import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import { OWNERS_BALLOT } from '../ballots.js';
import { type Command, NO_OP } from '../command.js';
import { emptyPrefixes, isWithin, type Prefixes, union } from '../instances.js';
import type { Accepted, EPaxosMessage, InstanceAssigned, PreAccepted, Promised, Recover, Refused } from '../messages.js';
import type { EPaxosOptions } from '../options.js';
import { fastQuorumOf, majorityOf, type Placement } from '../placement.js';
import { pick, type Report } from './pick.js';

/** An acceptor's reply to a pre-accept. */
type PreAcceptReply = Pick<PreAccepted, 'dependencies' | 'unchanged'>;

interface Attempt {
  readonly instance: number;
  readonly ballot: number;
  /** The current phase. In `commit`, this node's acceptor has been asked to commit, and will report when it is done. */
  phase: 'prepare' | 'pre-accept' | 'accept' | 'commit';
  command: Command;
  dependencies: Prefixes;
  /** The replies received in each phase, by member index. */
  readonly reports: Map<number, Report>;
  readonly opinions: Map<number, PreAcceptReply>;
  readonly accepted: Set<number>;
  /** Start time in ms. */
  readonly begunAt: number;
  /** Time of the last reply. Initially the start time. */
  heardAt: number;
}

/** Runs the prepare, pre-accept and accept phases for this node's instances and for instances that it recovers. Keeps no durable state. */
export class Attempts {
  readonly #attempts = new Map<number, Attempt>();
  readonly #acceptors: readonly Address[];
  readonly #self: number;
  /** Indexes of the members that timed out and have not replied to anything since. */
  readonly #silent = new Set<number>();
  #isUnheard = false;
  /** The instances covered by snapshots that this node has installed from other nodes. */
  #skipped: Prefixes;

  /** `retry` is the retransmission interval in ms. `patience` is the time in ms after which other nodes recover an instance. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<EPaxosMessage>,
    private readonly placement: Placement,
    private readonly options: Pick<EPaxosOptions, 'retry' | 'patience'>,
  ) {
    this.#acceptors = placement.members.map((node) => context.address('acceptor', node));
    this.#self = placement.members.indexOf(context.self.node);
    this.#skipped = emptyPrefixes(placement.members.length);
  }

  get size(): number {
    return this.#attempts.size;
  }

  /**
   * True if an attempt has had no reply for long enough that other nodes will recover it. The link may be one-way, with peers receiving
   * this node's messages, in which case new instances would only delay them.
   */
  get isUnheard(): boolean {
    return this.#isUnheard;
  }

  led({ instance, command, dependencies }: InstanceAssigned): void {
    const attempt = this.#begin(instance, OWNERS_BALLOT, 'pre-accept', command, dependencies);
    attempt.opinions.set(this.#self, { dependencies, unchanged: true });
    this.#send(attempt);
    this.#judgeOpinions(attempt);
  }

  recover({ instance, ballot }: Recover): void {
    // This node's acceptor learns of an installed snapshot only once it is durable, so it may ask to recover an instance that the snapshot
    // covers.
    if (isWithin(instance, this.#skipped)) return;
    this.#send(this.#begin(instance, ballot, 'prepare', NO_OP, emptyPrefixes(this.placement.members.length)));
  }

  promised({ instance, ballot, ...report }: Promised, { node }: Address): void {
    const attempt = this.#answered(instance, ballot, 'prepare', node);
    if (attempt === undefined) return;
    attempt.reports.set(this.#placeOf(node), report);
    if (attempt.reports.size < majorityOf(this.placement.members.length)) return;
    const choice = pick(instance, attempt.reports, this.placement.members.length);
    const { phase, command, dependencies } = choice;
    Object.assign(attempt, { phase, command, dependencies });
    if (this.context.tracing) {
      const voted = Object.fromEntries([...attempt.reports].map(([place, report]) => [place, report.voted]));
      this.effects.trace({ event: 'pick', instance, ballot, voted, ...choice });
    }
    this.#send(attempt);
  }

  preAccepted({ instance, ballot, dependencies, unchanged }: PreAccepted, { node }: Address): void {
    const attempt = this.#answered(instance, ballot, 'pre-accept', node);
    if (attempt === undefined) return;
    attempt.opinions.set(this.#placeOf(node), { dependencies, unchanged });
    this.#judgeOpinions(attempt);
  }

  accepted({ instance, ballot }: Accepted, { node }: Address): void {
    const attempt = this.#answered(instance, ballot, 'accept', node);
    if (attempt === undefined) return;
    attempt.accepted.add(this.#placeOf(node));
    if (attempt.accepted.size < majorityOf(this.placement.members.length)) return;
    attempt.phase = 'commit';
    const { command, dependencies } = attempt;
    this.effects.send(this.context.address('acceptor'), { kind: 'commit', instance, command, dependencies });
  }

  /** Abandons the attempt, because another node is recovering the instance at a higher ballot. */
  refused({ instance, promised }: Refused): void {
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
  skipped(executed: Prefixes): void {
    this.#skipped = union(this.#skipped, executed);
    for (const instance of this.#attempts.keys()) if (isWithin(instance, executed)) this.#attempts.delete(instance);
  }

  /** Retransmits to the acceptors that have not replied. */
  resend(): void {
    const now = this.context.now();
    this.#isUnheard = false;
    for (const attempt of this.#attempts.values()) {
      if (attempt.phase !== 'commit' && now - attempt.heardAt >= this.options.patience) this.#isUnheard = true;
      // A recently started attempt may still get its replies.
      if (!this.#isSlow(attempt)) continue;
      const done = answeredIn(attempt);
      for (let place = 0; place < this.#acceptors.length; place++) if (!done.has(place)) this.#silent.add(place);
      this.#send(attempt);
      if (attempt.phase === 'pre-accept') this.#judgeOpinions(attempt);
    }
  }

  /** Returns true if the attempt has waited so long that it should stop holding out for the fast path. */
  #isSlow({ begunAt }: Attempt): boolean {
    return this.context.now() - begunAt >= this.options.retry;
  }

  #begin(instance: number, ballot: number, phase: Attempt['phase'], command: Command, dependencies: Prefixes): Attempt {
    const nobody = { reports: new Map(), opinions: new Map(), accepted: new Set<number>() };
    const now = this.context.now();
    const attempt: Attempt = { instance, ballot, phase, command, dependencies, ...nobody, begunAt: now, heardAt: now };
    this.#attempts.set(instance, attempt);
    return attempt;
  }

  #answered(instance: number, ballot: number, phase: Attempt['phase'], node: string): Attempt | undefined {
    this.#silent.delete(this.#placeOf(node));
    const attempt = this.#attempts.get(instance);
    if (attempt?.ballot !== ballot || attempt.phase !== phase) return undefined;
    attempt.heardAt = this.context.now();
    return attempt;
  }

  /**
   * Chooses the fast path or the slow path from the pre-accept replies. It must never take both: the reply that completes a fast quorum may
   * arrive after different dependencies have been proposed.
   */
  #judgeOpinions(attempt: Attempt): void {
    const { instance, ballot, opinions } = attempt;
    const members = this.placement.members.length;
    // Acceptors report `unchanged` only at the owner's ballot.
    const unchanged = [...opinions.values()].filter((one) => one.unchanged).length;
    if (unchanged >= fastQuorumOf(members)) {
      attempt.phase = 'commit';
      this.effects.send(this.context.address('acceptor'), { kind: 'commitFast', instance });
      return;
    }
    if (opinions.size < majorityOf(members)) return;
    if (unchanged === opinions.size && !this.#isSlow(attempt) && members - this.#silent.size >= fastQuorumOf(members)) return;
    attempt.phase = 'accept';
    attempt.dependencies = [...opinions.values()].map(({ dependencies }) => dependencies).reduce(union);
    if (this.context.tracing) {
      const { command, dependencies } = attempt;
      this.effects.trace({ event: 'slow path', instance, ballot, command, dependencies, by: [...opinions.keys()] });
    }
    this.#send(attempt);
  }

  /** Sends the current phase's message to the acceptors that have not replied to it. */
  #send(attempt: Attempt): void {
    const { instance, ballot, phase, command, dependencies } = attempt;
    const done = answeredIn(attempt);
    this.#acceptors.forEach((acceptor, place) => {
      if (done.has(place)) return;
      if (phase === 'prepare') this.effects.send(acceptor, { kind: 'prepare', instance, ballot });
      else this.effects.send(acceptor, { kind: phase === 'accept' ? 'accept' : 'preAccept', instance, ballot, command, dependencies });
    });
  }

  #placeOf(node: string): number {
    return this.placement.members.indexOf(node);
  }
}

/** Returns the indexes of the members from which no further reply is expected in the current phase. */
const answeredIn = ({ phase, reports, opinions, accepted }: Attempt): { has(place: number): boolean } =>
  ({ prepare: reports, 'pre-accept': opinions, accept: accepted, commit: { has: () => true } })[phase];
