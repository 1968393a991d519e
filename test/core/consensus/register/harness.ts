import { majority, msgpack, type Quorums, silentLogger, topology } from '@synod/core';
import { type ActorContext, type Address, AddressBook, type Effect, Effects, type Message } from '@synod/core/consensus';
import { lastEpochOf } from '../../../../packages/core/src/consensus/enrolment/data-epochs.js';
import type { Enrol } from '../../../../packages/core/src/consensus/enrolment/messages.js';
import { admitted } from '../../../../packages/core/src/consensus/enrolment/voter-admission.js';
import { genesis } from '../../../../packages/core/src/consensus/membership/configuration-helpers.js';
import type { MigrateStateResponse } from '../../../../packages/core/src/consensus/membership/dependent-groups.js';
import { Acceptor } from '../../../../packages/core/src/consensus/register/acceptor/acceptor.js';
import { Call, type Closures, type NamedFunctions } from '../../../../packages/core/src/consensus/register/client/call-types.js';
import type { AcceptorMessage, Settled, Settlement } from '../../../../packages/core/src/consensus/register/messages.js';
import { DELETE, versionedValue } from '../../../../packages/core/src/consensus/register/named-changes.js';
import type { Operation } from '../../../../packages/core/src/consensus/register/operation.js';
import { withDefaults } from '../../../../packages/core/src/consensus/register/options.js';
import { placementOf } from '../../../../packages/core/src/consensus/register/placement.js';
import { Proposer } from '../../../../packages/core/src/consensus/register/proposer/proposer.js';
import type { Membership } from '../../../../packages/core/src/replication/log/membership-types-and-codecs.js';
import { type Link, Wire } from '../wire.js';

const book = new AddressBook();
const addressOf = (node: string, role: string): Address => book.of(node, 'registers', role);

/** What a caller was told. */
export interface Told {
  settlement?: Settlement;
}

/** A role on its own, with what it persisted, and its timers, which fire only when they are told to. */
class Seat {
  records: Uint8Array[] = [];
  checkpoint: Uint8Array[] | undefined;
  readonly timers = new Map<string, Message>();
  readonly gauges: Record<string, unknown> = {};
  role: object = {};

  tell(message: Message, from: Address): void {
    (this.role as Record<string, (message: Message, from: Address) => void>)[message.kind]?.(message, from);
  }
}

/** The schedules of `consensus/RULES.md` §3 on the real proposer and acceptor: nothing is delivered and no timer fires unless it is told to. */
export class Bench {
  readonly wire = new Wire();
  now = 0;
  /** Events, each after the name of its node. */
  readonly traced: string[] = [];
  /** Nodes that hear of members only when they are named. */
  readonly deaf = new Set<string>();
  readonly #seats = new Map<string, Seat>();
  readonly #told = new Map<Call, Told>();
  #drawn = 1;
  #membership: Membership | undefined;

  constructor(
    private readonly options: { readonly cachedKeys?: number; readonly checkpointBytes?: number } = {},
    readonly acceptors: readonly string[] = ['a1', 'a2', 'a3'],
    readonly proposers: readonly string[] = ['P1', 'P2', 'P3'],
    private readonly rule: Quorums = majority,
  ) {
    for (const node of acceptors) this.startAcceptor(node);
    for (const node of proposers) this.startProposer(node);
  }

  startAcceptor(node: string): void {
    const seat = this.#seat(node);
    const acceptor = admitted<AcceptorMessage>(
      new Acceptor(this.#context(node, 'acceptor'), this.#effects(node, 'acceptor'), this.#placement, withDefaults(this.options)),
    );
    acceptor.start?.();
    seat.role = acceptor;
    // One that the cluster did not begin with asks nobody until it is a member.
    if (!this.acceptors.includes(node)) return;
    const [asked] = this.wire.take(`${node}→*`, ['enrol']).map(({ message }) => message as Enrol);
    this.wire.take(`${node}→*`);
    if (asked === undefined) throw new Error(`${node} did not ask to be enrolled`);
    const answer = { kind: 'enrolled', generation: 'first', recorded: lastEpochOf(asked.epochs), formed: true } as const;
    for (const other of this.acceptors) seat.tell(answer, addressOf(other, 'acceptor'));
  }

  /** A life of a proposer begins, and it hears of all acceptors which rounds they promised: its ballots are above those. */
  startProposer(node: string): void {
    const seat = this.#seat(node);
    seat.timers.clear();
    const options = withDefaults({ cachedKeys: 0, ...this.options });
    const context = this.#context(node, 'proposer');
    seat.role = new Proposer(context, this.#effects(node, 'proposer'), this.#placement, options, msgpack(), ({ change }) =>
      change === DELETE ? { change: () => undefined, query: versionedValue } : undefined,
    );
    (seat.role as Proposer).start();
    this.deliver(`${node}→*`, 'survey').deliver(`*→${node}`, 'surveyed');
  }

  /** What a proposer has persisted; it begins again on that, once it is put back. */
  copy(node: string): () => void {
    const seat = this.#seat(node);
    const records = [...seat.records];
    const { checkpoint } = seat;
    return () => {
      Object.assign(seat, { records, checkpoint });
      this.startProposer(node);
    };
  }

  /**
   * The log has decided that these are the acceptors. All nodes hear of it, those that are new begin, and the members put each other on record.
   */
  change(...acceptors: string[]): this {
    const before = this.membership;
    const known = new Map(before.newest.members.map((member) => [member.node, member]));
    const proposers = before.newest.members.filter(({ roles }) => roles.includes('proposer'));
    const others = acceptors.map((node) => known.get(node) ?? { node, data: 'first', roles: ['acceptor'], at: '' });
    const { version, era } = before.newest;
    for (const node of acceptors) if (!this.#seats.has(node)) this.startAcceptor(node);
    return this.hear({
      newest: { version: version + 1, era: era + 1, members: [...proposers, ...others] },
      before: before.newest,
      settled: before.settled,
    });
  }

  /** The log says that nobody needs the acceptors before the last change any more. */
  settle(...nodes: string[]): this {
    const { newest, ...known } = this.membership;
    return this.hear({ newest, ...known, settled: { era: newest.era, floor: 0 } }, ...nodes);
  }

  /** The log says that this proposer is no member any more, and that nobody needs it. */
  leave(proposer: string): this {
    const { newest } = this.membership;
    const [version, era] = [newest.version + 1, newest.era + 1];
    const members = newest.members.filter(({ node }) => node !== proposer);
    return this.hear({ newest: { version, era, members }, before: newest, settled: { era, floor: 0 } });
  }

  get membership(): Membership {
    return this.#membership ?? genesis(this.#placement.began);
  }

  /** These nodes hear it, or all. */
  hear(membership = this.membership, ...nodes: string[]): this {
    this.#membership = membership;
    for (const [node, seat] of this.#seats)
      if (nodes.length === 0 ? !this.deaf.has(node) : nodes.includes(node))
        seat.tell({ kind: 'members', membership } as Message, addressOf(node, 'log'));
    for (let times = 0; times < 3; times++) this.deliver('*→*', 'enrol').deliver('*→*', 'enrolled');
    return this;
  }

  /** The log's leader, on the node of this proposer, has it take over the states. Returns what that waits for. */
  takeOver(proposer: string): string | undefined {
    this.tell(proposer, { kind: 'takeStates', membership: this.#membership }, proposer);
    const [answer] = this.wire.take(`${proposer}→${proposer}`, ['statesTaken']);
    return (answer as { readonly message: Message } as { readonly message: MigrateStateResponse }).message.waitsFor;
  }

  /** Hands a change to a proposer. */
  ask<State>(node: string, change: (state: State | undefined) => unknown, operation?: Operation, deadline = 5000): Told {
    return this.#operate(node, { change: change as Closures['change'], query: versionedValue }, operation, deadline);
  }

  read(node: string): Told {
    return this.ask(node, (state) => state);
  }

  /** Deletes the key, as far as a tombstone. */
  delete(node: string): Told {
    return this.ask(node, () => undefined);
  }

  /** Deletes it, and has its tombstone removed. */
  remove(node: string): Told {
    return this.#operate(node, { change: DELETE, query: '', argument: new Uint8Array() });
  }

  /** Delivers all that lies on the link, of these kinds. */
  deliver(link: Link, ...kinds: string[]): this {
    for (const { from, to, message } of this.wire.take(link, kinds)) this.#seat(to.node).tell(message, from);
    return this;
  }

  lose(link: Link, ...kinds: string[]): this {
    this.wire.take(link, kinds);
    return this;
  }

  /** Everything between a proposer and these acceptors, until nothing is under way between them. */
  deliverAll(proposer: string, ...acceptors: string[]): this {
    const some = acceptors.length > 0 ? acceptors.join(',') : '*';
    for (let more = true; more; ) {
      const before = this.wire.lines(`${proposer}→${some}`).length + this.wire.lines(`${some as '*'}→${proposer}`).length;
      this.deliver(`${proposer}→${some}`).deliver(`${some as '*'}→${proposer}`);
      more = before > 0;
    }
    return this;
  }

  /** The same, with as many attempts as it takes. */
  finish(proposer: string, ...acceptors: string[]): this {
    for (let tries = 0; tries < 5; tries++) this.deliverAll(proposer, ...acceptors).fire(proposer, 'again k');
    return this;
  }

  /** Fires a timer of a node, if it runs: `again` is that of the key. */
  fire(node: string, name: 'again k' | 'look' | 'deletion'): this {
    const message = this.#seat(node).timers.get(name);
    this.#seat(node).timers.delete(name);
    if (message !== undefined) this.#seat(node).tell(message, addressOf(node, 'proposer'));
    return this;
  }

  gauges(node: string): Readonly<Record<string, unknown>> {
    return this.#seat(node).gauges;
  }

  /** How many records it has persisted since its last checkpoint. */
  written(node: string): number {
    return this.#seat(node).records.length;
  }

  /** What an acceptor does when it is told this. */
  tell(node: string, message: object, from: string): this {
    this.#seat(node).tell(message as Message, addressOf(from, 'proposer'));
    return this;
  }

  #operate(node: string, work: Closures | NamedFunctions, operation?: Operation, deadline = 5000): Told {
    const call = new Call('k', work, this.now + deadline, { resolve: () => {}, reject: () => {} }, operation);
    const told: Told = {};
    this.#told.set(call, told);
    this.#seat(node).tell({ kind: 'operate', calls: [call] } as Message, addressOf(node, 'caller'));
    return told;
  }

  get #placement() {
    const roles = (node: string): string[] => [
      ...(this.acceptors.includes(node) ? ['acceptor'] : []),
      ...(this.proposers.includes(node) ? ['proposer'] : []),
    ];
    const nodes = [...new Set([...this.acceptors, ...this.proposers])];
    return { ...placementOf(topology(Object.fromEntries(nodes.map((node) => [node, roles(node)]))), this.rule), follows: true };
  }

  #seat(node: string): Seat {
    let seat = this.#seats.get(node);
    if (seat === undefined) this.#seats.set(node, (seat = new Seat()));
    return seat;
  }

  #context(node: string, role: string): ActorContext {
    const seat = this.#seat(node);
    return {
      self: addressOf(node, role),
      generation: 'first',
      random: { uint32: () => this.#drawn++ },
      logger: silentLogger,
      tracing: true,
      recovered: { ...(seat.checkpoint && { checkpoint: seat.checkpoint }), records: [...seat.records] },
      gauges: seat.gauges,
      now: () => this.now,
      wallClock: () => this.now,
      address: (other, at = node) => addressOf(at, other),
    };
  }

  #effects(node: string, role: string): Effects {
    const seat = this.#seat(node);
    const perform = (effect: Effect): void => {
      switch (effect.effect) {
        case 'send':
          if (effect.to.role !== 'client') return this.wire.push({ from: addressOf(node, role), to: effect.to, message: effect.message });
          return this.#settled(effect.message as Settled);
        case 'persist':
          seat.records.push(effect.record);
          return;
        case 'checkpoint':
          seat.checkpoint = [...effect.state];
          seat.records = [];
          // That of a proposer is small, and written at once.
          if (role === 'proposer') seat.tell(effect.then, addressOf(node, role));
          else this.wire.push({ from: addressOf(node, role), to: addressOf(node, role), message: effect.then });
          return;
        case 'startTimer':
          seat.timers.set(effect.name, effect.message);
          return;
        case 'stopTimer':
          seat.timers.delete(effect.name);
          return;
        case 'trace':
          this.traced.push(`${node} ${effect.event.event}`);
          return;
      }
    };
    return new Effects(perform);
  }

  #settled({ call, settlement }: Settled): void {
    (this.#told.get(call) as Told).settlement = settlement;
  }
}
