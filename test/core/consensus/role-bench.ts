import { silentLogger } from '@synod/core';
import { type ActorContext, type Address, type Effect, Effects, type Message, type RecoveredRole } from '@synod/core/consensus';
import type { Notice } from '../../../packages/core/src/actor/effect.js';
import type { MultiPaxosMessage } from '../../../packages/core/src/consensus/multi-paxos/messages.js';
import { addressOf } from './fixtures.js';

/** A sent message with its receiver, as `role@node`. */
export type Sent<Kind extends MultiPaxosMessage['kind']> = Extract<MultiPaxosMessage, { kind: Kind }> & { readonly to: string };

/** The environment of a role, or of a part of one, in isolation. The test controls the clock, and inspects the recorded effects. */
export class RoleBench {
  now = 0;
  lagMs = 0;
  /** The nodes whose node heartbeats arrive. */
  alive: readonly string[] = [];
  /** Receives timers, the messages that the role sends to itself, and the messages passed to `receive`. */
  role: object = {};
  readonly context: ActorContext;
  readonly effects = new Effects<MultiPaxosMessage>((effect) => this.#perform(effect));
  readonly gauges: Record<string, unknown> = {};
  readonly records: Uint8Array[] = [];
  /** The auxiliary records that a restart would recover. The test delivers the confirmations of their writes. */
  aside: Uint8Array[];
  readonly notices: Notice[] = [];
  /** The checkpoints that the role has started. */
  readonly checkpoints: Uint8Array[][] = [];
  /** The auxiliary records that wait for the next write. */
  readonly #lazy: Uint8Array[] = [];
  #sent: Sent<MultiPaxosMessage['kind']>[] = [];
  readonly #mailbox: Message[] = [];
  readonly #timers = new Map<string, { readonly at: number; readonly message: Message }>();

  /** Random numbers are small, so that jitter is 0, and distinct, so that nonces differ. */
  constructor(role: string, node = 'a', recovered: RecoveredRole = { records: [] }) {
    let draws = 0;
    this.aside = [...(recovered.aside ?? [])];
    this.context = {
      self: addressOf(node, role),
      generation: 'first',
      random: { uint32: () => ++draws },
      logger: silentLogger,
      tracing: false,
      recovered,
      gauges: this.gauges,
      now: () => this.now,
      wallClock: () => this.now,
      lag: () => this.lagMs,
      lastHeartbeat: (other) => (this.alive.includes(other) ? { incarnation: 1, at: this.now } : undefined),
      address: (otherRole, other = node) => addressOf(other, otherRole),
    };
  }

  /** Delivers a message from `role@node`, and then the messages that the role sends to itself. */
  receive(message: MultiPaxosMessage, from?: string): this {
    const [role, node] = from?.split('@') ?? [];
    this.#handle(message, role === undefined || node === undefined ? this.context.self : addressOf(node, role));
    for (let next = this.#mailbox.shift(); next !== undefined; next = this.#mailbox.shift()) this.#handle(next, this.context.self);
    return this;
  }

  /** Removes and returns the sent messages of these kinds (default: all). */
  take<Kind extends MultiPaxosMessage['kind']>(...kinds: Kind[]): Sent<Kind>[] {
    const matches = ({ kind }: Message): boolean => kinds.length === 0 || kinds.includes(kind as Kind);
    const taken = this.#sent.filter(matches);
    this.#sent = this.#sent.filter((message) => !matches(message));
    return taken as Sent<Kind>[];
  }

  /** Like `take`, but returns only the receivers. */
  receiversOf(kind: MultiPaxosMessage['kind']): string[] {
    return this.take(kind).map(({ to }) => to);
  }

  /** Discards the recorded messages and notices. */
  clear(): this {
    this.#sent = [];
    this.notices.length = 0;
    return this;
  }

  /** The remaining ms of each running timer, by name. */
  get timers(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#timers].map(([name, { at }]) => [name, at - this.now]));
  }

  /** Advances the clock to a timer, and fires only that one. */
  fire(name: string): this {
    const timer = this.#timers.get(name);
    if (timer === undefined) throw new Error(`timer ${name} is not running`);
    this.#timers.delete(name);
    this.now = Math.max(this.now, timer.at);
    return this.receive(timer.message as MultiPaxosMessage);
  }

  #handle(message: Message, from: Address): void {
    const handler = (this.role as Record<string, ((message: Message, from: Address) => void) | undefined>)[message.kind];
    if (handler === undefined) throw new Error(`the role has no handler for ${message.kind}`);
    handler.call(this.role, message, from);
  }

  #perform(effect: Effect): void {
    if (effect.effect === 'send') {
      if (effect.to === this.context.self) this.#mailbox.push(effect.message);
      else this.#sent.push({ ...(effect.message as MultiPaxosMessage), to: `${effect.to.role}@${effect.to.node}` } as Sent<never>);
    }
    if (effect.effect === 'startTimer') this.#timers.set(effect.name, { at: this.now + effect.delay, message: effect.message });
    if (effect.effect === 'stopTimer') this.#timers.delete(effect.name);
    if (effect.effect === 'persist') this.records.push(effect.record);
    if (effect.effect === 'setAsideLazily') this.#lazy.push(effect.record);
    if (effect.effect === 'setAside') this.aside.push(...this.#lazy.splice(0), effect.record);
    if (effect.effect === 'clearAside') {
      this.#lazy.length = 0;
      this.aside = [...(effect.retain ?? [])];
    }
    if (effect.effect === 'checkpoint') this.checkpoints.push([...effect.state]);
    if (effect.effect === 'notify') this.notices.push(effect.notice);
  }
}
