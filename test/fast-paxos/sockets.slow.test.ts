import {
  colocated,
  type Group,
  group,
  memoryStorage,
  multiPaxos,
  type ReplicatedClient,
  type RunningNode,
  register,
  startNode,
  state,
} from '@synod/core';
import { zmqTransport } from '@synod/transport-zmq';
import { filter, firstValueFrom } from 'rxjs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { farAway } from '../../examples/fast-paxos-plugin/src/latency/far-away.js';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { freePeers } from '../transport-zmq/support.js';

/** Much longer than the time that a node needs to process a message. */
const ONE_WAY_MS = 40;
/** The fastest of several calls is measured. A busy machine needs more samples. */
const MIN_SAMPLES = 9;
const MAX_SAMPLES = 500;

const LONG_DEADLINE = { deadline: 60_000 };

type Adder = Group<ReplicatedClient<number, number>>;

const adder = () => state({ initial: { total: 0 }, apply: (sum, add: number) => (sum.total += add), read: (sum) => sum.total });
const classic: Adder = group('classic', multiPaxos(), adder());
const fast: Adder = group('fast', fastPaxos(), adder());
const counts = group('counts', register<{ n: number }>());

/**
 * Returns the number of message delays of the fastest call, which cannot be below the true number. Keeps sampling while it exceeds
 * `expected`.
 */
const delays = async (expected: number, call: () => Promise<unknown>): Promise<number> => {
  let least = Number.POSITIVE_INFINITY;
  for (let times = 0; times < MIN_SAMPLES || (times < MAX_SAMPLES && Math.round(least / ONE_WAY_MS) > expected); times++) {
    const begun = performance.now();
    await call();
    least = Math.min(least, performance.now() - begun);
  }
  return Math.round(least / ONE_WAY_MS);
};

describe(`over ZeroMQ's sockets, ${ONE_WAY_MS} ms from node to node`, () => {
  let nodes: readonly RunningNode[];

  beforeAll(async () => {
    const peers = await freePeers();
    const ids = ['a', 'b', 'c'] as const;
    const start = (self: 'a' | 'b' | 'c') =>
      startNode(
        { self, cluster: colocated(ids) },
        zmqTransport({ bind: peers[self], peers }),
        memoryStorage(),
        farAway(ONE_WAY_MS),
        classic,
        fast,
        counts,
      );
    nodes = await Promise.all(ids.map(start));
  });

  afterAll(() => Promise.all(nodes.map((node) => node.stop())));

  const leaderOf = ({ name }: Adder): RunningNode | undefined => nodes.find((node) => node.status().groups[name]?.phase === 'active');

  /** Measures commands from a follower, and measures again if the leader has changed meanwhile. */
  const commands = async (expected: number, adder: Adder, ready: (leader: RunningNode) => Promise<unknown>): Promise<number> => {
    for (;;) {
      await nodes[0]!.of(adder).submit(0, { deadline: 120_000 });
      const leader = leaderOf(adder);
      if (leader === undefined) continue;
      await ready(leader);
      const other = nodes.find((node) => node !== leader)!.of(adder);
      // Open the follower's session.
      await other.submit(0, { deadline: 120_000 });
      const took = await delays(expected, () => other.submit(1, LONG_DEADLINE));
      if (leaderOf(adder) === leader) return took;
    }
  };

  test('a command from a follower of three takes two message delays in Multi-Paxos, and on the fast path', async () => {
    const opened = ({ status$ }: RunningNode) => firstValueFrom(status$.pipe(filter(({ groups }) => groups.fast?.fast === true)));
    expect(await commands(2, classic, async () => {})).toBe(2);
    expect(await commands(2, fast, opened)).toBe(2);
  });

  test('a register change takes four message delays, and two with a cached ballot', async () => {
    const client = nodes[0]!.of(counts);
    const change = (key: string) => client.change(key, (count) => ({ n: (count?.n ?? 0) + 1 }), undefined, LONG_DEADLINE);
    await change('any');
    let keys = 0;
    expect(await delays(4, () => change(`key ${keys++}`))).toBe(4);
    expect(await delays(2, () => change('any'))).toBe(2);
  });
});
