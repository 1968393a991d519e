import { setImmediate as nextEventLoopTurn } from 'node:timers/promises';
import {
  colocated,
  createNode,
  type JoinOptions,
  LOGGER,
  MEMORY,
  MemoryNetwork,
  MemoryStorage,
  type Node,
  type NodeOptions,
  type Part,
  RANDOM,
  type RunningNode,
  SCHEDULER,
  silentLogger,
  startNode,
  type Topology,
  WALL_CLOCK,
} from '@synod/core';
import { SimulatedNetwork } from '@synod/core/internal/simulation';
import {
  type ChildScheduler,
  calm,
  type DiskLatency,
  type NetworkConditions,
  SeededRandom,
  SimulatedDisk,
  VirtualScheduler,
} from '@synod/core/simulation';
import { STORAGE } from '@synod/core/storage';
import { TRANSPORT } from '@synod/core/transport';
import { logStorage } from '@synod/storage-file/log';
import type { Observable } from 'rxjs';
import { onTestFinished } from 'vitest';
import { Trace } from '../../packages/core/src/simulation/trace.js';
import { MemoryTransport } from '../../packages/core/src/transport/memory-transport.js';
import { follow } from './follow.js';
import { part } from './part.js';

/** The reading of the wall clocks at virtual time 0. */
export const EPOCH_MS = Date.parse('2026-01-01');
const FIRST_ELECTION_MS = 2000;
/** Max virtual time that a test waits for a condition or a call. */
const TIMEOUT_MS = 600_000;

export interface VirtualClusterOptions {
  /** The initial members. Default: a, b and c, each with every role. */
  readonly topology?: Topology;
  /** The groups and other parts of each node. A transport, storage, logger, clock or scheduler among them replaces the cluster's own. */
  readonly parts?: readonly Part[] | ((id: string) => readonly Part[]);
  /** Default: 1. A cluster that continues on the data of another needs another seed, or its nodes repeat their session ids. */
  readonly seed?: number;
  /** Sends frames through the simulator's network. The default is the memory transport, which has no delay and supports `join`. */
  readonly network?: NetworkConditions;
  /** Lets nodes broadcast on the simulator's network. The memory transport always can. */
  readonly broker?: boolean;
  /** Stores data on simulated disks, where a crash loses unsynced writes. The default is a `MemoryStorage` for each node. */
  readonly disk?: DiskLatency;
  /** Allows nodes to fail. By default, advancing time throws the error of a failed node. */
  readonly mayFail?: boolean;
}

/** Node options that replace the defaults. A node outside the topology is a client, unless it has `joins` or `join`. */
export interface StartOptions extends Partial<NodeOptions & JoinOptions> {
  /** Replaces the cluster's `parts` for this node, also after restarts. */
  readonly parts?: readonly Part[];
  /** Gives the node no storage, so that it is a client although it has `join`. */
  readonly isClient?: boolean;
  /** Runs the node on another release. */
  readonly createNode?: typeof createNode;
}

/**
 * Whole nodes in one process, in deterministic virtual time. Time advances only in `run`, `runUntil`, `outcome` and `settle`, or after
 * `autoAdvance`. To search random fault schedules under invariants, use the simulator's `World` instead.
 *
 *     const cluster = new VirtualCluster({ parts: [counters] }).startAll();
 *     cluster.crash(cluster.leader());
 *     expect(await cluster.settle(cluster.node(cluster.running[0]).of(counters).submit({ add: 1 }))).toBe(1);
 */
export class VirtualCluster {
  readonly topology: Topology;
  readonly scheduler = new VirtualScheduler();
  /** The links between nodes. `partition`, `sever` and `heal` work with either transport, the other methods only with option `network`. */
  readonly network: SimulatedNetwork;
  readonly memoryNetwork = new MemoryNetwork();
  /** The data of each node, unless option `disk` is set. A test may put a storage here before it starts the node. */
  readonly storages = new Map<string, MemoryStorage>();
  /** How far the wall clock of each node is ahead. */
  readonly clockOffsetsMs = new Map<string, number>();
  /** The warnings and errors that nodes have logged, in order. */
  readonly log: string[] = [];
  /** The errors with which nodes have failed, except those that `start` or `startAsync` threw. */
  readonly failures: Error[] = [];
  readonly #options: VirtualClusterOptions;
  readonly #random: SeededRandom;
  readonly #trace = new Trace(this.scheduler);
  readonly #disks = new Map<string, SimulatedDisk>();
  readonly #nodes = new Map<string, Node>();
  readonly #processes = new Map<string, ChildScheduler>();
  readonly #startOptions = new Map<string, StartOptions>();
  #starts = 0;

  constructor(options: VirtualClusterOptions = {}) {
    this.#options = options;
    this.topology = options.topology ?? colocated(['a', 'b', 'c']);
    this.#random = new SeededRandom(options.seed ?? 1);
    this.network = new SimulatedNetwork(this.scheduler, this.#random.split('network'), this.#trace, options.network ?? calm);
    this.network.hasBroker = options.broker ?? false;
    this.#applyPartitionsToMemoryNetwork();
  }

  /** Starts the given nodes (default: the initial members), and runs for 2 s, in which they elect a leader. */
  startAll(ids: readonly string[] = this.topology.nodes, options?: StartOptions): this {
    for (const id of ids) this.start(id, options);
    return this.run(FIRST_ELECTION_MS);
  }

  /** Creates a node on the data that it had, by default with its previous options. The caller starts it, and handles its failure. */
  create(id: string, options?: StartOptions): Node {
    const { createNode: create = createNode } = options ?? this.#startOptions.get(id) ?? {};
    const node = create(...this.#argumentsOf(id, options));
    this.#nodes.set(id, node);
    return node;
  }

  /** Creates a node and starts it. Throws if the startup fails at once. */
  start(id: string, options?: StartOptions): Node {
    const node = this.create(id, options);
    const { error } = follow(node.start$());
    if (error !== undefined) throw error;
    node.failure$.subscribe((failure) => this.failures.push(failure));
    return node;
  }

  /** Like `start`, but calls `startNode`, which accepts async parts. Needs `settle` or `autoAdvance`. */
  async startAsync(id: string, options?: StartOptions): Promise<RunningNode> {
    const node = await startNode(...this.#argumentsOf(id, options));
    this.#nodes.set(id, node);
    node.failure$.subscribe((failure) => this.failures.push(failure));
    return node;
  }

  /** Closes the transports and storages of nodes, without transferring leadership. */
  stop(...ids: readonly string[]): this {
    for (const id of ids) {
      const stopped = follow(this.node(id).stop$());
      if (this.#options.disk !== undefined) this.runUntil(() => stopped.completed || stopped.error !== undefined);
    }
    return this;
  }

  /** Stops a node as `RunningNode.stop` does, which first transfers leadership. */
  stopGracefully(id: string): this {
    const error = this.outcome((this.node(id) as Node & { stopGracefully$: Node['stop$'] }).stopGracefully$());
    if (error !== undefined) throw error;
    return this;
  }

  /** Cuts the power of nodes. May be called from code that a node is running. */
  crash(...ids: readonly string[]): this {
    return this.#end('power cut', ids);
  }

  /** Kills the processes of nodes. Their unsynced writes survive. */
  kill(...ids: readonly string[]): this {
    return this.#end('kill', ids);
  }

  #end(how: 'kill' | 'power cut', ids: readonly string[]): this {
    for (const id of ids) {
      this.#processes.get(id)?.kill();
      this.#disks.get(id)?.crash(how);
      // Releases the memory transport and storage for the next start.
      follow(this.node(id).stop$());
    }
    return this;
  }

  /** Crashes a node if it is up, and starts it again. */
  restart(id: string, options?: StartOptions): Node {
    if (this.#nodes.has(id)) this.crash(id);
    return this.start(id, options);
  }

  /** Crashes a node, and discards its data. */
  wipe(id: string): this {
    this.crash(id);
    this.storages.delete(id);
    this.#disks.delete(id);
    return this;
  }

  /** Suspends the process of a node. */
  pause(id: string, ms: number): void {
    this.#processes.get(id)?.pause(ms);
  }

  /** Charges CPU time to a node. Call it from code that the node is running. Delays the node's frames only with option `network`. */
  spend(id: string, ms: number): void {
    this.#processes.get(id)?.spend(ms);
  }

  /** Cuts all links of a node, until `network.heal()` or the returned function is called. */
  isolate(id: string): () => void {
    const others = new Set([...this.topology.nodes, ...this.#nodes.keys()]);
    others.delete(id);
    return this.network.partition([id], [...others]);
  }

  /** Returns the latest incarnation of a node, even if it has stopped. */
  node(id: string): Node {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`node ${id} was never started`);
    return node;
  }

  /** Returns the disk of a node that was started with option `disk`. */
  disk(id: string): SimulatedDisk {
    const disk = this.#disks.get(id);
    if (disk === undefined) throw new Error(`node ${id} has no simulated disk`);
    return disk;
  }

  /** The ids of the running nodes, in the order of their first start. */
  get running(): string[] {
    return [...this.#nodes].filter(([, node]) => node.status().state === 'running').map(([id]) => id);
  }

  /** Returns the first running node that considers itself the leader of a group (default: its first group). */
  leader(group?: string): string {
    const leader = this.running.find((id) => {
      const { groups } = this.node(id).status();
      return (group === undefined ? Object.values(groups)[0] : groups[group])?.leader === id;
    });
    if (leader === undefined) throw new Error('no node is the leader');
    return leader;
  }

  /** Returns the first running node that is not the leader. */
  follower(group?: string): string {
    const leader = this.leader(group);
    const follower = this.running.find((id) => id !== leader);
    if (follower === undefined) throw new Error('only the leader is running');
    return follower;
  }

  /** Advances time. */
  run(ms: number): this {
    this.scheduler.runUntil(this.scheduler.now() + ms);
    this.#throwFailure();
    return this;
  }

  /** Advances time until `isReached` returns true, checking every `intervalMs`. Throws on timeout. */
  runUntil(isReached: () => boolean, timeoutMs = TIMEOUT_MS, intervalMs = 10): this {
    for (const end = this.scheduler.now() + timeoutMs; !isReached(); this.run(intervalMs))
      if (this.scheduler.now() >= end) throw new Error(`still false after ${timeoutMs} virtual ms: ${isReached}`);
    return this;
  }

  /** Advances time exactly until `call$` ends. Returns its error, or else its last value. */
  outcome(call$: Observable<unknown>): unknown {
    const call = follow(call$);
    const end = this.scheduler.now() + TIMEOUT_MS;
    while (!call.completed && call.error === undefined) this.#step(end);
    return call.error ?? call.value;
  }

  /** Advances time exactly until `promise` settles, and returns it. The promise must not wait for real I/O or real timers. */
  async settle<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const onSettled = (): void => void (isSettled = true);
    promise.then(onSettled, onSettled);
    const end = this.scheduler.now() + TIMEOUT_MS;
    for (await nextEventLoopTurn(); !isSettled; await nextEventLoopTurn()) this.#step(end);
    return promise;
  }

  /** Advances time whenever the current test awaits something, so that it needs no `settle`. Nodes must not wait for real I/O. */
  autoAdvance(): this {
    let isFinished = false;
    const advance = async (): Promise<void> => {
      for (await nextEventLoopTurn(); !isFinished; await nextEventLoopTurn()) {
        this.scheduler.step();
        this.#throwFailure();
      }
    };
    const advancing = advance();
    // After an error, stopping the nodes rejects the calls that the test awaits. The hook then reports the cause.
    advancing.catch(() => this.crash(...this.#nodes.keys()));
    onTestFinished(() => {
      isFinished = true;
      return advancing;
    });
    return this;
  }

  /** Resolves after `ms` of virtual time. Needs `settle` or `autoAdvance`. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.scheduler.schedule(() => resolve(), ms));
  }

  /** Resolves once `isReached` returns true, checking every 10 ms. Rejects on timeout. Needs `settle` or `autoAdvance`. */
  async until(isReached: () => boolean): Promise<void> {
    for (const end = this.scheduler.now() + TIMEOUT_MS; !isReached(); await this.sleep(10))
      if (this.scheduler.now() >= end) throw new Error(`still false after ${TIMEOUT_MS} virtual ms: ${isReached}`);
  }

  #step(endMs: number): void {
    if (this.scheduler.now() > endMs) throw new Error(`still waiting after ${TIMEOUT_MS} virtual ms`);
    // Time also passes without events, so that a call that never ends reaches the timeout.
    if (!this.scheduler.step()) this.run(10);
    this.#throwFailure();
  }

  #throwFailure(): void {
    if (!this.#options.mayFail && this.failures.length > 0) throw this.failures[0];
  }

  #argumentsOf(id: string, options = this.#startOptions.get(id) ?? {}): Parameters<typeof createNode> {
    this.#startOptions.set(id, options);
    const { parts = this.#options.parts ?? [], isClient, createNode: _, ...given } = options;
    const { cluster = this.topology, self = id, joins, join } = given;
    const hasStorage = !isClient && (cluster.nodes.includes(self) || joins === true || join !== undefined);
    const nodeOptions = join === undefined ? { ...given, self, cluster } : { ...given, self, join };
    return [nodeOptions, ...(typeof parts === 'function' ? parts(id) : parts), this.#environmentOf(id, self, hasStorage)];
  }

  /** Returns a part that binds what the preceding parts have left unbound. */
  #environmentOf(id: string, self: string, hasStorage: boolean): Part {
    const scheduler = this.scheduler.child();
    this.#processes.set(id, scheduler);
    const random = this.#random.split(`start ${++this.#starts}`);
    const write = (line: string): void => void this.log.push(line);
    const { network, disk } = this.#options;
    return part((container) => {
      const bind: <T>(token: Parameters<typeof container.bind<T>>[0], create: () => T) => void = (token, create) => {
        if (!container.isBound(token)) container.bind(token).toConstantValue(create());
      };
      bind(SCHEDULER, () => scheduler);
      bind(WALL_CLOCK, () => ({ now: () => EPOCH_MS + scheduler.now() + (this.clockOffsetsMs.get(id) ?? 0) }));
      bind(RANDOM, () => random);
      bind(LOGGER, () => ({ ...silentLogger, warn: write, error: write }));
      bind(MEMORY, () => ({ isShort: () => false }));
      bind(TRANSPORT, () =>
        network === undefined ? new MemoryTransport(self, this.memoryNetwork, scheduler, id) : this.network.transport(id, scheduler),
      );
      if (!hasStorage || container.isBound(STORAGE)) return;
      if (disk === undefined) return bind(STORAGE, () => this.storages.getOrInsertComputed(id, () => new MemoryStorage()));
      const device = this.#disks.getOrInsertComputed(id, () => new SimulatedDisk(id, random.split('disk'), this.#trace, disk));
      return logStorage({ disk: device.mount(scheduler), segmentBytes: 65_536 }).load(container);
    });
  }

  #applyPartitionsToMemoryNetwork(): void {
    const join = this.memoryNetwork.join.bind(this.memoryNetwork);
    this.memoryNetwork.join = (address, transport) => {
      const receive = transport.receive.bind(transport);
      transport.receive = (frame, sender) => this.network.isCut(sender.reachedAt, address) || receive(frame, sender);
      join(address, transport);
    };
  }
}

/** The number of calls to `startSingleNode` in the current test. It gives each node its own seed. */
let singleNodes = 0;

/** Starts a cluster of one node, a, whose time advances while the test awaits. The node may fail. */
export const startSingleNode = (...parts: readonly Part[]): Promise<RunningNode> => {
  onTestFinished(() => void (singleNodes = 0));
  return new VirtualCluster({ topology: colocated(['a']), parts, seed: ++singleNodes, mayFail: true }).autoAdvance().startAsync('a');
};
