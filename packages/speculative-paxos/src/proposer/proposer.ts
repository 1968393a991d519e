import {
  type ActorContext,
  type Address,
  BatchedCalls,
  type Call,
  type CallBatch,
  type Effects,
  type RetryCall,
  type Role,
  type SubmitCall,
} from '@synod/core/consensus';
import { tracesAt } from '@synod/core/internal';
import type { Command } from '../command.js';
import type { ProposerGauges } from '../gauges.js';
import type { BroadcastProbeReply, ClockReading, Executed, HelloReply, ProposerMessage, SpeculativeMessage } from '../messages.js';
import type { SpeculativePaxosOptions } from '../options.js';
import { leaderOf, type Placement } from '../view-quorums.js';
import { BroadcastProbe } from './broadcast-probe.js';
import { MedianClock } from './median-clock.js';
import { PendingCommand } from './pending-command.js';

/** Interval in ms for polling the members' clocks again, since they may be adjusted. */
const CLOCK_POLL_INTERVAL_MS = 10_000;

/**
 * The Speculative Paxos proposer. It sends its node's calls to all acceptors, through a broker or through one acceptor, and returns each
 * result once a quorum has executed the same log. It resends a command under the same number until it has an outcome.
 */
export class Proposer implements Role<ProposerMessage> {
  #incarnation: number;
  /**
   * The length of the chosen log when this proposer started under its current id (incarnation). Undefined until an acceptor has reported
   * it.
   */
  #startSlot: number | undefined;
  #view = 0;
  /** The commands in flight, by number. */
  readonly #pending = new Map<number, PendingCommand>();
  readonly #calls: BatchedCalls;
  #helloAt = Number.NEGATIVE_INFINITY;
  readonly #acceptors: readonly Address[];
  readonly #broadcastProbe: BroadcastProbe;
  readonly #clock: MedianClock;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly placement: Placement,
    private readonly options: SpeculativePaxosOptions,
  ) {
    this.#broadcastProbe = new BroadcastProbe(context, effects, placement.members, options.retry);
    this.#clock = new MedianClock(context, placement.majority);
    this.#acceptors = placement.members.map((node) => context.address('acceptor', node));
    this.#calls = new BatchedCalls(context, effects, options, {
      typeOf: ({ type }) => type,
      begin: (type, { first }, calls) => this.#propose(type, first, calls),
    });
    this.#incarnation = this.#randomIncarnation();
  }

  start(): void {
    this.#gauges.waiting = 0;
  }

  submit(message: SubmitCall): void {
    this.#calls.submit(message);
  }

  again(message: RetryCall): void {
    this.#calls.retryCall(message);
    this.#scheduleRetryCheck();
  }

  tooLate(): void {
    this.#calls.onDeadline();
  }

  timeIs({ time }: ClockReading, { node }: Address): void {
    this.#clock.recordClock(node, time);
  }

  greeted({ view, chosen }: HelloReply, { node }: Address): void {
    this.#observeView(view);
    this.#clock.recordReply(node);
    this.#startSlot ??= chosen;
    this.#calls.flushSoon();
  }

  executed(message: Executed, { node }: Address): void {
    const { incarnation, number, view, slot, hash, needs, outcomes } = message;
    this.#observeView(view);
    const pending = incarnation === this.#incarnation ? this.#pending.get(number) : undefined;
    const isLost = outcomes.some(({ outcome }) => outcome === 'lost');
    if (pending === undefined || !(isLost || outcomes.length === pending.command.payloads.length)) return;
    const by = pending.recordReply(message, node, this.placement);
    if (by === undefined) return;
    if (tracesAt(this.context, slot)) this.effects.trace({ event: 'told', view, slot, hash, needs, by });
    if (isLost) return this.#startNewIncarnation();
    this.#pending.delete(number);
    // Copy the encoded results before passing them to the callers, because they are views into the received network frame.
    this.#calls.settleCalls(
      number,
      outcomes.map(({ outcome, value }) => ({ outcome, value: value.slice() })),
    );
  }

  heard(message: BroadcastProbeReply, { node }: Address): void {
    this.#broadcastProbe.onReply(message, node);
    this.#calls.flushSoon();
  }

  flush(): void {
    this.#broadcastProbe.probe();
    // Queries wait for the members' clock readings like commands do, because they also get a timestamp that advances the state machine's
    // clock.
    const mayPropose = this.#startSlot !== undefined && !this.#broadcastProbe.isFirstProbePending && this.#clock.isReady;
    this.#calls.flush(() => mayPropose);
    this.#sendHello(this.#startSlot === undefined || !this.#clock.isReady ? this.options.retry : CLOCK_POLL_INTERVAL_MS);
    this.#scheduleRetryCheck();
  }

  look(): void {
    const now = this.context.now();
    for (const [number, pending] of this.#pending) {
      if (pending.command.type === 'query' && !this.#calls.isAwaited(batchOf(pending.command))) this.#pending.delete(number);
      else if (now - pending.sentAt >= this.options.retry) this.#send(pending);
    }
    this.#calls.flushSoon();
    this.#scheduleRetryCheck();
  }

  #propose(type: Command['type'], number: number, calls: readonly Call[]): void {
    const command: Command = {
      type,
      incarnation: this.#incarnation,
      number,
      floor: this.#calls.floor,
      since: this.#startSlot as number,
      origin: this.context.self.node,
      time: this.#clock.now(),
      payloads: calls.map(({ payload }) => payload),
    };
    const pending = new PendingCommand(command);
    this.#pending.set(number, pending);
    this.#send(pending);
  }

  /**
   * Sends a command by broadcast if all acceptors receive broadcasts, and otherwise through the leader. Retries go through the other
   * acceptors in rotation.
   */
  #send(pending: PendingCommand): void {
    const { members } = this.placement;
    if (pending.sendCount > 0) this.#broadcastProbe.reprobe();
    const broadcastAddress = pending.sendCount === 0 ? this.#broadcastProbe.address : undefined;
    const relay = members[(members.indexOf(leaderOf(this.placement, this.#view)) + pending.sendCount) % members.length] as string;
    pending.sendCount++;
    pending.sentAt = this.context.now();
    const { command } = pending;
    if (broadcastAddress !== undefined) this.effects.send(broadcastAddress, { kind: 'deliver', command });
    else this.effects.send(this.context.address('acceptor', relay), { kind: 'request', command });
  }

  /**
   * Restarts this proposer under a new random id, because the replicas have evicted its session with the stored outcomes of its commands.
   * The calls in flight are reported as lost.
   */
  #startNewIncarnation(): void {
    for (const { command } of this.#pending.values()) this.#calls.abandonBatch(batchOf(command));
    this.#pending.clear();
    this.#incarnation = this.#randomIncarnation();
    this.#startSlot = undefined;
    this.#scheduleRetryCheck();
  }

  #randomIncarnation(): number {
    return this.context.random.uint32() * 2 ** 20 + (this.context.random.uint32() >>> 12);
  }

  /** Sends `hello` to all acceptors, at most once per `intervalMs` ms. */
  #sendHello(intervalMs: number): void {
    if (this.context.now() - this.#helloAt < intervalMs) return;
    this.#helloAt = this.context.now();
    for (const acceptor of this.#acceptors) this.effects.send(acceptor, { kind: 'hello' });
  }

  #scheduleRetryCheck(): void {
    const { size } = this.#calls;
    this.#gauges.waiting = size;
    if (size > 0) this.effects.startTimer('look', this.options.retry / 4, { kind: 'look' });
  }

  #observeView(view: number): void {
    this.#view = Math.max(this.#view, view);
  }

  get #gauges(): ProposerGauges {
    return this.context.gauges;
  }
}

const batchOf = ({ number, payloads }: Command): CallBatch => ({ first: number, size: payloads.length });
