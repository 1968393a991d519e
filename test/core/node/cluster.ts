import {
  colocated,
  createNode,
  group,
  LOGGER,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type Node,
  RANDOM,
  SCHEDULER,
  silentLogger,
  type Topology,
  TRACING,
  type Tracing,
  WALL_CLOCK,
} from '@synod/core';
import { SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import { counterAt } from '../../support/counters.js';
import { type Followed, follow } from '../../support/follow.js';
import { part } from '../../support/part.js';

export { counterAt, type Followed, follow, part };
export type Part = Parameters<typeof createNode>[1];

export const counters = (node: string, name = 'counters') => group(name, multiPaxos(), counterAt(node));
export type Counters = ReturnType<typeof counters>;

/** One node that is all there is. */
export const colocatedOne = colocated(['a']);

/** Real nodes over the memory transport, in virtual time. */
export class Cluster {
  readonly scheduler = new VirtualScheduler();
  readonly network = new MemoryNetwork();
  readonly storages = new Map<string, MemoryStorage>();
  readonly nodes = new Map<string, { node: Node; counters: Counters }>();
  /** By node, how many storages it has had: each has data of its own. */
  readonly #disks = new Map<string, number>();
  /** What nodes warned of, or called an error, in order. */
  readonly log: string[] = [];

  constructor(
    readonly topology: Topology = colocated(['a', 'b', 'c']),
    readonly tracing: Tracing = 'rules',
    readonly name = 'synod',
  ) {}

  /** Virtual time and seeded chance. */
  time(seed = 1): Part {
    const { scheduler, tracing, log } = this;
    const write = (line: string): void => void log.push(line);
    return part(({ bind }) => {
      bind(SCHEDULER).toConstantValue(scheduler);
      bind(WALL_CLOCK).toConstantValue(scheduler);
      bind(RANDOM).toConstantValue(new SeededRandom(seed));
      bind(LOGGER).toConstantValue({ ...silentLogger, warn: write, error: write });
      bind(TRACING).toConstantValue(tracing);
    });
  }

  /** Makes a node of the usual parts and these, and starts it. */
  add(self: string, ...parts: Part[]): Node {
    let storage = this.storages.get(self);
    const disks = (this.#disks.get(self) ?? 0) + (storage === undefined ? 1 : 0);
    this.#disks.set(self, disks);
    if (storage === undefined) this.storages.set(self, (storage = new MemoryStorage()));
    const handle = counters(self);
    const node = createNode(
      { self, cluster: this.topology, name: this.name },
      this.time(self.charCodeAt(0) + 1000 * Math.max(0, disks - 1)),
      memoryTransport(this.network),
      memoryStorage(storage),
      handle,
      ...parts,
    );
    this.nodes.set(self, { node, counters: handle });
    const started = follow(node.start$());
    if (started.error !== undefined) throw started.error;
    return node;
  }

  static of(...selves: string[]): Cluster {
    const cluster = new Cluster();
    for (const self of selves.length > 0 ? selves : ['a', 'b', 'c']) cluster.add(self);
    cluster.run(2000);
    return cluster;
  }

  node(self: string): Node {
    return (this.nodes.get(self) as { node: Node }).node;
  }

  client(self: string) {
    const { node, counters: handle } = this.nodes.get(self) as { node: Node; counters: Counters };
    return node.of(handle);
  }

  get leader(): string {
    for (const [self, { node }] of this.nodes)
      if (node.status().state === 'running' && node.status().groups.counters?.leader === self) return self;
    throw new Error('nobody leads');
  }

  get follower(): string {
    for (const self of this.topology.nodes) if (self !== this.leader && this.nodes.has(self)) return self;
    throw new Error('nobody follows');
  }

  run(ms: number): void {
    this.scheduler.runUntil(this.scheduler.now() + ms);
  }
}
