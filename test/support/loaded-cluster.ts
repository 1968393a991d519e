import { setImmediate as nextEventLoopTurn } from 'node:timers/promises';
import { multiPaxos, type Node, type Part, type ProtocolPart, type ReplicatesStateMachine, replicated, type SynodError } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { VirtualCluster, type VirtualClusterOptions } from './virtual-cluster.js';

/** Blocks the current node for `ms` of virtual CPU time. */
export type Spend = (ms: number) => void;

export interface LoadedClusterOptions<P extends Part> extends Omit<VirtualClusterOptions, 'parts'> {
  /** Creates the part under load for one incarnation of a node. */
  readonly part: (spend: Spend, id: string) => P;
  /** Further parts of each node. */
  readonly parts?: readonly Part[];
  /** The number of client nodes, named web0, web1 and so on. With 0, the members make the calls. Default: 3. */
  readonly clients?: number;
  /** The bandwidth of each direction of each link, on which small frames overtake large ones. Default: unlimited. */
  readonly mbitPerSecond?: number;
}

/** Makes the call with the given index, which counts all calls of the cluster. */
export type Invoke<P> = (node: Node, part: P, index: number) => PromiseLike<unknown>;

export interface RecordedCall {
  readonly caller: string;
  readonly startedAt: number;
  endedAt?: number;
  error?: SynodError;
}

/**
 * A started cluster with limited CPU time and bandwidth, whose callers do not wait for each other. A frame has a latency of 1 ms by default.
 *
 *     const cluster = new LoadedCluster({ part: (spend) => costlyCounter(spend) });
 *     await cluster.offer({ perSecond: 200, seconds: 20 }, (node, part) => node.of(part).add({ costMs: 10 }));
 *     expect(cluster.successesPerSecond(cluster.now - 5000)).toBeGreaterThan(80);
 */
export class LoadedCluster<P extends Part> extends VirtualCluster {
  readonly callers: readonly string[];
  readonly calls: RecordedCall[] = [];
  /** The number of times that one of the initial processes became a leader, after the first election. */
  elections = 0;
  readonly #parts: ReadonlyMap<string, P>;
  #pendingCalls = 0;

  constructor({ part, parts = [], clients = 3, mbitPerSecond, ...options }: LoadedClusterOptions<P>) {
    const created = new Map<string, P>();
    const partsOf = (id: string): readonly Part[] => {
      const own = part((ms) => this.spend(id, ms), id);
      created.set(id, own);
      return [own, ...parts];
    };
    super({ network: { ...calm, delay: always(1) }, ...options, parts: partsOf });
    this.#parts = created;
    if (mbitPerSecond !== undefined) this.network.bandwidthOf = () => ({ mbitPerSecond, overtaking: true });
    const members = this.topology.nodes;
    const clientIds = Array.from({ length: clients }, (_, i) => `web${i}`);
    this.callers = clients > 0 ? clientIds : members;
    this.startAll().startAll(clientIds);
    for (const id of members) this.node(id).events$.subscribe(({ event }) => (this.elections += Number(event === 'leading')));
  }

  get now(): number {
    return this.scheduler.now();
  }

  /** Starts one call, by default on the next caller in turn. Does not advance time. */
  call(invoke: Invoke<P>, caller = this.callers[this.calls.length % this.callers.length] as string): RecordedCall {
    const call: RecordedCall = { caller, startedAt: this.now };
    const end = (outcome: Partial<RecordedCall>): void => {
      Object.assign(call, outcome, { endedAt: this.now });
      this.#pendingCalls--;
    };
    this.#pendingCalls++;
    invoke(this.node(caller), this.#parts.get(caller) as P, this.calls.push(call) - 1).then(
      () => end({}),
      (error) => end({ error }),
    );
    return call;
  }

  /** Makes one unrecorded call on each caller, because a first call also finds the leader and opens a session. */
  async warmUp(invoke: Invoke<P>): Promise<void> {
    await this.settle(Promise.all(this.callers.map((id) => invoke(this.node(id), this.#parts.get(id) as P, -1))));
  }

  /** Starts `count` calls at once. Does not advance time. */
  burst(count: number, invoke: Invoke<P>): RecordedCall[] {
    return Array.from({ length: count }, () => this.call(invoke));
  }

  /** Advances time while it starts calls at a fixed rate. Returns these calls, of which the last are still pending. */
  async offer({ perSecond, seconds }: { perSecond: number; seconds: number }, invoke: Invoke<P>): Promise<RecordedCall[]> {
    const calls: RecordedCall[] = [];
    while (calls.length < perSecond * seconds) {
      calls.push(this.call(invoke));
      await this.runAsync(1000 / perSecond);
    }
    return calls;
  }

  /** Advances time until all calls have ended. */
  async drain(timeoutMs = 120_000): Promise<void> {
    for (const end = this.now + timeoutMs; this.#pendingCalls > 0; await this.runAsync(10))
      if (this.now >= end) throw new Error(`${this.#pendingCalls} calls are still pending after ${timeoutMs} virtual ms`);
  }

  /** Like `run`, but runs all promise callbacks after each event. */
  async runAsync(ms: number): Promise<void> {
    const end = this.now + ms;
    await nextEventLoopTurn();
    while (this.scheduler.runUntil(end, 1) > 0) await new Promise((resolve) => process.nextTick(resolve));
    this.run(0);
  }

  /** Returns the rate at which calls succeeded between two times in ms. */
  successesPerSecond(from: number, to = this.now): number {
    const successes = this.calls.filter(({ error, endedAt = -1 }) => error === undefined && endedAt > from && endedAt <= to);
    return (1000 * successes.length) / (to - from);
  }

  /** Counts the failed calls that started at or after a time in ms, by error code. */
  failuresByCode(since = 0): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const { error, startedAt } of this.calls) if (error && startedAt >= since) counts[error.code] = (counts[error.code] ?? 0) + 1;
    return counts;
  }
}

/** The CPU time of a call to `costlyCounter`, and padding that gives it a size. */
export interface Cost {
  readonly costMs: number;
  readonly payload?: Uint8Array;
}

/** A counter whose commands and reads state their own cost. */
export const costlyCounter = (spend: Spend, protocol: ProtocolPart<ReplicatesStateMachine> = multiPaxos()) =>
  replicated({
    protocol,
    initial: { count: 0 },
    commands: {
      add: (value, { costMs }: Cost) => {
        spend(costMs);
        return ++value.count;
      },
    },
    reads: {
      count: (value, { costMs }: Cost) => {
        spend(costMs);
        return value.count;
      },
    },
  });
