import { describe, expect, test } from 'vitest';
import { PromiseFetcher } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-1/promise-fetcher.js';
import type { Promise1b } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { LeaderBench } from '../leader-bench.js';

/** The slowest link needs 400 ms for a chunk. */
const nextBytes = 200_000;

describe('a promise fetcher', () => {
  /** Returns a fetcher that has requested the chunks 1 to 3 at the time 1000, and a function that delivers a chunk to it. */
  const started = () => {
    const fetcher = new PromiseFetcher('b', 9, 300, 1000);
    const receive = (chunk: number, at: number) => fetcher.onChunk({ chunk, windowEnd: chunk === 0 ? 1 : 4, nextBytes } as Promise1b, at);
    expect(receive(0, 1000)).toBe(1);
    return { fetcher, receive };
  };

  test('requests the next window once, when all chunks of the last have arrived in any order', () => {
    const { receive } = started();
    expect([3, 1, 0, 2, 2, 0].map((chunk) => receive(chunk, 1010))).toEqual([undefined, undefined, undefined, 4, undefined, undefined]);
  });

  test('requests a missing chunk again when a poll is answered after that chunk was due', () => {
    const { receive } = started();
    expect([receive(1, 1010), receive(3, 1020), receive(0, 1719), receive(0, 1720), receive(0, 1770)]).toEqual([
      ...[undefined, undefined, undefined],
      ...[2, undefined],
    ]);
  });

  test('allows for a link that has been slower than the slowest supported one', () => {
    const { receive } = started();
    expect([receive(1, 3000), receive(0, 7299), receive(0, 7300)]).toEqual([undefined, undefined, 2]);
  });

  test('backs off, and gives up on a window that never arrives', () => {
    const { fetcher, receive } = started();
    const requestedAt = Array.from({ length: 600 }, (_, i) => 1000 + 100 * i).filter((at) => receive(0, at) !== undefined);
    expect(requestedAt).toEqual([1700, 3100, 5900, 11_500]);
    expect([fetcher.hasFailed, fetcher.isInTransit(60_900)]).toEqual([true, false]);
  });

  test('excuses silence only for a retry interval and the time that the next chunk needs', () => {
    const { fetcher } = started();
    expect([1699, 1700].map((now) => fetcher.isInTransit(now))).toEqual([true, false]);
  });
});

test('a candidate polls a voter that sends windows, and keeps its backoff towards the others', () => {
  const t = new LeaderBench();
  const prepare = t.campaign();
  const requests = () => t.take('prepare').map(({ to, chunk }) => `${to} ${chunk}`);
  t.promise(prepare, 'b', { chunks: 9, windowEnd: 1, nextBytes });
  expect(requests()).toEqual(['acceptor@b 1']);
  expect(t.timers.scout).toBe(DEFAULTS.heartbeat);
  t.now += DEFAULTS.retry / 2 - 1;
  t.fire('scout');
  expect(requests()).toEqual(['acceptor@b 0']);
  t.now += 1;
  t.fire('scout');
  expect(requests()).toEqual(['acceptor@a 0', 'acceptor@c 0', 'acceptor@b 0']);
});
