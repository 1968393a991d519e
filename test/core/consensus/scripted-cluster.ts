import { colocated, type NodeEvent, RefusedError, type Topology, UnknownOutcomeError } from '@synod/core';
import { type Address, AddressBook, type Envelope, type Message, type TraceEvent } from '@synod/core/consensus';
import { type Invariant, multiPaxosInvariants, SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import type { Observable } from 'rxjs';
import type { LogProtocol } from '../../../packages/core/src/consensus/multi-paxos/log-protocol-interface.js';
import { type MultiPaxosOptions, withDefaults } from '../../../packages/core/src/consensus/multi-paxos/options.js';
import type { MemberChanges } from '../../../packages/core/src/replication/client-types-and-errors.js';
import type { Observers } from '../../../packages/core/src/simulation/observer-dispatcher.js';
import { Checker } from './checker.js';
import { Disk } from './disk.js';
import { textOf } from './list-machine.js';
import { addressIn, Life, type RoleName, type World } from './node-incarnation.js';
import { observersOf } from './observers-of.js';
import { ScriptedWire } from './scripted-wire.js';
import type { Link } from './wire.js';
import { expectTaken } from './wire-check.js';

export interface Setting {
  readonly topology?: Topology;
  readonly options?: Partial<MultiPaxosOptions>;
  /** Multi-Paxos unless said; of another, no checker watches the votes. */
  readonly protocol?: LogProtocol;
  /** How far the clocks of nodes are ahead, ms; those of the others are right. */
  readonly clocks?: Readonly<Record<string, number>>;
  /** Nodes besides, that are there to become members: then members can change, and all invariants of that watch instead of the checker. */
  readonly newcomers?: readonly string[];
  /** Those of the protocol, with newcomers; of Multi-Paxos unless said. */
  readonly invariants?: readonly Invariant[];
}

/** The time of day when a transcript begins, ms since the epoch. */
export const NOON = 1_800_000_000_000;

/**
 * Multi-Paxos under a script. Every node runs the real roles on a real actor system and a disk that survives it; what one node
 * says to another lies on the wire until the script delivers, loses or goes on holding it, and time moves only when the script
 * says so. Within a node everything happens at once. A checker watches all of it.
 */
export class ScriptedCluster extends ScriptedWire {
  readonly scheduler = new VirtualScheduler();
  readonly events: (NodeEvent & { node: string })[] = [];
  readonly checker: Checker;
  /** What clients were told, in order: the ticket, and the result, the answer, or the code of the error. */
  readonly told: { readonly ticket: number; readonly outcome: unknown }[] = [];
  /** What roles traced, in order. */
  readonly traced: (TraceEvent & { readonly node: string })[] = [];
  readonly #book: AddressBook;
  readonly #topology: Topology;
  #options: MultiPaxosOptions;
  readonly #protocol: LogProtocol | undefined;
  readonly #newcomers: readonly string[] | undefined;
  readonly #observers: Observers;
  readonly #disks = new Map<string, Disk>();
  readonly #lives = new Map<string, Life>();
  /** Nodes whose data say that members have changed: then they join a cluster that stands, whoever they are. */
  readonly #join = new Set<string>();
  readonly clocks: Record<string, number>;
  /** By node, the commands at which its program throws. */
  readonly bad: Record<string, readonly string[]> = {};
  /** By node, the newest version of the state machine that the program of its next life knows. */
  readonly programs: Record<string, number> = {};
  #ticket = 0;
  readonly #reckoned = new Map<string, Envelope>();
  readonly #before = new WeakMap<Envelope, Envelope>();
  #started = 0;

  constructor({ topology = colocated(['A', 'B', 'C']), options = {}, protocol, clocks = {}, newcomers, invariants }: Setting = {}) {
    super();
    this.clocks = { ...clocks };
    this.#protocol = protocol;
    this.#topology = topology;
    this.#newcomers = newcomers;
    this.#observers = observersOf(
      newcomers === undefined ? [] : (invariants ?? multiPaxosInvariants({ topology, settings: options, changing: true })),
    );
    this.#book = new AddressBook([...topology.nodes, ...(newcomers ?? [])]);
    this.#options = withDefaults(options);
    this.checker = new Checker(Math.floor(topology.playing('acceptor').length / 2) + 1);
    for (const node of [...topology.nodes, ...(newcomers ?? [])]) this.start(node);
  }

  /** All nodes know each other; nobody leads. */
  form(): this {
    return this.deliverAll();
  }

  /** A cluster that `leader` leads, with a session open for each of `clients`, and everything known everywhere. */
  static withLeader(leader: string, clients: readonly string[] = [leader], setting: Setting = {}): ScriptedCluster {
    const transcript = new ScriptedCluster(setting).form().elect(leader).deliverAll();
    for (const client of clients) transcript.submit(client, `hello from ${client}`);
    return transcript.deliverAll().commit().deliverAll().sendLogTime(leader);
  }

  /** All that may lead hear the log time, as from a later heartbeat of the leader. */
  sendLogTime(leader: string): this {
    const time = Number(this.gauges(leader, 'learner').logTime);
    for (const node of this.#topology.playing('leader'))
      if (node !== leader) this.send(`${leader}→${node}`, 'leader', 'leader', { kind: 'logTime', time } as Message);
    return this;
  }

  // ── nodes ──────────────────────────────────────────────────────────────────────────────────────────────────────────

  start(node: string): this {
    let disk = this.#disks.get(node);
    if (disk === undefined) this.#disks.set(node, (disk = new Disk(`${node}#1`)));
    const world = {
      addresses: this.#book,
      scheduler: this.scheduler,
      disk,
      wallClock: () => NOON + this.scheduler.now() + (this.clocks[node] ?? 0),
      random: new SeededRandom(++this.#started),
      joins: this.#newcomers && (this.#newcomers.includes(node) || this.#join.has(node) || disk.generation !== `${node}#1`),
      say: (envelope: Envelope) => this.#say(envelope),
      program: this.programs[node] ?? 1,
      isBad: (command: string) => this.bad[node]?.includes(command) === true,
      observers: this.#observers,
      notice: (notice: Parameters<World['notice']>[0]) => this.events.push({ ...notice, node }),
      watch: (event: TraceEvent) => {
        if (this.#newcomers !== undefined) this.#observers.traced(node, event);
        else if (this.#protocol === undefined) this.checker.watch(node, event);
        this.traced.push({ ...event, node });
      },
    } satisfies World;
    const life = new Life(node, this.#topology, this.#options, world, this.#protocol);
    this.#lives.set(node, life);
    life.system.start();
    return this.#turns();
  }

  /** The process is gone: what was not durable, and what it had not yet received, with it. What it sent may still arrive. */
  crash(node: string): this {
    if (Number(this.gauges(node, 'proposer').membersVersion) > 0) this.#join.add(node);
    this.#life(node).system.halt();
    this.#lives.delete(node);
    this.disk(node).crash();
    return this.lose(`*→${node}`);
  }

  /** It lives again, and every acceptor that is up has this life on record. */
  restart(node: string): this {
    if (this.#lives.has(node)) this.crash(node);
    return this.start(node).deliverPending(`${node}→*`, 'enrol').deliverPending(`*→${node}`, 'enrolled');
  }

  /** The node comes back under its name with an empty disk. */
  wipe(node: string): this {
    this.crash(node);
    const disks = Number(this.disk(node).generation.split('#')[1]);
    this.#disks.set(node, new Disk(`${node}#${disks + 1}`));
    this.#observers.wiped(node);
    return this.start(node);
  }

  /** The node dies, if it lives, and begins a life on a copy of its disk that was made before. */
  putBack(node: string, copy: Disk): this {
    if (this.#lives.has(node)) this.crash(node);
    this.#disks.set(node, copy.copy());
    return this.start(node);
  }

  /** Nodes that start from now on have these options. */
  configure(options: Partial<MultiPaxosOptions>): this {
    this.#options = withDefaults(options);
    return this;
  }

  disk(node: string): Disk {
    return this.#disks.get(node) as Disk;
  }

  // ── time ───────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Time goes by: timers fire, and what they say stays on the wire. */
  wait(ms: number): this {
    this.scheduler.runUntil(this.scheduler.now() + ms);
    return this.#check();
  }

  /** Time goes by while everything among these nodes is delivered at once; what goes elsewhere is lost. */
  runFor(ms: number, ...nodes: string[]): this {
    for (const end = this.scheduler.now() + ms; this.scheduler.now() < end; ) {
      this.wait(Math.min(5, end - this.scheduler.now())).deliverAll(...nodes);
      this.lose('*→*');
    }
    return this;
  }

  // ── what nodes do ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** `node` stands for election, and talks with these nodes (all, unless named) until it leads or nothing is left to say. */
  elect(node: string, ...others: string[]): this {
    const nodes = others.length > 0 ? [node, ...others] : this.#topology.nodes;
    this.tell(node, 'leader', { kind: 'electionTimer' });
    for (const kind of ['askNode', 'tellNode', 'probe', 'probed', 'prepare', 'promise'])
      this.wire.take(`${nodes}→${nodes}`, [kind]).forEach((envelope) => {
        this.hand(envelope);
      });
    return this;
  }

  /** Long enough for a leader to tell the commit index where no proposal carries it. */
  commit(): this {
    return this.wait(2 * this.#options.commitDelay + 1);
  }

  /** A client of `node` wants `command`; returns its ticket. */
  submit(node: string, command: string, deadline = 5000): number {
    return this.#call(this.#life(node).client.submit$(command, { deadline }));
  }

  query(node: string, consistency: 'linearizable' | 'sequential' | 'local' = 'linearizable', deadline = 5000, atLeast = 0): number {
    return this.#call(this.#life(node).client.query$(0, { deadline, consistency, atLeast }));
  }

  /** What the callers of `node` have seen of the log. */
  position(node: string): number {
    return this.#life(node).client.position;
  }

  /** The caller that was told "unknown" asks again; returns its new ticket. */
  retry(ticket: number, deadline = 5000): number {
    const error = this.outcomeOf(ticket);
    if (!(error instanceof UnknownOutcomeError)) throw new Error(`ticket ${ticket} is not unknown`);
    return this.#call(error.retry$({ deadline }));
  }

  /** An operator wants other members, and asks at `node`; returns a ticket, whose outcome is 'done' at last. */
  changeMembers(node: string, changes: MemberChanges, deadline = 60_000): number {
    const ticket = ++this.#ticket;
    const tell = (outcome: unknown): void => {
      this.told.push({ ticket, outcome });
    };
    this.#life(node)
      .client.changeMembers$(changes, { deadline })
      .subscribe({ error: tell, complete: () => tell('done') });
    return this.#turns() && ticket;
  }

  /** An operator wants the newest format, and asks at `node`. */
  upgrade(node: string): Promise<number> {
    return this.#life(node).client.upgrade({ deadline: 2000 });
  }

  /** A message of an actor to itself. */
  tell(node: string, role: RoleName, message: Message): this {
    return this.send(`${node}→${node}`, role, role, message);
  }

  /** A message that nobody sent, or that was sent long ago. */
  send(link: Link, from: RoleName, to: RoleName, message: Message): this {
    const [sender, receiver] = link.split('→') as [string, string];
    return this.hand({ from: this.address(sender, from), to: this.address(receiver, to), message });
  }

  // ── what is known ──────────────────────────────────────────────────────────────────────────────────────────────────

  applied(node: string): readonly string[] {
    return this.#life(node).machine.query(undefined) as readonly string[];
  }

  gauges(node: string, role: RoleName): Readonly<Record<string, unknown>> {
    return this.#life(node).system.gauges(this.address(node, role));
  }

  leads(node: string): boolean {
    return this.gauges(node, 'leader').phase === 'active';
  }

  /** What the client was told of its ticket: the result or answer, or `unknown`, `refused`; undefined before. */
  outcome(ticket: number): unknown {
    const outcome = this.outcomeOf(ticket);
    if (outcome instanceof UnknownOutcomeError) return 'unknown';
    return outcome instanceof RefusedError ? 'refused' : outcome;
  }

  outcomeOf(ticket: number): unknown {
    return this.told.find((told) => told.ticket === ticket)?.outcome;
  }

  failures(node: string): readonly Error[] {
    return this.#life(node).failures;
  }

  /** What was chosen in a slot, for people. */
  slot(slot: number): string | undefined {
    const entry = this.checker.chosen(slot);
    return entry && textOf(entry);
  }

  address(node: string, role: RoleName | 'client'): Address {
    return addressIn(this.#book, node, role);
  }

  #life(node: string): Life {
    const life = this.#lives.get(node);
    if (life === undefined) throw new Error(`${node} is down`);
    return life;
  }

  #call(result$: Observable<unknown>): number {
    const ticket = ++this.#ticket;
    const tell = (outcome: unknown): void => {
      this.told.push({ ticket, outcome });
    };
    result$.subscribe({ next: tell, error: tell });
    this.#turns();
    return ticket;
  }

  /** An acceptor says what it reckons the log time to be in the frame of its promise: they arrive together, or not at all. */
  #say(envelope: Envelope): void {
    if (this.#protocol === undefined) expectTaken(envelope);
    const link = `${envelope.from.node}→${envelope.to.node}`;
    if (envelope.message.kind === 'timeReckoned') this.#reckoned.set(link, envelope);
    else {
      const reckoned = this.#reckoned.get(link);
      if (envelope.message.kind === 'promise' && reckoned !== undefined) this.#before.set(envelope, reckoned);
      this.wire.push(envelope);
    }
  }

  protected hand(envelope: Envelope): this {
    const system = this.#lives.get(envelope.to.node)?.system;
    const before = this.#before.get(envelope);
    if (before !== undefined) system?.deliver(before);
    system?.deliver(envelope);
    return this.#turns();
  }

  #turns(): this {
    return this.wait(0);
  }

  #check(): this {
    for (const { failures } of this.#lives.values()) if (failures[0] !== undefined) throw failures[0];
    return this;
  }
}
