import { createNode, type Group, group, type multiPaxos, type quorums, type ReplicatedClient, state, type Topology } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { election } from '@synod/core/multi-paxos';
import { always, type Delay, quickDisk, SeededRandom, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';

export interface Deployment {
  /** Its first node with a leader role leads. */
  readonly topology: Topology;
  /** Nodes outside the topology. */
  readonly clients?: readonly string[];
  /** Called for each frame, so the result may change over time. */
  readonly roundTripMs: (from: string, to: string) => number;
  /** The bandwidth of each link. Default: unlimited. */
  readonly bytesPerMs?: number;
  /** Required for the message filters of `limitFrames`. */
  readonly tracesMessages?: boolean;
}

export interface Workload {
  readonly durationMs: number;
  /** The mean pause before each write of a caller. */
  readonly pauseMs: number;
  readonly commandBytes?: number | undefined;
}

const WARM_UP_MS = 5000;
const TIMEOUT_MS = 60_000;
const JITTER = between(1, 1.03);

export const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

/** Returns a group that counts its commands, and that only `leader` leads. */
export const counterGroup = (
  protocol: ReturnType<typeof multiPaxos>,
  leader: string,
  ...parts: readonly ReturnType<typeof quorums>[]
): Group<ReplicatedClient<Uint8Array, number>> => {
  const counter = state({ initial: { count: 0 }, apply: (value, _: Uint8Array) => ++value.count, read: ({ count }) => count });
  const fixedLeader = election(() => [leader]);
  return group('log', protocol, counter, fixedLeader, ...parts);
};

/** A replicated log in virtual time, on links that each have their own delay and a limited bandwidth. A failed write throws. */
export class WideAreaCluster {
  readonly world: World;
  /** The total size of all frames so far. */
  sentBytes = 0;
  readonly #group: Group<ReplicatedClient<Uint8Array, number>>;
  readonly #leader: string;
  readonly #random = new SeededRandom(1);

  constructor(deployment: Deployment, protocol: ReturnType<typeof multiPaxos>, ...parts: readonly ReturnType<typeof quorums>[]) {
    const { topology: cluster, clients = [] } = deployment;
    const nodes = [...cluster.nodes, ...clients];
    this.#leader = cluster.playing('leader')[0] as string;
    this.#group = counterGroup(protocol, this.#leader, ...parts);
    this.world = new World({
      seed: 1,
      nodes,
      cluster,
      disk: { ...quickDisk, sync: always(0.5) },
      create: (host) =>
        createNode({ self: host.id, cluster }, simulated(host), logStorage({ disk: host.disk, segmentBytes: 2 ** 20 }), this.#group),
    });
    if (deployment.tracesMessages) this.world.trace.sink = () => {};
    this.#shapeLinks(deployment);
    this.world.boot();
    this.world.runFor(WARM_UP_MS);
  }

  /** The group's status at the leader. */
  get status(): Readonly<Record<string, unknown>> {
    return this.world.host(this.#leader).node?.status().groups.log ?? {};
  }

  /** Makes one write, and returns its latency in ms. */
  write(node: string, commandBytes = 1): number {
    return this.#runCallers([node], { durationMs: 0, pauseMs: 0, commandBytes });
  }

  /** Opens the sessions, runs one caller for each element of `nodes`, and returns the mean latency in ms. */
  measure(nodes: readonly string[], workload: Workload): number {
    for (const node of new Set(nodes)) this.write(node);
    return this.#runCallers(nodes, workload);
  }

  #runCallers(nodes: readonly string[], { durationMs, pauseMs, commandBytes = 1 }: Workload): number {
    const { world } = this;
    const endAt = world.now() + durationMs;
    const latencies: number[] = [];
    const errors: unknown[] = [];
    let running = nodes.length;
    const pauseAndWrite = (node: string): void => void world.scheduler.schedule(() => write(node), between(0, 2 * pauseMs)(this.#random));
    const write = (node: string): void => {
      const startedAt = world.now();
      const client = world.host(node).node?.of(this.#group);
      client?.submit$(new Uint8Array(commandBytes)).subscribe({
        next: () => {
          latencies.push(world.now() - startedAt);
          if (world.now() < endAt) pauseAndWrite(node);
          else running--;
        },
        error: (error) => errors.push(error),
      });
    };
    for (const node of nodes) pauseAndWrite(node);
    world.runUntil(() => running === 0 || errors.length > 0, durationMs + TIMEOUT_MS, 1);
    if (running > 0) throw errors[0] ?? new Error(`a write took longer than ${TIMEOUT_MS} ms`);
    return mean(latencies);
  }

  /** The simulated network has no bandwidth, so this sets the delay of each frame as it is sent. */
  #shapeLinks({ roundTripMs, bytesPerMs = Number.POSITIVE_INFINITY }: Deployment): void {
    const { network } = this.world;
    const busyUntil = new Map<string, number>();
    const send = network.send.bind(network);
    let frameDelay: Delay = always(0);
    network.conditions = { ...network.conditions, delay: (random) => frameDelay(random) };
    network.send = (from, to, frame) => {
      const [link, now] = [`${from} ${to}`, this.world.now()];
      const transmittedAt = Math.max(now, busyUntil.get(link) ?? 0) + frame.length / bytesPerMs;
      busyUntil.set(link, transmittedAt);
      this.sentBytes += frame.length;
      frameDelay = (random) => transmittedAt - now + (JITTER(random) * roundTripMs(from, to)) / 2;
      return send(from, to, frame);
    };
  }
}
