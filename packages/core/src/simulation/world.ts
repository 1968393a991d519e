import type { Crash, Invariant } from '../consensus/simulation-observer-types.js';
import { StorageError, SynodError } from '../errors.js';
import { colocated, type Topology } from '../wiring/topology.js';
import type { Clients } from './clients.js';
import { between, type Delay } from './delay-distributions.js';
import type { DiskLatency } from './disk-operation-types.js';
import { Host, type NodeFactory } from './host.js';
import type { NetworkConditions } from './network-link-types.js';
import { ObserverDispatcher } from './observer-dispatcher.js';
import { detectPlatformTimers, type PlatformTimerError } from './real-timer-detector.js';
import { SeededRandom } from './seeded-random.js';
import { quickDisk, SimulatedDisk } from './simulated-disk.js';
import { calm, SimulatedNetwork } from './simulated-network.js';
import { Trace } from './trace.js';
import { VirtualScheduler } from './virtual-scheduler.js';

/** Interval in ms between samples of the nodes' status. */
const SAMPLE_INTERVAL_MS = 500;

/** Options of a simulated world. */
export interface WorldOptions {
  /** The seed of all randomness in this world, a non-negative integer below 2^53. */
  readonly seed: number;
  /** The machines, in order. Each runs one node, built by `create`. */
  readonly nodes: readonly string[];
  readonly create: NodeFactory;
  /** The roles of the machines. By default, every machine has every role. Machines that are not listed are clients. */
  readonly cluster?: Topology;
  /** The network conditions. Default: `calm`. */
  readonly network?: NetworkConditions;
  /** True if nodes can also broadcast, through a broker that forwards frames in one total order. */
  readonly broker?: boolean;
  /** The disk latencies. Default: `quickDisk`. */
  readonly disk?: DiskLatency;
  readonly invariants?: readonly Invariant[];
  /** Max clock drift in ticks per 1000, under any fault. By default, some clocks run five times too fast or too slow. */
  readonly maxDrift?: number;
  /**
   * Returns true if the cluster can continue after these machines permanently lose their disks. By default it can if they are fewer than
   * half of the acceptors.
   */
  readonly mayLose?: (lost: ReadonlySet<string>) => boolean;
  /** Downtime of a failed node in ms. Default: 20 to 1,000. */
  readonly restart?: Delay;
  /** Returns true if the operator restarts a node after this error, which is not a disk fault. By default the node is not restarted. */
  readonly mayFail?: (error: Error) => boolean;
  /** Max number of events before a history is abandoned. Default: unlimited. */
  readonly mostEvents?: number;
}

const RESTART_DELAY_MS = between(20, 1000);

const { setImmediate: nextMacrotask = setTimeout } = globalThis as { setImmediate?: (callback: () => void) => unknown };

/** A history violated an invariant. `code` is the invariant's name. */
export class InvariantViolation extends SynodError {
  override readonly name = 'InvariantViolation';
}

/** A history was abandoned because it exceeded the event limit, so it has no verdict. */
export class HistoryTooLong extends SynodError {
  override readonly name = 'HistoryTooLong';

  constructor(events: number, at: number) {
    super('HISTORY_TOO_LONG', `aborted after ${events} events, at ${at} ms; the simulation may never terminate`);
  }
}

/**
 * The simulated world: machines, the network between them, and virtual time. It is fully determined by the seed: the same options give the
 * same history, with the same `trace.hash`, on every machine.
 */
export class World {
  readonly scheduler = new VirtualScheduler();
  readonly random: SeededRandom;
  readonly trace: Trace;
  readonly network: SimulatedNetwork;
  readonly observers: ObserverDispatcher;
  readonly #hosts = new Map<string, Host>();
  /** The clients that send operations to the nodes. */
  readonly clients: Clients[] = [];
  readonly cluster: Topology;
  /** The number of times that a node failed or refused to start because of a disk fault, by error code. */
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
    this.observers = new ObserverDispatcher(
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

  /** Adds a machine, such as one that is to join the cluster. The caller must boot it. */
  add(id: string): void {
    if (this.#hosts.has(id)) throw new Error(`machine ${JSON.stringify(id)} already exists`);
    const random = this.random.split(`node ${id}`);
    const disk = new SimulatedDisk(id, random.split('disk'), this.trace, this.options.disk ?? quickDisk);
    const failed = (error: Error): void => this.#onNodeFailure(id, error);
    const { create } = this.options;
    this.#hosts.set(id, new Host(id, disk, create, this.scheduler, this.network, random, this.observers, this.trace, failed));
  }

  /** Returns the time in ms since the world started. */
  now(): number {
    return this.scheduler.now();
  }

  host(id: string): Host {
    const host = this.hosts.get(id);
    if (host === undefined) throw new Error(`no machine ${JSON.stringify(id)}; there are ${[...this.hosts.keys()].join(', ')}`);
    return host;
  }

  /** The machines that lost their disks, and so may not vote again. */
  get wiped(): ReadonlySet<string> {
    return this.#wiped;
  }

  /** The nodes that are up, including paused ones. */
  get up(): readonly string[] {
    return [...this.hosts.values()].filter((host) => host.up).map(({ id }) => id);
  }

  /** Returns true if the cluster can continue after this machine also loses its disk. */
  mayWipe(id: string): boolean {
    const lost = new Set([...this.#wiped, id]);
    const acceptors = this.cluster.playing('acceptor');
    const { mayLose = (all) => acceptors.filter((node) => all.has(node)).length < acceptors.length / 2 } = this.options;
    return mayLose(lost);
  }

  /** The names of the machines that the cluster's topology lists as members, which excludes client-only machines. */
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

  /** Crashes a machine's node. The default is a power cut, which loses unsynced writes. */
  crash(id: string, how: Crash = 'power cut'): void {
    this.host(id).crash(how);
  }

  restart(id: string): void {
    this.#runActors(() => this.host(id).boot());
  }

  /** Boots a machine after a random delay, as its supervisor would. */
  restartSoon(id: string): void {
    const { restart = RESTART_DELAY_MS } = this.options;
    this.scheduler.schedule(() => this.restart(id), restart(this.#restarts));
  }

  /** Replaces a machine's disk with an empty one. Its node restarts without its data, and must not vote again. */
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

  /** Reports a violation of `invariant`, and stops the current run. Only the first violation is kept. */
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
   * Like `runFor`, but lets all pending promise callbacks run after each event. Code that awaits promises is then deterministic too, unless
   * they wait for real time or I/O.
   */
  async runForAsync(ms: number): Promise<void> {
    const { mostEvents = Number.POSITIVE_INFINITY } = this.options;
    const end = this.now() + ms;
    for (let ran = 1; ran > 0;) {
      await new Promise<void>((resolve) => nextMacrotask(resolve));
      this.#runActors(() => (ran = this.scheduler.runUntil(end, 1)));
      this.#check();
      if (this.scheduler.executed >= mostEvents) throw new HistoryTooLong(mostEvents, this.now());
    }
  }

  /** Advances time until `reached` returns true, but by at most `timeoutMs`, polling every `intervalMs`. Returns false on timeout. */
  runUntil(reached: () => boolean, timeoutMs: number, intervalMs = 10): boolean {
    const end = this.now() + timeoutMs;
    while (!reached()) {
      if (this.now() >= end) return false;
      this.runFor(intervalMs);
    }
    return true;
  }

  /**
   * Ends all faults except disk faults: restores the links, sets the network to `conditions` (default: `calm`), and boots crashed nodes. A
   * pause still runs to its end.
   */
  heal(conditions: NetworkConditions = calm): void {
    this.network.heal();
    this.network.conditions = conditions;
    this.boot();
  }

  /**
   * Returns true if all of `nodes` (default: all) are running, and the ones that execute the log have executed the same slots and hold the
   * same state.
   */
  agrees(nodes: readonly string[] = this.options.nodes): boolean {
    const hosts = nodes.map((id) => this.host(id));
    if (!hosts.every(({ running }) => running)) return false;
    const replicas: Host[] = [];
    let position: number | undefined;
    for (const host of hosts) {
      const { applied } = host;
      if (applied === undefined) continue;
      position ??= applied;
      if (applied !== position) return false;
      replicas.push(host);
    }
    const [first, ...others] = replicas;
    // Without a log there is nothing to compare.
    if (first === undefined) return true;
    const digest = first.stateDigest();
    return others.every((other) => other.stateDigest() === digest);
  }

  /** Notifies the invariants that the history has ended and all nodes agree. Throws `InvariantViolation`. */
  conclude(): void {
    const withoutReplica = [...this.hosts.values()].filter(({ running, applied }) => running && applied === undefined);
    this.observers.converged(withoutReplica.map(({ id }) => id));
    this.#check();
  }

  #sample(): void {
    this.#sampling = true;
    for (const { id, node } of this.hosts.values()) if (node !== undefined) this.observers.sampled(id, node.status());
    this.scheduler.schedule(() => this.#sample(), SAMPLE_INTERVAL_MS);
  }

  /** Handles a node failure. Stopping on a disk fault is correct behaviour, so such a node is restarted. */
  #onNodeFailure(id: string, error: Error): void {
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
