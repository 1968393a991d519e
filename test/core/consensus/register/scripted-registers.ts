import { majority, msgpack, type Quorums, silentLogger, topology } from '@synod/core';
import { type ActorContext, type Address, type Effect, Effects, type Message } from '@synod/core/consensus';
import { AddressBook } from '../../../../packages/core/src/actor/address.js';
import { lastEpochOf } from '../../../../packages/core/src/consensus/enrolment/data-epochs.js';
import type { RecordDataDirectory } from '../../../../packages/core/src/consensus/enrolment/messages.js';
import { admitted } from '../../../../packages/core/src/consensus/enrolment/voter-admission.js';
import { genesis } from '../../../../packages/core/src/consensus/membership/configuration-helpers.js';
import type { GroupMigrationResponse } from '../../../../packages/core/src/consensus/membership/dependent-groups.js';
import { Acceptor } from '../../../../packages/core/src/consensus/register/acceptor/acceptor.js';
import { type Closures, type NamedFunctions, RegisterCall } from '../../../../packages/core/src/consensus/register/client/register-call.js';
import type { AcceptorMessage, Settled, Settlement } from '../../../../packages/core/src/consensus/register/messages.js';
import { DELETE, versionedValue } from '../../../../packages/core/src/consensus/register/named-changes.js';
import type { Operation } from '../../../../packages/core/src/consensus/register/operation.js';
import { withDefaults } from '../../../../packages/core/src/consensus/register/options.js';
import { placementOf } from '../../../../packages/core/src/consensus/register/placement.js';
import { Proposer } from '../../../../packages/core/src/consensus/register/proposer/proposer.js';
import type { Membership } from '../../../../packages/core/src/replication/log/membership.js';
import { type Link, Wire } from '../wire.js';

const book = new AddressBook();
const addressOf = (node: string, role: string): Address => book.of(node, 'registers', role);

/** The outcome of a call, once it has settled. */
export interface CallResult {
  settlement?: Settlement;
}

/** A role with its persisted state and its timers, which fire only on request. */
class Actor {
  records: Uint8Array[] = [];
  checkpoint: Uint8Array[] | undefined;
  readonly timers = new Map<string, Message>();
  readonly gauges: Record<string, unknown> = {};
  role: object = {};

  send(message: Message, from: Address): void {
    (this.role as Record<string, (message: Message, from: Address) => void>)[message.kind]?.(message, from);
  }
}

/** Runs the schedules of `consensus/RULES.md` §3 on real proposers and acceptors. The test delivers each message and fires each timer. */
export class ScriptedRegisters {
  readonly wire = new Wire();
  now = 0;
  /** Trace events, each prefixed with its node. */
  readonly traced: string[] = [];
  /** Nodes that receive membership updates only when they are named explicitly. */
  readonly uninformed = new Set<string>();
  readonly #actors = new Map<string, Actor>();
  readonly #result = new Map<RegisterCall, CallResult>();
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
    const actor = this.#actor(node);
    const acceptor = admitted<AcceptorMessage>(
      new Acceptor(this.#context(node, 'acceptor'), this.#effects(node, 'acceptor'), this.#placement, withDefaults(this.options)),
    );
    acceptor.start?.();
    actor.role = acceptor;
    // An acceptor that joins later does not enrol until it is a member.
    if (!this.acceptors.includes(node)) return;
    const [asked] = this.wire.take(`${node}→*`, ['enrol']).map(({ message }) => message as RecordDataDirectory);
    this.wire.take(`${node}→*`);
    if (asked === undefined) throw new Error(`${node} did not ask to be enrolled`);
    const answer = { kind: 'enrolled', generation: 'first', recorded: lastEpochOf(asked.epochs), formed: true } as const;
    for (const other of this.acceptors) actor.send(answer, addressOf(other, 'acceptor'));
  }

  /** Starts or restarts a proposer, and completes its survey of the rounds that the acceptors have promised. */
  startProposer(node: string): void {
    const actor = this.#actor(node);
    actor.timers.clear();
    const options = withDefaults({ cachedKeys: 0, ...this.options });
    const context = this.#context(node, 'proposer');
    actor.role = new Proposer(context, this.#effects(node, 'proposer'), this.#placement, options, msgpack(), ({ change }) =>
      change === DELETE ? { change: () => undefined, query: versionedValue } : undefined,
    );
    (actor.role as Proposer).start();
    this.deliver(`${node}→*`, 'survey').deliver(`*→${node}`, 'surveyed');
  }

  /** Copies a proposer's persisted state, and returns a function that restarts the proposer on that copy. */
  copy(node: string): () => void {
    const actor = this.#actor(node);
    const records = [...actor.records];
    const { checkpoint } = actor;
    return () => {
      Object.assign(actor, { records, checkpoint });
      this.startProposer(node);
    };
  }

  /** Starts a membership change to these acceptors: starts the new ones, notifies all nodes, and completes enrolment. */
  change(...acceptors: string[]): this {
    const before = this.membership;
    const known = new Map(before.newest.members.map((member) => [member.node, member]));
    const proposers = before.newest.members.filter(({ roles }) => roles.includes('proposer'));
    const others = acceptors.map((node) => known.get(node) ?? { node, data: 'first', roles: ['acceptor'], at: '' });
    const { version, era } = before.newest;
    for (const node of acceptors) if (!this.#actors.has(node)) this.startAcceptor(node);
    return this.announceMembers({
      newest: { version: version + 1, era: era + 1, members: [...proposers, ...others] },
      before: before.newest,
      settled: before.settled,
    });
  }

  /** Announces that the last membership change is complete, so the previous acceptors are no longer needed. */
  settle(...nodes: string[]): this {
    const { newest, ...known } = this.membership;
    return this.announceMembers({ newest, ...known, settled: { era: newest.era, floor: 0 } }, ...nodes);
  }

  /** Announces a completed membership change that removes this proposer. */
  leave(proposer: string): this {
    const { newest } = this.membership;
    const [version, era] = [newest.version + 1, newest.era + 1];
    const members = newest.members.filter(({ node }) => node !== proposer);
    return this.announceMembers({ newest: { version, era, members }, before: newest, settled: { era, floor: 0 } });
  }

  get membership(): Membership {
    return this.#membership ?? genesis(this.#placement.began);
  }

  /** Sends a membership to the given nodes (default: all). */
  announceMembers(membership = this.membership, ...nodes: string[]): this {
    this.#membership = membership;
    for (const [node, actor] of this.#actors)
      if (nodes.length === 0 ? !this.uninformed.has(node) : nodes.includes(node))
        actor.send({ kind: 'members', membership } as Message, addressOf(node, 'log'));
    for (let times = 0; times < 3; times++) this.deliver('*→*', 'enrol').deliver('*→*', 'enrolled');
    return this;
  }

  /** Asks a proposer to migrate the keys, as the log's leader does. Returns what the migration is waiting for, if anything. */
  requestMigration(proposer: string): string | undefined {
    this.send(proposer, { kind: 'takeStates', membership: this.#membership }, proposer);
    const [answer] = this.wire.take(`${proposer}→${proposer}`, ['synod:groupMigrationResponse']);
    return (answer as { readonly message: Message } as { readonly message: GroupMigrationResponse }).message.waitsFor;
  }

  /** Submits a change to a proposer. */
  ask<State>(node: string, change: (state: State | undefined) => unknown, operation?: Operation, deadline = 5000): CallResult {
    return this.#operate(node, { change: change as Closures['change'], query: versionedValue }, operation, deadline);
  }

  read(node: string): CallResult {
    return this.ask(node, (state) => state);
  }

  /** Writes a tombstone, without collecting it. */
  delete(node: string): CallResult {
    return this.ask(node, () => undefined);
  }

  /** Writes a tombstone, and starts its collection. */
  remove(node: string): CallResult {
    return this.#operate(node, { change: DELETE, query: '', argument: new Uint8Array() });
  }

  /** Delivers the pending messages of these kinds on a link. */
  deliver(link: Link, ...kinds: string[]): this {
    for (const { from, to, message } of this.wire.take(link, kinds)) this.#actor(to.node).send(message, from);
    return this;
  }

  lose(link: Link, ...kinds: string[]): this {
    this.wire.take(link, kinds);
    return this;
  }

  /** Delivers messages between a proposer and these acceptors until none is in flight. */
  deliverAll(proposer: string, ...acceptors: string[]): this {
    const some = acceptors.length > 0 ? acceptors.join(',') : '*';
    for (let more = true; more;) {
      const before = this.wire.lines(`${proposer}→${some}`).length + this.wire.lines(`${some as '*'}→${proposer}`).length;
      this.deliver(`${proposer}→${some}`).deliver(`${some as '*'}→${proposer}`);
      more = before > 0;
    }
    return this;
  }

  /** Like `deliverAll`, but lets the proposer retry up to five times. */
  finish(proposer: string, ...acceptors: string[]): this {
    for (let tries = 0; tries < 5; tries++) this.deliverAll(proposer, ...acceptors).fire(proposer, 'again k');
    return this;
  }

  /** Fires a node's timer if it is running. `again k` is the retry timer of the key. */
  fire(node: string, name: 'again k' | 'look' | 'deletion'): this {
    const message = this.#actor(node).timers.get(name);
    this.#actor(node).timers.delete(name);
    if (message !== undefined) this.#actor(node).send(message, addressOf(node, 'proposer'));
    return this;
  }

  gauges(node: string): Readonly<Record<string, unknown>> {
    return this.#actor(node).gauges;
  }

  /** Returns the number of records that a node has persisted since its last checkpoint. */
  written(node: string): number {
    return this.#actor(node).records.length;
  }

  /** Delivers a message to a node as if a proposer had sent it. */
  send(node: string, message: object, from: string): this {
    this.#actor(node).send(message as Message, addressOf(from, 'proposer'));
    return this;
  }

  #operate(node: string, work: Closures | NamedFunctions, operation?: Operation, deadline = 5000): CallResult {
    const call = new RegisterCall('k', work, this.now + deadline, { resolve: () => {}, reject: () => {} }, operation);
    const result: CallResult = {};
    this.#result.set(call, result);
    this.#actor(node).send({ kind: 'operate', calls: [call] } as Message, addressOf(node, 'caller'));
    return result;
  }

  get #placement() {
    const roles = (node: string): string[] => [
      ...(this.acceptors.includes(node) ? ['acceptor'] : []),
      ...(this.proposers.includes(node) ? ['proposer'] : []),
    ];
    const nodes = [...new Set([...this.acceptors, ...this.proposers])];
    return { ...placementOf(topology(Object.fromEntries(nodes.map((node) => [node, roles(node)]))), this.rule), follows: true };
  }

  #actor(node: string): Actor {
    let actor = this.#actors.get(node);
    if (actor === undefined) this.#actors.set(node, (actor = new Actor()));
    return actor;
  }

  #context(node: string, role: string): ActorContext {
    const actor = this.#actor(node);
    return {
      self: addressOf(node, role),
      generation: 'first',
      random: { uint32: () => this.#drawn++ },
      logger: silentLogger,
      tracing: true,
      recovered: { ...(actor.checkpoint && { checkpoint: actor.checkpoint }), records: [...actor.records] },
      gauges: actor.gauges,
      now: () => this.now,
      wallClock: () => this.now,
      address: (other, at = node) => addressOf(at, other),
    };
  }

  #effects(node: string, role: string): Effects {
    const actor = this.#actor(node);
    const perform = (effect: Effect): void => {
      switch (effect.effect) {
        case 'send':
          if (effect.to.role !== 'client') return this.wire.push({ from: addressOf(node, role), to: effect.to, message: effect.message });
          return this.#settled(effect.message as Settled);
        case 'persist':
          actor.records.push(effect.record);
          return;
        case 'checkpoint':
          actor.checkpoint = [...effect.state];
          actor.records = [];
          // A proposer's checkpoint is small, so it completes immediately.
          if (role === 'proposer') actor.send(effect.then, addressOf(node, role));
          else this.wire.push({ from: addressOf(node, role), to: addressOf(node, role), message: effect.then });
          return;
        case 'startTimer':
          actor.timers.set(effect.name, effect.message);
          return;
        case 'stopTimer':
          actor.timers.delete(effect.name);
          return;
        case 'trace':
          this.traced.push(`${node} ${effect.event.event}`);
          return;
      }
    };
    return new Effects(perform);
  }

  #settled({ call, settlement }: Settled): void {
    (this.#result.get(call) as CallResult).settlement = settlement;
  }
}
