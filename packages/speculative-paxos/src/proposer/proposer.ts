import {
  type ActorContext,
  type Address,
  type AskAgain,
  BatchedCalls,
  type Call,
  type CallBatch,
  type Effects,
  type Role,
  type SubmitCall,
  tracesAt,
} from '@synod/core/consensus';
import type { Command } from '../command.js';
import type { ClockReading, Executed, HelloReply, ProbeReply, ProposerMessage, SpeculativeMessage } from '../messages.js';
import type { SpeculativePaxosOptions } from '../options.js';
import { leaderOf, type Placement } from '../placement.js';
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
  #life: number;
  /** The length of the chosen log when this incarnation started. Undefined until an acceptor has reported it. */
  #since: number | undefined;
  #view = 0;
  /** The commands in flight, by number. */
  readonly #asked = new Map<number, PendingCommand>();
  readonly #calls: BatchedCalls;
  #helloAt = Number.NEGATIVE_INFINITY;
  readonly #acceptors: readonly Address[];
  readonly #broadcastProbe: BroadcastProbe;
  readonly #time: MedianClock;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly placement: Placement,
    private readonly options: SpeculativePaxosOptions,
  ) {
    this.#broadcastProbe = new BroadcastProbe(context, effects, placement.members, options.retry);
    this.#time = new MedianClock(context, placement.majority);
    this.#acceptors = placement.members.map((node) => context.address('acceptor', node));
    this.#calls = new BatchedCalls(context, effects, options, {
      typeOf: ({ type }) => type,
      begin: (type, { first }, calls) => this.#propose(type, first, calls),
    });
    this.#life = this.#newLife();
  }

  start(): void {
    this.context.gauges.waiting = 0;
  }

  submit(message: SubmitCall): void {
    this.#calls.submit(message);
  }

  again(message: AskAgain): void {
    this.#calls.again(message);
    this.#lookLater();
  }

  tooLate(): void {
    this.#calls.tooLate();
  }

  timeIs({ time }: ClockReading, { node }: Address): void {
    this.#time.told(node, time);
  }

  greeted({ view, chosen }: HelloReply, { node }: Address): void {
    this.#sees(view);
    this.#time.answered(node);
    this.#since ??= chosen;
    this.#calls.flushSoon();
  }

  executed(message: Executed, { node }: Address): void {
    const { life, number, view, slot, hash, needs, outcomes } = message;
    this.#sees(view);
    const asked = life === this.#life ? this.#asked.get(number) : undefined;
    const isLost = outcomes.some(({ outcome }) => outcome === 'lost');
    if (asked === undefined || !(isLost || outcomes.length === asked.command.payloads.length)) return;
    const by = asked.answered(message, node, this.placement);
    if (by === undefined) return;
    if (tracesAt(this.context, slot)) this.effects.trace({ event: 'told', view, slot, hash, needs, by });
    if (isLost) return this.#beginAgain();
    this.#asked.delete(number);
    // Copy the values, because they are views into the frame.
    this.#calls.ended(
      number,
      outcomes.map(({ outcome, value }) => ({ outcome, value: value.slice() })),
    );
  }

  heard(message: ProbeReply, { node }: Address): void {
    this.#broadcastProbe.heard(message, node);
    this.#calls.flushSoon();
  }

  flush(): void {
    this.#broadcastProbe.probe();
    // Queries wait for the clocks too, because they also get a timestamp and advance log time.
    const mayBegin = this.#since !== undefined && !this.#broadcastProbe.isUnclear && this.#time.isKnown;
    this.#calls.flush(() => mayBegin);
    this.#hello(this.#since === undefined || !this.#time.isKnown ? this.options.retry : CLOCK_POLL_INTERVAL_MS);
    this.#lookLater();
  }

  look(): void {
    const now = this.context.now();
    for (const [number, asked] of this.#asked) {
      if (asked.command.type === 'query' && !this.#calls.isAwaited(batchOf(asked.command))) this.#asked.delete(number);
      else if (now - asked.sentAt >= this.options.retry) this.#send(asked);
    }
    this.#calls.flushSoon();
    this.#lookLater();
  }

  #propose(type: Command['type'], number: number, calls: readonly Call[]): void {
    const command: Command = {
      type,
      life: this.#life,
      number,
      floor: this.#calls.floor,
      since: this.#since as number,
      origin: this.context.self.node,
      time: this.#time.now(),
      payloads: calls.map(({ payload }) => payload),
    };
    const asked = new PendingCommand(command);
    this.#asked.set(number, asked);
    this.#send(asked);
  }

  /**
   * Sends a command by broadcast if all acceptors receive broadcasts, and otherwise through the leader. Retries go through the other
   * acceptors in rotation.
   */
  #send(asked: PendingCommand): void {
    const { members } = this.placement;
    if (asked.sent > 0) this.#broadcastProbe.doubt();
    const everywhere = asked.sent === 0 ? this.#broadcastProbe.address : undefined;
    const through = members[(members.indexOf(leaderOf(this.placement, this.#view)) + asked.sent) % members.length] as string;
    asked.sent++;
    asked.sentAt = this.context.now();
    const { command } = asked;
    if (everywhere !== undefined) this.effects.send(everywhere, { kind: 'deliver', command });
    else this.effects.send(this.context.address('acceptor', through), { kind: 'request', command });
  }

  /** Starts a new incarnation, because the replicas have evicted the current one and the outcomes of its commands. */
  #beginAgain(): void {
    for (const { command } of this.#asked.values()) this.#calls.lost(batchOf(command));
    this.#asked.clear();
    this.#life = this.#newLife();
    this.#since = undefined;
    this.#lookLater();
  }

  #newLife(): number {
    return this.context.random.uint32() * 2 ** 20 + (this.context.random.uint32() >>> 12);
  }

  /** Sends `hello` to all acceptors, at most once per `every` ms. */
  #hello(every: number): void {
    if (this.context.now() - this.#helloAt < every) return;
    this.#helloAt = this.context.now();
    for (const acceptor of this.#acceptors) this.effects.send(acceptor, { kind: 'hello' });
  }

  #lookLater(): void {
    const { size } = this.#calls;
    this.context.gauges.waiting = size;
    if (size > 0) this.effects.startTimer('look', this.options.retry / 4, { kind: 'look' });
  }

  #sees(view: number): void {
    this.#view = Math.max(this.#view, view);
  }
}

const batchOf = ({ number, payloads }: Command): CallBatch => ({ first: number, size: payloads.length });
