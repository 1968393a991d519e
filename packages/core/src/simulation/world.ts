import type { Crash, Invariant } from '../consensus/invariants/observer.js';
import { StorageError, SynodError } from '../errors.js';
import { colocated, type Topology } from '../wiring/topology.js';
import type { Clients } from './clients.js';
import { between, type Delay } from './delay.js';
import { quickDisk, SimulatedDisk } from './disk.js';
import type { DiskLatency } from './disk-medium.js';
import { Host, type NodeFactory } from './host.js';
import { calm, type NetworkConditions, SimulatedNetwork } from './network.js';
import { Observers } from './observers.js';
import { detectPlatformTimers, type PlatformTimerError } from './platform-timers.js';
import { SeededRandom } from './seeded-random.js';
import { Trace } from './trace.js';
import { VirtualScheduler } from './virtual-scheduler.js';

/** ms between two samples of the nodes' status. */
const SAMPLE_EVERY = 500;

/** What a simulated world is made of. */
export interface WorldOptions {
  /** A non-negative integer below 2^53: all chance in this world comes from it. */
  readonly seed: number;
  /** The machines, in order. Each gets one node, made by `create`. */
  readonly nodes: readonly string[];
  readonly create: NodeFactory;
  /** The roles of the machines; by default all play all roles. Machines that it does not list are clients. */
  readonly cluster?: Topology;
  /** By default `calm`. */
  readonly network?: NetworkConditions;
  /** Whether nodes also reach all others at once, through a broker that hands on frames in one order. */
  readonly broker?: boolean;
  /** By default `quickDisk`. */
  readonly disk?: DiskLatency;
  readonly invariants?: readonly Invariant[];
  /** By how many of 1000 ticks clocks go wrong at most, whatever the faults; by default some go five times too fast or too slow. */
  readonly mostDrift?: number;
  /**
   * Whether the cluster can go on if these machines lose their disks for good; by default, if these are fewer than half of the acceptors.
   */
  readonly mayLose?: (lost: ReadonlySet<string>) => boolean;
  /** How long a failed node is down, ms; by default 20 to 1,000. */
  readonly restart?: Delay;
  /** Whether whoever runs the cluster starts a node again after this error, which is not of its disk. By default nobody does. */
  readonly mayFail?: (error: Error) => boolean;
  /** A history with more events is given up; by default there is no limit. */
  readonly mostEvents?: number;
}

const RESTART = between(20, 1000);

/** A history has violated an invariant. `code` is its name. */
export class InvariantViolation extends SynodError {
  override readonly name = 'InvariantViolation';
}

/** A history was given up before its end: nothing is known of it. */
export class HistoryTooLong extends SynodError {
  override readonly name = 'HistoryTooLong';

  constructor(events: number, at: number) {
    super('HISTORY_TOO_LONG', `given up after ${events} events, at ${at} ms; it may have gone on for ever`);
  }
}

/**
 * Machines, the network between them, and virtual time. Everything in it is decided by the seed: the same options give the same history
 * on every machine, with the same `trace.hash`.
 */
export class World {
  readonly scheduler = new VirtualScheduler();
  readonly random: SeededRandom;
  readonly trace: Trace;
  readonly network: SimulatedNetwork;
  readonly observers: Observers;
  readonly #hosts = new Map<string, Host>();
  /** The clients that send operations to the nodes. */
  readonly clients: Clients[] = [];
  readonly cluster: Topology;
  /** How often a node failed, or refused to start, because of a fault of its disk, by the code of its error. */
  readonly failures: Record<string, number> = {};
  readonly #wiped = new Set<string>();
  readonly #restarts: SeededRandom;
  #violation: InvariantViolation | undefined;
  #platformTimer: PlatformTimerError | undefined;
  #sampling = false;

  constructor(readonly options: WorldOptions) {
    const { seed, nodes } = options;
    this.random = new SeededRandom(seed);
    this.#restarts = this.random.split('restarts');
    this.cluster = options.cluster ?? colocated(nodes);
    this.trace = new Trace(this.scheduler);
    this.network = new SimulatedNetwork(this.scheduler, this.random.split('network'), this.trace, options.network ?? calm);
    this.network.hasBroker = options.broker ?? false;
    this.observers = new Observers(
      (options.invariants ?? []).map((one) =>
        one.watch(
          (violation) => this.report(one.name, violation),
          (id) => this.host(id).clocks,
        ),
      ),
    );
    for (const id of nodes) this.add(id);
  }

  get hosts(): ReadonlyMap<string, Host> {
    return this.#hosts;
  }

  /** Another machine, such as one that is to join the cluster. It has to be booted. */
  add(id: string): void {
    if (this.#hosts.has(id)) throw new Error(`there is a machine ${JSON.stringify(id)} already`);
    const random = this.random.split(`node ${id}`);
    const disk = new SimulatedDisk(id, random.split('disk'), this.trace, this.options.disk ?? quickDisk);
    const failed = (error: Error): void => this.#failed(id, error);
    const { create } = this.options;
    this.#hosts.set(id, new Host(id, disk, create, this.scheduler, this.network, random, this.observers, this.trace, failed));
  }

  /** ms since it began. */
  now(): number {
    return this.scheduler.now();
  }

  host(id: string): Host {
    const host = this.hosts.get(id);
    if (host === undefined) throw new Error(`no machine ${JSON.stringify(id)}; there are ${[...this.hosts.keys()].join(', ')}`);
    return host;
  }

  /** Machines whose disk was lost: they may not vote any more. */
  get wiped(): ReadonlySet<string> {
    return this.#wiped;
  }

  /** The nodes that run now, paused ones too. */
  get up(): readonly string[] {
    return [...this.hosts.values()].filter((host) => host.up).map(({ id }) => id);
  }

  /** Whether the cluster can go on if the disk of this machine is lost too. */
  mayWipe(id: string): boolean {
    const lost = new Set([...this.#wiped, id]);
    const acceptors = this.cluster.playing('acceptor');
    const { mayLose = (all) => acceptors.filter((node) => all.has(node)).length < acceptors.length / 2 } = this.options;
    return mayLose(lost);
  }

  /** The machines of the cluster itself. */
  get members(): readonly string[] {
    return this.cluster.nodes;
  }

  /** Boots all machines. */
  boot(): void {
    this.#runActors(() => {
      for (const host of this.hosts.values()) host.boot();
    });
    if (this.observers.samples && !this.#sampling) this.#sample();
  }

  /** The node of a machine dies; by default by a power cut, in which unsynced writes are lost. */
  crash(id: string, how: Crash = 'power cut'): void {
    this.host(id).crash(how);
  }

  restart(id: string): void {
    this.#runActors(() => this.host(id).boot());
  }

  /** Boots a machine after a while, as its supervisor would. */
  restartSoon(id: string): void {
    const { restart = RESTART } = this.options;
    this.scheduler.schedule(() => this.restart(id), restart(this.#restarts));
  }

  /** The disk of a machine is replaced by an empty one. Its node comes back without its data, and must not vote again. */
  wipe(id: string): void {
    const { disk } = this.host(id);
    this.crash(id);
    disk.wipe();
    this.#wiped.add(id);
    this.trace.record('wipe', id);
    this.observers.wiped(id);
  }

  pause(id: string, ms: number): void {
    this.host(id).pause(ms);
  }

  /** Ends the run that is going on: this history violates `invariant`. The first violation is the one that counts. */
  report(invariant: string, violation: string): void {
    this.#violation ??= new InvariantViolation(
      invariant,
      `${invariant} does not hold: ${violation} (seed ${this.options.seed}, at ${this.now()} ms)`,
    );
    this.scheduler.stop();
  }

  /**
   * Advances virtual time by `ms`. Throws `InvariantViolation` at the first violation, `PlatformTimerError` if an actor has started a platform
   * timer, and `HistoryTooLong` after `mostEvents`.
   */
  runFor(ms: number): void {
    const { mostEvents = Number.POSITIVE_INFINITY } = this.options;
    this.#runActors(() => this.scheduler.runUntil(this.now() + ms, mostEvents - this.scheduler.executed));
    this.#check();
    if (this.scheduler.executed >= mostEvents) throw new HistoryTooLong(mostEvents, this.now());
  }

  /**
   * Lets time pass until `reached` returns true, but at most `within` ms. It is called every `every` ms. False if it never returned true.
   */
  runUntil(reached: () => boolean, within: number, every = 10): boolean {
    const end = this.now() + within;
    while (!reached()) {
      if (this.now() >= end) return false;
      this.runFor(every);
    }
    return true;
  }

  /**
   * Ends all faults but those of disks: links are mended, the network is `calm` unless said, dead nodes boot. A pause ends in its own
   * time.
   */
  heal(conditions: NetworkConditions = calm): void {
    this.network.heal();
    this.network.conditions = conditions;
    this.boot();
  }

  /** Whether all of `nodes` run, and those that execute have executed equally much and hold the same state. All nodes unless said. */
  agrees(nodes: readonly string[] = this.options.nodes): boolean {
    const hosts = nodes.map((id) => this.host(id));
    if (!hosts.every(({ running }) => running)) return false;
    const [first, ...others] = hosts.filter(({ applied }) => applied !== undefined);
    // Without a log there is nothing to compare.
    if (first === undefined) return true;
    if (others.some(({ applied }) => applied !== first.applied)) return false;
    const digest = first.stateDigest();
    return others.every((other) => other.stateDigest() === digest);
  }

  /** Tells the invariants that the history has ended, and all nodes agree. Throws `InvariantViolation`. */
  conclude(): void {
    this.observers.converged();
    this.#check();
  }

  #sample(): void {
    this.#sampling = true;
    for (const { id, node } of this.hosts.values()) if (node !== undefined) this.observers.sampled(id, node.status());
    this.scheduler.schedule(() => this.#sample(), SAMPLE_EVERY);
  }

  /** A node that failed because of a disk fault has done the right thing, and is started again. */
  #failed(id: string, error: Error): void {
    if (this.options.mayFail?.(error)) return this.restartSoon(id);
    if (!(error instanceof StorageError) || !this.host(id).disk.atFault) {
      this.report('NoFailure', `node ${id} failed: ${error.stack ?? error.message}`);
      return;
    }
    this.failures[error.code] = (this.failures[error.code] ?? 0) + 1;
    this.restartSoon(id);
  }

  #runActors(work: () => void): void {
    detectPlatformTimers(work, (error) => {
      this.#platformTimer ??= error;
      this.scheduler.stop();
    });
  }

  #check(): void {
    if (this.#platformTimer !== undefined) throw this.#platformTimer;
    if (this.#violation !== undefined) throw this.#violation;
  }
}
