import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { colocated, logger, silentLogger, startNode, watch$ } from '@synod/core';
import { tcpTransport } from '@synod/transport-tcp';
import type { BenchOptions } from './options.js';
import { LibraryCluster } from './publish/library-cluster.js';
import { mapOf } from './publish/library-node.js';

export const DEFAULT_WATCHES = 10_000;
export const WRITES_PER_SECOND = 100;
/** A prime, so that successive writes spread over all watched keys. */
const KEY_STRIDE = 7919;
const LONG_DEADLINE = { deadline: 60_000 };

type Options = Pick<BenchOptions, 'seconds' | 'warmup' | 'directory'>;

interface Latencies {
  readonly p50ms: number;
  readonly p99ms: number;
}

type CallLatencies = Readonly<Record<'write' | 'read', Latencies>>;

interface WatchLatencies {
  readonly before: CallLatencies;
  /** `emission` is the time from the start of a write until its watch emits. */
  readonly after: CallLatencies & { readonly emission: Latencies };
}

const latenciesOf = (times: readonly number[]): Latencies => {
  const sorted = times.toSorted((a, b) => a - b);
  return { p50ms: sorted[sorted.length >> 1]!, p99ms: sorted[Math.floor(sorted.length * 0.99)]! };
};

/** Returns the medians of `timeWatches` as one line. */
export const measureWatches = async (count: number, options: Options): Promise<string> => {
  const { before, after } = await timeWatches(count, options);
  const text = ({ p50ms }: Latencies): string => `${p50ms.toFixed(2)} ms`;
  return `${count} watches, ${WRITES_PER_SECOND} writes a second: p50 of a write ${text(after.write)} (${text(before.write)} without watches), of a read ${text(after.read)} (${text(before.read)}), and from the start of a write to its watch ${text(after.emission)}`;
};

/** Measures three node processes over TCP from a client, which writes and reads at a fixed rate: first without watches, then with them. */
export const timeWatches = async (count: number, options: Options): Promise<WatchLatencies> => {
  mkdirSync(resolve(options.directory), { recursive: true });
  const directory = mkdtempSync(join(resolve(options.directory), 'bench-'));
  try {
    const setting = { application: 'multiPaxos', transport: 'tcp', directory, bytes: 64 } as const;
    return await LibraryCluster.use(setting, ({ peers }) => measureFromClient(peers, count, options));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

const measureFromClient = async (peers: LibraryCluster['peers'], count: number, { seconds, warmup }: Options): Promise<WatchLatencies> => {
  const part = mapOf();
  const node = await startNode(
    { self: 'web', cluster: colocated(Object.keys(peers)) },
    tcpTransport({ peers }),
    logger(silentLogger),
    part,
  );
  const map = node.of(part);
  const keyOf = (i: number): string => `watched${i % count}`;
  /** The time at which each watch last emitted a value, minus the value, which is the time at which its write began. */
  const delays: number[] = [];
  let writes = 0;

  const offer = async (duration: number): Promise<CallLatencies> => {
    const times = { write: [] as number[], read: [] as number[] };
    const timed = async (kind: keyof typeof times, call: (began: number) => Promise<unknown>): Promise<void> => {
      const began = performance.now();
      await call(began);
      times[kind].push(performance.now() - began);
    };
    const calls: Promise<void>[] = [];
    for (const start = performance.now(); calls.length < 2 * duration * WRITES_PER_SECOND;) {
      const key = keyOf(KEY_STRIDE * ++writes);
      const isWrite = calls.length % 2 === 0;
      calls.push(
        isWrite
          ? timed('write', (began) => map.set([key, String(began)], LONG_DEADLINE))
          : timed('read', () => map.get(key, LONG_DEADLINE)),
      );
      await sleep(Math.max(0, start + (500 * calls.length) / WRITES_PER_SECOND - performance.now()));
    }
    await Promise.all(calls);
    return { write: latenciesOf(times.write), read: latenciesOf(times.read) };
  };

  try {
    await offer(warmup);
    const before = await offer(seconds);
    const firstResults = Array.from(
      { length: count },
      (_, i) =>
        new Promise<void>((emitted, failed) =>
          watch$(map, 'get', keyOf(i)).subscribe({
            next: (began) => void [delays.push(performance.now() - Number(began)), emitted()],
            error: failed,
          }),
        ),
    );
    await Promise.all(firstResults);
    await offer(warmup);
    delays.length = 0;
    const after = await offer(seconds);
    while (delays.length === 0) await sleep(10);
    return { before, after: { ...after, emission: latenciesOf(delays) } };
  } finally {
    await node.stop();
  }
};
