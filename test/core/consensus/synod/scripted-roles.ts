import { silentLogger } from '@synod/core';
import {
  type ActorContext,
  type Address,
  type CallSettled,
  type Effect,
  Effects,
  type Message,
  type RecoveredGroupData,
  type Role,
  type TraceEvent,
} from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { AddressBook } from '../../../../packages/core/dist/actor/address.js';

type Handlers = Record<string, (message: Message, from: Address) => void>;

interface Sent {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
}

/** A role with its timers and its persisted state. */
interface Actor {
  readonly gauges: Record<string, unknown>;
  handlers: Handlers;
  readonly records: Uint8Array[];
  checkpoint: readonly Uint8Array[] | undefined;
  readonly timers: Map<string, { readonly at: number; readonly message: Message }>;
}

/** The roles to run, and the hooks that observe them. */
export interface Setup {
  /** The roles of each node, in startup order. */
  readonly roles: Readonly<Record<string, readonly string[]>>;
  make(role: string, context: ActorContext, effects: Effects): Role<never>;
  traced(node: string, event: TraceEvent): void;
  /** Called for each message that a role receives. */
  received?(envelope: Sent): void;
  /** Called with the recovered state when a role starts. */
  recovered?(address: Address, found: ActorContext['recovered']): void;
}

const GROUP = 'decree';

export const utf8 = {
  encode: (text: string) => new TextEncoder().encode(text),
  decode: (bytes: Uint8Array) => new TextDecoder().decode(bytes),
};

/**
 * Runs the roles of one group under a script. Messages between nodes stay on the wire until the script delivers or loses them, time
 * advances only on request, and writes are durable immediately.
 */
export class ScriptedRoles {
  /** The messages in flight, in the order in which they were sent. */
  wire: Sent[] = [];
  /** The decided value that each node's client has received. */
  readonly decided = new Map<string, string>();
  now = 0;
  readonly #book: AddressBook;
  readonly #actors = new Map<Address, Actor>();
  readonly #generations = new Map<string, number>();
  #random = 0;

  constructor(private readonly setup: Setup) {
    const { roles } = setup;
    this.#book = new AddressBook(Object.keys(roles));
    for (const [node, names] of Object.entries(roles)) for (const role of names) this.#start(node, role);
    // Let the acceptors enrol, and the proposers survey their promises.
    this.runFor(1000).lose();
  }

  /** Sends a message from a node's client to one of its roles. */
  sendFromClient<Sent extends Message>(node: string, role: string, message: Sent): this {
    return this.#deliverEnvelope(this.#book.of(node, GROUP, 'client'), this.#book.of(node, GROUP, role), message);
  }

  /** Sends a message from a role on one node to the same role on another. */
  sendBetween<Sent extends Message>(from: string, to: string, role: string, message: Sent): this {
    return this.#deliverEnvelope(this.#book.of(from, GROUP, role), this.#book.of(to, GROUP, role), message);
  }

  /** Delivers the messages of this kind between these nodes, and returns the recipients. Throws if there is none. */
  deliver(kind: string, from: string, to: string, role = '*'): readonly string[] {
    const [froms, tos] = [from.split(','), to.split(',')];
    const matches = ({ from, to, message }: Sent): boolean =>
      message.kind === kind &&
      (froms[0] === '*' || froms.includes(from.node)) &&
      (tos[0] === '*' || tos.includes(to.node)) &&
      (role === '*' || to.role === role);
    const found = this.take(matches);
    if (found.length === 0) throw new Error(`no ${kind} from ${from} to ${to} on the wire: ${this.onWire().join('; ')}`);
    for (const { from, to, message } of found) this.#deliverEnvelope(from, to, message);
    return found.map(({ to }) => to.node);
  }

  /** Delivers one message. */
  deliverEnvelope({ from, to, message }: Sent): this {
    return this.#deliverEnvelope(from, to, message);
  }

  /** Describes the messages in flight, except the polls of learners. */
  onWire(): readonly string[] {
    return this.wire
      .filter(({ message }) => message.kind !== 'ask')
      .map(({ from, to, message }) => `${from.node}→${to.node}.${to.role} ${message.kind}`);
  }

  /** Delivers the messages from acceptors to this role, and returns their kinds. */
  answersTo(node: string, role: string): readonly string[] {
    const found = this.take(({ from, to }) => to.node === node && to.role === role && from.role === 'acceptor');
    for (const { from, to, message } of found) this.#deliverEnvelope(from, to, message);
    return found.map(({ message }) => message.kind);
  }

  /** Removes the matching messages from the wire, and returns them. */
  take(matches: (envelope: Sent) => boolean): readonly Sent[] {
    const found = this.wire.filter(matches);
    this.wire = this.wire.filter((envelope) => !found.includes(envelope));
    return found;
  }

  /** Delivers messages until none is in flight. */
  deliverAll(): this {
    for (let envelope = this.wire.shift(); envelope !== undefined; envelope = this.wire.shift())
      this.#deliverEnvelope(envelope.from, envelope.to, envelope.message);
    return this;
  }

  /** Loses all messages in flight between different nodes. */
  lose(): this {
    this.wire = this.wire.filter(({ from, to }) => from.node === to.node);
    return this;
  }

  /** Advances time, and delivers every message immediately. */
  runFor(ms: number): this {
    this.deliverAll();
    for (const end = this.now + ms; ;) {
      const next = this.#nextTimer();
      if (next === undefined || next.at > end) {
        this.now = end;
        return this;
      }
      this.now = Math.max(this.now, next.at);
      next.actor.timers.delete(next.name);
      next.actor.handlers[next.message.kind]?.(next.message, next.address);
      this.deliverAll();
    }
  }

  /** Fires a role's timer now. */
  fire(node: string, name: string, role = 'proposer'): this {
    const { timers, handlers } = this.#actors.get(this.#book.of(node, GROUP, role)) as Actor;
    const timer = timers.get(name);
    if (timer === undefined) throw new Error(`${node} has no timer ${name}; it has ${[...timers.keys()].join(', ')}`);
    timers.delete(name);
    handlers[timer.message.kind]?.(timer.message, this.#book.of(node, GROUP, role));
    return this;
  }

  /** Restarts a node, with or without its persisted state. */
  restart(node: string, data: 'kept' | 'lost' = 'kept'): this {
    if (data === 'lost') this.#generations.set(node, (this.#generations.get(node) ?? 1) + 1);
    for (const [address, actor] of [...this.#actors])
      if (address.node === node) this.#start(node, address.role, data === 'kept' ? actor : undefined);
    return this;
  }

  /** Returns the persisted state of a node, by role. */
  storedData(node: string): RecoveredGroupData {
    const own = [...this.#actors].filter(([address]) => address.node === node);
    return {
      node,
      roles: new Map(own.map(([{ role }, { checkpoint, records }]) => [role, { ...(checkpoint && { checkpoint }), records }])),
    };
  }

  gauges(node: string, role: string): Record<string, unknown> {
    return (this.#actors.get(this.#book.of(node, GROUP, role)) as Actor).gauges;
  }

  #nextTimer() {
    let next: { at: number; name: string; message: Message; actor: Actor; address: Address } | undefined;
    for (const [address, actor] of this.#actors)
      for (const [name, { at, message }] of actor.timers)
        if (next === undefined || at < next.at) next = { at, name, message, actor, address };
    return next;
  }

  #deliverEnvelope(from: Address, to: Address, message: Message): this {
    if (to.role === 'client') {
      if (message.kind === 'settled') {
        const { call, answer } = message as unknown as CallSettled;
        call.settle(answer);
      }
      if (message.kind === 'decided') this.decided.set(to.node, utf8.decode((message as unknown as { value: Uint8Array }).value));
      return this;
    }
    // A node drops messages for a role that it does not have.
    const actor = this.#actors.get(to);
    if (actor === undefined) return this;
    this.setup.received?.({ from, to, message });
    actor.handlers[message.kind]?.(message, from);
    return this;
  }

  #start(node: string, role: string, before?: Actor): void {
    const self = this.#book.of(node, GROUP, role);
    const actor: Actor = { gauges: {}, handlers: {}, records: before?.records ?? [], checkpoint: before?.checkpoint, timers: new Map() };
    this.#actors.set(self, actor);
    const generation = `${node}#${this.#generations.get(node) ?? 1}`;
    const context: ActorContext = {
      self,
      generation,
      random: new SeededRandom(++this.#random),
      logger: silentLogger,
      tracing: true,
      recovered: { ...(actor.checkpoint && { checkpoint: actor.checkpoint }), records: [...actor.records] },
      gauges: actor.gauges,
      now: () => this.now,
      wallClock: () => this.now,
      address: (other, at = node) => this.#book.of(at, GROUP, other),
    };
    this.setup.recovered?.(self, context.recovered);
    const made = this.setup.make(role, context, new Effects((effect) => this.#perform(self, actor, effect)));
    actor.handlers = made as unknown as Handlers;
    made.start?.();
  }

  #perform(self: Address, actor: Actor, effect: Effect): void {
    switch (effect.effect) {
      case 'send':
        if (effect.to.node === self.node && effect.to.role !== self.role) this.#deliverEnvelope(self, effect.to, effect.message);
        else this.wire.push({ from: self, to: effect.to, message: effect.message });
        break;
      case 'persist':
        actor.records.push(effect.record);
        break;
      case 'checkpoint':
        actor.checkpoint = [...effect.state];
        actor.records.length = 0;
        this.wire.push({ from: self, to: self, message: effect.then });
        break;
      case 'startTimer':
        actor.timers.set(effect.name, { at: this.now + effect.delay, message: effect.message });
        break;
      case 'stopTimer':
        actor.timers.delete(effect.name);
        break;
      case 'trace':
        this.setup.traced(self.node, effect.event);
        break;
    }
  }
}
