import { colocated, createNode } from '@synod/core';
import type { ClosedGroupStatus } from '@synod/core/internal';
import { always, calm, type Delay, quickDisk, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { type Choice, groupOf } from './counter-group.js';

/** A simulated deployment, with one node per region. */
export interface Deployment {
  readonly nodes: readonly string[];
  /** Returns the one-way latency between two nodes. */
  readonly way: (from: string, to: string) => Delay;
  /** The duration of a disk sync, in ms. */
  readonly sync: number;
  /**
   * The latency with which a message broker delivers a broadcast to all nodes. Set only for deployments with a broker, as Speculative Paxos
   * uses.
   */
  readonly broker?: Delay;
}

/** One-way latency in ms between any two nodes of the simulated deployment with uniform latency (`evenly`). */
export const ONE_WAY = 5;

/**
 * Returns a deployment with the same latency on all links and with instant disks, so that a write's latency depends only on its number of
 * sequential message delays.
 */
export const evenly = (nodes: readonly string[], hasBroker: boolean): Deployment => ({
  nodes,
  way: () => always(ONE_WAY),
  sync: 0,
  ...(hasBroker && { broker: always(ONE_WAY) }),
});

export interface Cost {
  readonly frames: number;
  readonly syncs: number;
}

/** The number of sequential writes per client in a measurement. */
const WRITES_PER_CLIENT = 40;
/** Timeout in ms of a write. */
export const WRITE_TIMEOUT_MS = 15_000;
/** Warm-up time in ms before anything is measured. By then leadership is stable. */
const WARM_UP_MS = 4000;
/** Min warm-up time in round trips, since elections take longer between distant nodes. */
const WARM_UP_ROUND_TRIPS = 30;
/**
 * Timing of an outage measurement, in ms: how long clients write before the node crashes, how long they write after it, and the min pause
 * between two writes or attempts.
 */
const [BEFORE_CRASH_MS, AFTER_CRASH_MS, WRITE_PAUSE_MS] = [500, 1000, 10];

/** A warmed-up simulated cluster of real nodes in virtual time, which measures the cost of a write and the outage after a crash. */
export class RegionCluster {
  readonly #group;
  readonly #world: World;
  readonly #nodes: readonly string[];

  constructor({ nodes, way, sync, broker }: Deployment, choice: Choice) {
    this.#nodes = nodes;
    this.#group = groupOf(choice);
    const cluster = colocated(nodes);
    this.#world = new World({
      seed: 1,
      nodes,
      cluster,
      broker: broker !== undefined,
      network: { ...calm, delay: broker ?? always(0) },
      disk: { ...quickDisk, sync: always(sync) },
      create: (parts) =>
        createNode({ self: parts.id, cluster }, simulated(parts), logStorage({ disk: parts.disk, segmentBytes: 2 ** 20 }), this.#group),
    });
    for (const from of nodes)
      for (const to of nodes)
        if (from !== to) this.#world.network.degradeLinks([[from, to]], (link) => ({ ...link, delay: way(from, to) }));
    this.#world.boot();
    this.#world.runFor(Math.max(WARM_UP_MS, WARM_UP_ROUND_TRIPS * (choice.roundTripMs ?? 0)));
    // Make one unmeasured write at each node, because a node's first write also opens a client session and so is slower.
    for (const node of nodes) this.#writeInSequence(node, 1);
  }

  /** A node that does not lead. */
  get follower(): string {
    const statusOf = (node: string): ClosedGroupStatus | undefined => this.#world.host(node).node?.status().groups.counters;
    return this.#nodes.findLast((node) => statusOf(node)?.phase !== 'active') as string;
  }

  /** Returns the cost per write, summed over all nodes, while only a client at `node` writes. */
  costPerWriteAt(node: string): Cost {
    const before = this.#totalCost;
    this.#writeInSequence(node, WRITES_PER_CLIENT);
    const { frames, syncs } = this.#totalCost;
    return { frames: (frames - before.frames) / WRITES_PER_CLIENT, syncs: (syncs - before.syncs) / WRITES_PER_CLIENT };
  }

  /**
   * Crashes the node `lost` while clients write almost continuously at every node. Returns the longest write latency after the crash at
   * each other node, or `Infinity` where writes do not succeed again.
   */
  measureOutage(lost: string, keyOf: (node: string) => string): ReadonlyMap<string, number> {
    const { scheduler } = this.#world;
    const longest = new Map(this.#nodes.filter((node) => node !== lost).map((node) => [node, 0]));
    const crashAt = scheduler.now() + BEFORE_CRASH_MS;
    const endAt = crashAt + AFTER_CRASH_MS;
    const waiting = new Set(longest.keys());
    const call = (node: string): void =>
      this.#write(node, keyOf(node), (ms) => {
        const now = scheduler.now();
        if (now > crashAt) longest.set(node, Math.max(longest.get(node) ?? 0, ms));
        if (now < endAt) scheduler.schedule(() => call(node), WRITE_PAUSE_MS);
        else waiting.delete(node);
      });
    for (const node of this.#nodes) call(node);
    this.#world.runFor(BEFORE_CRASH_MS);
    this.#world.crash(lost);
    this.#world.runUntil(() => waiting.size === 0, AFTER_CRASH_MS + WRITE_TIMEOUT_MS);
    for (const node of waiting) longest.set(node, Number.POSITIVE_INFINITY);
    return longest;
  }

  /** The network frames sent and the disk syncs made by all nodes since they started. */
  get #totalCost(): Cost {
    const syncs = this.#nodes.map((node) => this.#world.host(node).node?.status().durations?.sync.count ?? 0);
    return { frames: this.#world.network.counts.sent, syncs: syncs.reduce((sum, count) => sum + count, 0) };
  }

  #writeInSequence(node: string, writes: number): void {
    let left = writes;
    const call = (): void => this.#write(node, node, () => --left > 0 && call());
    call();
    if (!this.#world.runUntil(() => left === 0, writes * WRITE_TIMEOUT_MS, 1))
      throw new Error('the simulation timed out before all writes were executed');
  }

  /** Submits a write, retrying on failure as a user would, and calls `done` with its total latency in ms. */
  #write(node: string, key: string, done: (ms: number) => void): void {
    const { scheduler } = this.#world;
    const startedAt = scheduler.now();
    const attempt = (): void => {
      this.#world
        .host(node)
        .node?.of(this.#group)
        .submit$(key, { deadline: WRITE_TIMEOUT_MS })
        .subscribe({ next: () => done(scheduler.now() - startedAt), error: () => scheduler.schedule(attempt, WRITE_PAUSE_MS) });
    };
    attempt();
  }
}
