import { colocated, type NodeEvent, RefusedError, type Topology, UnknownOutcomeError } from '@synod/core';
import type { Address, Envelope, Message, TraceEvent } from '@synod/core/consensus';
import { type Invariant, multiPaxosInvariants, SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import type { Observable } from 'rxjs';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import type { LogProtocol } from '../../../packages/core/src/consensus/multi-paxos/log-protocol-interface.js';
import { type MultiPaxosOptions, withDefaults } from '../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import type { MemberChanges } from '../../../packages/core/src/replication/client-types-and-errors.js';
import type { ObserverDispatcher } from '../../../packages/core/src/simulation/observer-dispatcher.js';
import { Checker } from './checker.js';
import { Disk } from './disk.js';
import { textOf } from './list-machine.js';
import { addressIn, Incarnation, type NodeEnvironment, type RoleName } from './node-incarnation.js';
import { observersOf } from './observers-of.js';
import { ScriptedWire } from './scripted-wire.js';
import type { Link } from './wire.js';
import { expectDecodable } from './wire-check.js';

export interface ScriptedClusterOptions {
  readonly topology?: Topology;
  readonly options?: Partial<MultiPaxosOptions>;
  /** Default: Multi-Paxos. The checker does not observe other protocols. */
  readonly protocol?: LogProtocol;
  /** How far each node's wall clock is ahead, in ms. Default: 0. */
  readonly clocks?: Readonly<Record<string, number>>;
  /** Extra nodes that may join. Setting this enables membership changes, and replaces the checker with `invariants`. */
  readonly newcomers?: readonly string[];
  /** The invariants to check if `newcomers` is set. Default: all invariants of Multi-Paxos. */
  readonly invariants?: readonly Invariant[];
}

/** The wall-clock time at which a scripted cluster starts. */
export const START_TIME_MS = 1_800_000_000_000;

/**
 * Multi-Paxos under the control of a test. Every node runs the real roles on a real actor system, with a disk that survives crashes.
 * A message between nodes stays pending until the test delivers or drops it, and time advances only when the test advances it.
 * Messages within a node are delivered immediately. A checker observes every step.
 */
export class ScriptedCluster extends ScriptedWire {
  readonly scheduler = new VirtualScheduler();
  readonly events: (NodeEvent & { node: string })[] = [];
  readonly checker: Checker;
  /** The outcomes of client calls, in order of completion: a result or an error. */
  readonly outcomes: { readonly ticket: number; readonly outcome: unknown }[] = [];
  /** The trace events of all roles, in order. */
  readonly traced: (TraceEvent & { readonly node: string })[] = [];
  readonly #book: AddressBook;
  readonly #topology: Topology;
  #options: MultiPaxosOptions;
  readonly #protocol: LogProtocol | undefined;
  readonly #newcomers: readonly string[] | undefined;
  readonly #observers: ObserverDispatcher;
  readonly #disks = new Map<string, Disk>();
  readonly #incarnations = new Map<string, Incarnation>();
  /** Nodes that knew of a membership change when they crashed. They restart as joining nodes. */
  readonly #join = new Set<string>();
  readonly clocks: Record<string, number>;
  /** The commands on which each node's state machine throws. */
  readonly failingCommands: Record<string, readonly string[]> = {};
  /** The newest state machine version that each node supports from its next start. */
  readonly programVersions: Record<string, number> = {};
  #ticket = 0;
  readonly #timeEstimates = new Map<string, Envelope>();
  readonly #precedingEstimate = new WeakMap<Envelope, Envelope>();
  #started = 0;

  constructor({
    topology = colocated(['A', 'B', 'C']),
    options = {},
    protocol,
    clocks = {},
    newcomers,
    invariants,
  }: ScriptedClusterOptions = {}) {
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

  /** Lets all nodes enrol with each other. No leader is elected. */
  form(): this {
    return this.deliverAll();
  }

  /** Returns a cluster with an elected leader and an open session for each client, in which all nodes are up to date. */
  static withLeader(leader: string, clients: readonly string[] = [leader], setting: ScriptedClusterOptions = {}): ScriptedCluster {
    const cluster = new ScriptedCluster(setting).form().elect(leader).deliverAll();
    for (const client of clients) cluster.submit(client, `hello from ${client}`);
    return cluster.deliverAll().commit().deliverAll().sendLogTime(leader);
  }

  /** Sends the log time to all other candidates, as a later heartbeat of the leader would. */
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
    const environment = {
      addresses: this.#book,
      scheduler: this.scheduler,
      disk,
      wallClock: () => START_TIME_MS + this.scheduler.now() + (this.clocks[node] ?? 0),
      random: new SeededRandom(++this.#started),
      joins: this.#newcomers && (this.#newcomers.includes(node) || this.#join.has(node) || disk.generation !== `${node}#1`),
      transmit: (envelope: Envelope) => this.#transmit(envelope),
      program: this.programVersions[node] ?? 1,
      isBad: (command: string) => this.failingCommands[node]?.includes(command) === true,
      observers: this.#observers,
      notice: (notice: Parameters<NodeEnvironment['notice']>[0]) => this.events.push({ ...notice, node }),
      watch: (event: TraceEvent) => {
        if (this.#newcomers !== undefined) this.#observers.traced(node, event);
        else if (this.#protocol === undefined) this.checker.watch(node, event);
        this.traced.push({ ...event, node });
      },
    } satisfies NodeEnvironment;
    const incarnation = new Incarnation(node, this.#topology, this.#options, environment, this.#protocol);
    this.#incarnations.set(node, incarnation);
    incarnation.system.start();
    return this.#runPending();
  }

  /** Kills a node, which loses its unsynced writes and pending input. Messages that it has sent may still arrive. */
  crash(node: string): this {
    if (Number(this.gauges(node, 'proposer').membersVersion) > 0) this.#join.add(node);
    this.#incarnation(node).system.halt();
    this.#incarnations.delete(node);
    this.disk(node).crash();
    return this.lose(`*→${node}`);
  }

  /** Restarts a node and enrols it with every running acceptor. */
  restart(node: string): this {
    if (this.#incarnations.has(node)) this.crash(node);
    return this.start(node).deliverPending(`${node}→*`, 'enrol').deliverPending(`*→${node}`, 'enrolled');
  }

  /** Restarts a node with an empty disk. */
  wipe(node: string): this {
    this.crash(node);
    const disks = Number(this.disk(node).generation.split('#')[1]);
    this.#disks.set(node, new Disk(`${node}#${disks + 1}`));
    this.#observers.wiped(node);
    return this.start(node);
  }

  /** Restarts a node from an earlier copy of its disk. */
  restoreDisk(node: string, copy: Disk): this {
    if (this.#incarnations.has(node)) this.crash(node);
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

  /** Advances time. Timers fire, and the messages that they cause stay pending. */
  wait(ms: number): this {
    this.scheduler.runUntil(this.scheduler.now() + ms);
    return this.#check();
  }

  /** Advances time, delivering all messages among these nodes (default: all) and dropping the others. */
  runFor(ms: number, ...nodes: string[]): this {
    for (const end = this.scheduler.now() + ms; this.scheduler.now() < end;) {
      this.wait(Math.min(5, end - this.scheduler.now())).deliverAll(...nodes);
      this.lose('*→*');
    }
    return this;
  }

  // ── node actions ───────────────────────────────────────────────────────────────────────────────────────────────────

  /** Makes `node` campaign, and delivers the election's messages among it and `others` (default: all nodes). */
  elect(node: string, ...others: string[]): this {
    const nodes = others.length > 0 ? [node, ...others] : this.#topology.nodes;
    this.trigger(node, 'leader', { kind: 'electionTimer' });
    for (const kind of ['synod:nodeInfoRequest', 'synod:nodeInfoResponse', 'probe', 'probed', 'prepare', 'promise'])
      this.wire.take(`${nodes}→${nodes}`, [kind]).forEach((envelope) => {
        this.deliverNow(envelope);
      });
    return this;
  }

  /** Waits until the leader announces its commit index without a proposal to carry it. */
  commit(): this {
    return this.wait(2 * this.#options.commitDelay + 1);
  }

  /** Submits a command at `node`, and returns a ticket for `outcome`. */
  submit(node: string, command: string, deadline = 5000): number {
    return this.#call(this.#incarnation(node).client.submit$(command, { deadline }));
  }

  query(node: string, consistency: 'linearizable' | 'sequential' | 'local' = 'linearizable', deadline = 5000, atLeast = 0): number {
    return this.#call(this.#incarnation(node).client.query$(0, { deadline, consistency, atLeast }));
  }

  /** Returns the highest log position that the callers of `node` have observed. */
  position(node: string): number {
    return this.#incarnation(node).client.position;
  }

  /** Retries a call whose outcome is unknown, and returns a new ticket. */
  retry(ticket: number, deadline = 5000): number {
    const error = this.outcomeOf(ticket);
    if (!(error instanceof UnknownOutcomeError)) throw new Error(`ticket ${ticket} is not unknown`);
    return this.#call(error.retry$({ deadline }));
  }

  /** Requests a membership change at `node`. Returns a ticket, whose outcome is 'done' on success. */
  changeMembers(node: string, changes: MemberChanges, deadline = 60_000): number {
    const ticket = ++this.#ticket;
    const record = (outcome: unknown): void => {
      this.outcomes.push({ ticket, outcome });
    };
    this.#incarnation(node)
      .client.changeMembers$(changes, { deadline })
      .subscribe({ error: record, complete: () => record('done') });
    return this.#runPending() && ticket;
  }

  /** Requests an upgrade to the newest log format at `node`. */
  upgrade(node: string): Promise<number> {
    return this.#incarnation(node).client.upgrade({ deadline: 2000 });
  }

  /** Delivers a message from a role to itself, such as a timer. */
  trigger(node: string, role: RoleName, message: Message): this {
    return this.send(`${node}→${node}`, role, role, message);
  }

  /** Injects a message, as if it had been sent long ago. */
  send(link: Link, from: RoleName, to: RoleName, message: Message): this {
    const [sender, receiver] = link.split('→') as [string, string];
    return this.deliverNow({ from: this.address(sender, from), to: this.address(receiver, to), message });
  }

  // ── inspection ─────────────────────────────────────────────────────────────────────────────────────────────────────

  applied(node: string): readonly string[] {
    return this.#incarnation(node).machine.query(undefined) as readonly string[];
  }

  gauges(node: string, role: RoleName): Readonly<Record<string, unknown>> {
    return this.#incarnation(node).system.gauges(this.address(node, role));
  }

  leads(node: string): boolean {
    return this.gauges(node, 'leader').phase === 'active';
  }

  /** Returns the result of a call, or 'unknown' or 'refused'. Returns undefined while the call is pending. */
  outcome(ticket: number): unknown {
    const outcome = this.outcomeOf(ticket);
    if (outcome instanceof UnknownOutcomeError) return 'unknown';
    return outcome instanceof RefusedError ? 'refused' : outcome;
  }

  outcomeOf(ticket: number): unknown {
    return this.outcomes.find((call) => call.ticket === ticket)?.outcome;
  }

  failures(node: string): readonly Error[] {
    return this.#incarnation(node).failures;
  }

  /** Describes the entry that is chosen in a slot. */
  slot(slot: number): string | undefined {
    const entry = this.checker.chosen(slot);
    return entry && textOf(entry);
  }

  address(node: string, role: RoleName | 'client'): Address {
    return addressIn(this.#book, node, role);
  }

  #incarnation(node: string): Incarnation {
    const incarnation = this.#incarnations.get(node);
    if (incarnation === undefined) throw new Error(`${node} is down`);
    return incarnation;
  }

  #call(result$: Observable<unknown>): number {
    const ticket = ++this.#ticket;
    const record = (outcome: unknown): void => {
      this.outcomes.push({ ticket, outcome });
    };
    result$.subscribe({ next: record, error: record });
    this.#runPending();
    return ticket;
  }

  /** An acceptor sends its log time estimate in the same frame as its promise, so both are delivered or dropped together. */
  #transmit(envelope: Envelope): void {
    if (this.#protocol === undefined) expectDecodable(envelope);
    const link = `${envelope.from.node}→${envelope.to.node}`;
    if (envelope.message.kind === 'synod:logTimeEstimateReport') this.#timeEstimates.set(link, envelope);
    else {
      const estimate = this.#timeEstimates.get(link);
      if (envelope.message.kind === 'promise' && estimate !== undefined) this.#precedingEstimate.set(envelope, estimate);
      this.wire.push(envelope);
    }
  }

  protected deliverNow(envelope: Envelope): this {
    const system = this.#incarnations.get(envelope.to.node)?.system;
    const precedingEstimate = this.#precedingEstimate.get(envelope);
    if (precedingEstimate !== undefined) system?.deliver(precedingEstimate);
    system?.deliver(envelope);
    return this.#runPending();
  }

  #runPending(): this {
    return this.wait(0);
  }

  #check(): this {
    for (const { failures } of this.#incarnations.values()) if (failures[0] !== undefined) throw failures[0];
    return this;
  }
}
