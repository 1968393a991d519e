import { from, isObservable } from 'rxjs';
import type { ClientProvider } from '../api/node.js';
import { memoryStorage } from '../deployment/in-memory-modules.js';
import { ConfigurationError } from '../errors.js';
import { createNode } from '../node/create-node.js';
import type { ClosedGroupStatus } from '../status/closed-status.js';
import type { Group } from '../wiring/group.js';
import { always, between, type Delay } from './delay-distributions.js';
import type { Caller, Latency, LatencyComparison, LatencyResult } from './latency-types.js';
import { SeededRandom } from './seeded-random.js';
import { quickDisk } from './simulated-disk.js';
import { calm } from './simulated-network.js';
import { simulated } from './simulated-node-modules.js';
import { World } from './world.js';

/** The min time for an election before the first write, in ms and in round trips, and the number of steps in which it passes. */
const STARTUP = { ms: 3000, roundTrips: 30, steps: 10 };
const MAX_WRITE_MS = 120_000;
const STEP_MS = 20;
/** The min time from one write of a caller to its next. Without it, writes that take no time would stop the clock. */
const MIN_PERIOD_MS = 0.1;
const RANDOM_STEPS = 2 ** 30;

const latencyOf = (samplesMs: readonly number[]): Latency => {
  const sorted = samplesMs.toSorted((one, other) => one - other);
  const quantile = (share: number): number => sorted[Math.floor(share * sorted.length)] as number;
  const mean = sorted.reduce((total, ms) => total + ms, 0) / sorted.length;
  return { writes: sorted.length, mean, median: quantile(0.5), p99: quantile(0.99) };
};

/** The simulated cluster and the callers of one candidate of `compareLatency`. */
export class LatencyRun<Client> {
  readonly #world: World;
  readonly #startupMs: number;
  readonly #random: SeededRandom;
  readonly #samplesMs = new Map<string, number[]>();
  readonly #errors: unknown[] = [];
  #measured = { from: Number.POSITIVE_INFINITY, until: Number.POSITIVE_INFINITY };
  #pendingWrites = 0;
  /** True once a write has returned a promise. Letting promises run after each event is much slower. */
  #awaitsPromises = false;

  constructor(
    private readonly options: LatencyComparison<Client, string>,
    private readonly candidate: Group<Client> | ClientProvider<Client>,
    roundTripMs: (one: string, other: string) => number,
  ) {
    const { cluster, callers, seed = 1, jitter = 0, syncMs = 0, mbitPerSecond, storage = () => memoryStorage(), broker = false } = options;
    const isMember = (node: string): boolean => cluster.nodes.includes(node);
    const nodes = [...new Set([...cluster.nodes, ...callers.map(({ node }) => node)])];
    const links = nodes.flatMap((one) =>
      nodes.flatMap((other) => (one !== other && (isMember(one) || isMember(other)) ? { one, other, ms: roundTripMs(one, other) } : [])),
    );
    const longestMs = Math.max(0, ...links.map(({ ms }) => ms));
    const delayOf = (ms: number): Delay => between(ms / 2, ((1 + jitter) * ms) / 2);
    this.#startupMs = Math.max(STARTUP.ms, STARTUP.roundTrips * longestMs);
    this.#random = new SeededRandom(seed).split('callers');
    this.#world = new World({
      ...{ seed, nodes, cluster, broker },
      network: { ...calm, delay: broker ? delayOf(longestMs) : always(0) },
      disk: { ...quickDisk, sync: always(syncMs) },
      create: (parts) =>
        createNode({ self: parts.id, cluster }, simulated(parts), ...(isMember(parts.id) ? [storage(parts)] : []), candidate),
    });
    const { network } = this.#world;
    for (const { one, other, ms } of links) network.degradeLinks([[one, other]], (link) => ({ ...link, delay: delayOf(ms) }));
    if (mbitPerSecond !== undefined) network.bandwidthOf = () => ({ mbitPerSecond });
  }

  async measure(): Promise<LatencyResult> {
    const { callers, warmUpMs = 2000, durationMs = 20_000 } = this.options;
    const world = this.#world;
    world.boot();
    // A node with services starts only once their promises have run.
    for (let step = 0; step < STARTUP.steps; step++) {
      await world.runForAsync(0);
      world.runFor(this.#startupMs / STARTUP.steps);
    }
    // The first write of a node also opens its session.
    for (const node of new Set(callers.map(({ node }) => node))) {
      this.#write(node, this.#random.split(`first ${node}`));
      await this.#finishWrites();
    }
    this.#measured = { from: world.now() + warmUpMs, until: world.now() + warmUpMs + durationMs };
    for (const [i, caller] of callers.entries()) this.#schedule(caller, this.#random.split(`caller ${i}`));
    await this.#runUntil(() => world.now() >= this.#measured.until);
    const statuses: readonly ClosedGroupStatus[] = [...world.hosts.values()].flatMap(({ node }) =>
      Object.values(node?.status().groups ?? {}),
    );
    await this.#finishWrites();
    if (this.#samplesMs.size === 0)
      throw new ConfigurationError('BAD_OPTION', `compareLatency: no write started within ${durationMs} ms. Raise durationMs`);
    return {
      ...latencyOf([...this.#samplesMs.values()].flat()),
      byNode: Object.fromEntries([...this.#samplesMs].map(([node, samplesMs]) => [node, latencyOf(samplesMs)])),
      leaderStatus: statuses.find(({ phase }) => phase === 'active'),
    };
  }

  #schedule(caller: Caller, random: SeededRandom, minPauseMs = 0): void {
    const share = (random.below(RANDOM_STEPS) + 1) / RANDOM_STEPS;
    const pauseMs = caller.perSecond === undefined ? 2 * share * caller.pauseMs : (-1000 * Math.log(share)) / caller.perSecond;
    const write = (): void => {
      if (this.#world.now() >= this.#measured.until) return;
      const scheduleNext = (tookMs: number): void => this.#schedule(caller, random, MIN_PERIOD_MS - tookMs);
      this.#write(caller.node, random, caller.perSecond === undefined ? scheduleNext : undefined);
      if (caller.perSecond !== undefined) this.#schedule(caller, random);
    };
    this.#world.scheduler.schedule(write, Math.max(minPauseMs, pauseMs));
  }

  #write(node: string, random: SeededRandom, onDone?: (tookMs: number) => void): void {
    const world = this.#world;
    const startedAt = world.now();
    const call = this.options.write(world.host(node).node?.of(this.candidate) as Client, node, random);
    if (!isObservable(call) && typeof call?.then !== 'function')
      throw new ConfigurationError('BAD_OPTION', 'compareLatency: write returned neither a promise nor an Observable. Return the call');
    this.#awaitsPromises ||= !isObservable(call);
    this.#pendingWrites++;
    from(call).subscribe({
      error: (error) => this.#errors.push(error),
      complete: () => {
        const tookMs = world.now() - startedAt;
        this.#pendingWrites--;
        if (startedAt >= this.#measured.from) this.#samplesMs.getOrInsert(node, []).push(tookMs);
        onDone?.(tookMs);
      },
    });
  }

  async #finishWrites(): Promise<void> {
    const deadline = this.#world.now() + MAX_WRITE_MS;
    await this.#runUntil(() => this.#pendingWrites === 0 || this.#world.now() > deadline);
    if (this.#pendingWrites > 0)
      throw new ConfigurationError(
        'BAD_OPTION',
        `compareLatency: a write has not ended after ${MAX_WRITE_MS} ms of virtual time. Let it wait only for the simulated nodes`,
      );
  }

  async #runUntil(isReached: () => boolean): Promise<void> {
    while (!isReached()) {
      if (this.#awaitsPromises) await this.#world.runForAsync(STEP_MS);
      else this.#world.runFor(STEP_MS);
      if (this.#errors.length > 0) throw this.#errors[0];
    }
  }
}
