import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { randomBelow } from '../../../actor/random.js';
import type { Role } from '../../../actor/role.js';
import { type Codec, msgpack } from '../../../replication/codec.js';
import type { RegisterCallerGauges } from '../../../status/built-in-gauges.js';
import { legacyText } from '../../../status/legacy-message-parsing.js';
import { isFresh, type RemoteClock, remoteDeadline } from '../../calls/remote-deadline.js';
import type { MembershipUpdate } from '../../membership/dependent-groups.js';
import { type ConfigPhase, InheritedMembership } from '../../membership/inherited-membership.js';
import { decodeText } from '../key-validation.js';
import type { CallerMessage, ProposerClock, RegisterMessage, Reply, Settlement, Submit } from '../messages.js';
import { READ } from '../named-changes.js';
import type { RegisterOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { isNamed, type NamedFunctions, type RegisterCall } from './register-call.js';

/** Interval in ms between checks for expired deadlines and unanswered requests. */
const POLL_INTERVAL_MS = 50;
const UNKNOWN_INCARNATION = 0;
/** If a proposer refuses a request as expired although more than this fraction of the caller's timeout remains, the call is sent again. */
const REISSUE_TIME_LEFT_RATIO = 1 / 8;

interface PendingRequest {
  readonly call: RegisterCall;
  readonly work: NamedFunctions;
  readonly id: number;
  readonly askedAt: number;
  /** The earliest deadline that this request carried in any of its retransmissions, on the receiving proposer's clock. */
  until: number;
  /** The node of the proposer that the request is sent to. */
  proposer: string;
  /**
   * The id of the proposer's process run that may have executed this request, or `UNKNOWN_INCARNATION` while no run can have executed it.
   */
  incarnation: number;
  sentAt: number;
}

/**
 * The caller, the register role that a client talks to. It passes calls to the local proposer or, if there is none, sends the names of
 * registered functions to a remote proposer. A change never goes to two proposers, since it would be unknown which of them ran it. The role
 * owns no ballots, so its node may join and leave freely.
 */
export class RequestRouter implements Role<CallerMessage> {
  readonly #members: InheritedMembership;
  readonly #callerId: number;
  readonly #pending = new Map<number, PendingRequest>();
  /** The incarnation (process run) that each proposer last reported, by node. */
  readonly #incarnations = new Map<string, number>();
  /** The clock reading that each proposer last reported, by node. Proposers of older versions do not report one. */
  readonly #clocks = new Map<string, RemoteClock>();
  readonly #results: Codec<unknown> = msgpack();
  #target: number;
  #lastId = 0;
  #pollScheduled = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    placement: Placement,
    private readonly options: Pick<RegisterOptions, 'retry' | 'queue'>,
  ) {
    this.#members = new InheritedMembership(placement);
    this.#callerId = context.random.uint32();
    this.#target = randomBelow(context.random, placement.proposers.length);
  }

  submit({ calls }: Submit): void {
    if (this.#isProposerHere) return this.effects.send(this.context.address('proposer'), { kind: 'operate', calls });
    for (const call of calls) this.#startRequest(call);
    this.#schedulePoll();
  }

  clockIs({ incarnation, clock }: ProposerClock, { node }: Address): void {
    this.#clocks.set(node, { incarnation, clock, at: this.context.now() });
  }

  reply({ id, caller, incarnation, status, result }: Reply, { node }: Address): void {
    if (caller !== this.#callerId) return;
    if (status === 'other life') {
      // Drop a clock reading from an earlier run of the proposer. A current one precedes this reply, unless the proposer was downgraded to
      // a version that sends none.
      if (this.#clocks.get(node)?.incarnation !== incarnation) this.#clocks.delete(node);
      return this.#onNotRun(node, incarnation, id);
    }
    const pending = this.#pending.get(id);
    if (pending === undefined || pending.proposer !== node) return;
    if (status !== 'refused' || !this.#hasExpiredEarly(pending)) return this.#settle(pending, this.#settlementOf(status, result));
    // The proposer refused the request as expired too early, and will never run it. Sending the call as a new request cannot apply it
    // twice.
    this.#pending.delete(id);
    // Send the new request to the proposer that just replied. Another one might be down, which would leave the call's outcome unknown.
    this.#target = Math.max(0, this.#proposers.indexOf(node));
    this.#startRequest(pending.call, pending.askedAt);
  }

  start(): void {
    this.#updateGauges();
  }

  members({ membership }: MembershipUpdate): void {
    if (this.#members.learn(membership)) this.#updateGauges();
  }

  lookTimer(): void {
    this.#pollScheduled = false;
    const now = this.context.now();
    let retargeted = false;
    for (const pending of [...this.#pending.values()]) {
      if (pending.call.deadline <= now) this.#abandon(pending, legacyText.NO_PROPOSER_ANSWERED);
      else if (pending.sentAt + this.options.retry <= now) {
        if (!retargeted && pending.proposer === this.#proposer) this.#target++;
        retargeted = true;
        // A read has no effect, so it may always be retried at another proposer.
        if (pending.work.change === READ) pending.incarnation = UNKNOWN_INCARNATION;
        const { proposer, incarnation } = pending;
        if (incarnation !== UNKNOWN_INCARNATION && !this.#proposers.includes(proposer))
          this.#abandon(pending, `${proposer} is no longer a member`);
        else this.#send(pending, 'again');
      }
    }
    this.#schedulePoll();
  }

  get #isProposerHere(): boolean {
    const { self, generation } = this.context;
    return this.#members.mayPropose(self.node, generation, this.#members.settled);
  }

  /**
   * The remote proposers that can serve this node's calls. This node's own name is excluded: a proposer listed under it is a different
   * machine, or this one before it lost its data.
   */
  get #proposers(): readonly string[] {
    return (this.#members.in(this.#members.settled) as ConfigPhase).proposers.filter((node) => node !== this.context.self.node);
  }

  get #proposer(): string {
    const proposers = this.#proposers;
    return proposers[this.#target % proposers.length] as string;
  }

  /**
   * Returns true if the request's deadline has passed on the proposer's clock although the caller still has much time left. That happens if
   * the proposer's clock reading arrived late, or this node was paused after receiving it.
   */
  #hasExpiredEarly({ call: { deadline }, askedAt, until, proposer }: PendingRequest): boolean {
    const clock = this.#clocks.get(proposer)?.clock ?? Number.NEGATIVE_INFINITY;
    return clock >= until && deadline - this.context.now() > REISSUE_TIME_LEFT_RATIO * (deadline - askedAt);
  }

  #startRequest(call: RegisterCall, askedAt = this.context.now()): void {
    const { work } = call;
    const refuse = (reason: string): void => this.#notifyClient(call, { status: 'refused', reason });
    const { operation } = call;
    // Report an unknown outcome for the retry of an operation that this node's own proposer started: the node no longer runs a proposer,
    // and no other node can determine whether the operation took effect.
    if (operation !== undefined)
      return this.#notifyClient(call, { status: 'unknown', reason: `${this.context.self.node} no longer has a proposer`, operation });
    if (!isNamed(work))
      return refuse(
        `${this.context.self.node} has no proposer, and a function can run only on the proposer of its own node: call a registered change by its name`,
      );
    if (this.#proposers.length === 0)
      return refuse(`${this.context.self.node} has lost its data, and no other node has a proposer: replace it`);
    if (this.#pending.size >= this.options.queue)
      return this.#notifyClient(call, { status: 'overloaded', reason: `${this.#pending.size} changes are already pending` });
    const pending = {
      call,
      work,
      id: ++this.#lastId,
      askedAt,
      until: Number.POSITIVE_INFINITY,
      proposer: '',
      incarnation: UNKNOWN_INCARNATION,
      sentAt: 0,
    };
    this.#pending.set(pending.id, pending);
    this.#send(pending);
  }

  #send(pending: PendingRequest, when: 'first' | 'again' = 'first'): void {
    const { id, call, work } = pending;
    // Pick a proposer only while none can have run the request. After that it stays bound to one run of one proposer, so it executes at
    // most once.
    if (pending.incarnation === UNKNOWN_INCARNATION) {
      pending.proposer = this.#proposer;
      pending.incarnation = this.#incarnations.get(pending.proposer) ?? UNKNOWN_INCARNATION;
      pending.until = Number.POSITIVE_INFINITY;
    }
    const now = this.context.now();
    pending.sentAt = now;
    const [floor = id] = this.#pending.keys();
    const { key } = call;
    // Cap the timeout, because a call's deadline may be infinite, which a message cannot encode.
    const timeoutMs = Math.min(Math.max(0, Math.ceil(call.deadline - now)), Number.MAX_SAFE_INTEGER);
    const remoteClock = this.#clocks.get(pending.proposer);
    const isClockFresh = when === 'first' && remoteClock?.incarnation === pending.incarnation && isFresh(remoteClock, call.deadline, now);
    // The deadline must be sent on the proposer's clock, which needs a recent reading of that clock. Without one, omit the id of the
    // proposer's process run: it then replies with its clock instead of running the request.
    const incarnation = remoteClock === undefined || isClockFresh ? pending.incarnation : UNKNOWN_INCARNATION;
    const until = isClockFresh ? remoteDeadline(remoteClock, call.deadline) : undefined;
    pending.until = Math.min(pending.until, until ?? pending.until);
    this.effects.send(this.context.address('proposer', pending.proposer), {
      kind: 'request',
      caller: this.#callerId,
      id,
      floor,
      incarnation,
      timeoutMs,
      until,
      key,
      ...work,
    });
  }

  /**
   * Handles a proposer's report that it did not run request `id`, along with its current `incarnation`. If the proposer has restarted,
   * pending changes that it may have run before get an unknown outcome.
   */
  #onNotRun(node: string, incarnation: number, id: number): void {
    this.#incarnations.set(node, incarnation);
    for (const pending of [...this.#pending.values()]) {
      if (pending.proposer !== node) continue;
      if (pending.incarnation === incarnation) {
        // The proposer declined to run the request only to report its clock, and has not restarted. Resend the request with its deadline
        // converted to that clock.
        if (pending.id === id && pending.call.deadline > this.context.now()) this.#send(pending);
      } else if (pending.incarnation !== UNKNOWN_INCARNATION && pending.work.change !== READ)
        this.#abandon(pending, `${node} restarted in the meantime`);
      else {
        pending.incarnation = UNKNOWN_INCARNATION;
        this.#send(pending);
      }
    }
  }

  #abandon(pending: PendingRequest, reason: string): void {
    const hadNoEffect = pending.incarnation === UNKNOWN_INCARNATION || pending.work.change === READ;
    this.#settle(pending, { status: hadNoEffect ? 'refused' : 'unknown', reason });
  }

  #settlementOf(status: Exclude<Reply['status'], 'other life'>, result: Uint8Array): Settlement {
    return status === 'done' ? { status, value: this.#results.decode(result) } : { status, reason: decodeText(result) };
  }

  #settle(pending: PendingRequest, settlement: Settlement): void {
    this.#pending.delete(pending.id);
    this.#notifyClient(pending.call, settlement);
  }

  #notifyClient(call: RegisterCall, settlement: Settlement): void {
    this.effects.send(this.context.address('client'), { kind: 'settled', call, settlement });
  }

  #updateGauges(): void {
    const gauges: RegisterCallerGauges = this.context.gauges;
    gauges.members = this.#members.canChange ? this.#members.members : undefined;
  }

  #schedulePoll(): void {
    if (this.#pollScheduled || this.#pending.size === 0) return;
    this.#pollScheduled = true;
    this.effects.startTimer('look', POLL_INTERVAL_MS, { kind: 'lookTimer' });
  }
}
