import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { writePages } from '../src/publish/pages.js';
import {
  ACTORS,
  CALLERS,
  FAILURES,
  mediansOf,
  PLAIN_SQLITE,
  type Point,
  REPLICATED,
  type Results,
  STORE,
  WATCH_ROWS,
} from '../src/publish/results.js';

const PAGE = 'docs/design/benchmarks.md';

const pointsOf = (system: string, perCaller: number, more: Partial<Point> = {}): Point[] =>
  CALLERS.map((callers) => ({ system, callers, perSecond: perCaller * callers, p50ms: 1.234, p99ms: 5.678, ...more }));

const STEADY = { callers: 1, perSecond: 5000, seconds: 300, p50ms: 4.44, p99ms: 55.5, p999ms: 666, failed: 7 };

const RESULTS: Results = {
  version: '0.0.0',
  method: 'Measured on a test machine.',
  products: [...pointsOf(PLAIN_SQLITE, 7000).slice(0, 1), ...pointsOf(REPLICATED, 1000)],
  etcd: [...pointsOf(STORE, 3, { isAfterIdle: true, p50ms: 4.2 }).slice(0, 1), ...pointsOf(STORE, 800), ...pointsOf('etcd 9.9.9', 400)],
  rivals: [
    ...pointsOf(STORE, 500, { isRead: false }),
    ...pointsOf('Redis 9.9.9', 250, { isRead: false }),
    ...pointsOf(STORE, 10, { isRead: true }),
  ],
  actors: [...pointsOf(`${ACTORS}, synchronous`, 40, { p50ms: 2.5 }), ...pointsOf('workerd 9.9.9, async', 20)],
  restate: [...pointsOf(`${ACTORS}, synchronous`, 150), ...pointsOf(`${ACTORS}, async`, 90), ...pointsOf('Restate 9.9.9', 30)],
  transports: [...pointsOf('TCP', 3, { ofTcp: 1, p50ms: 3 }), ...pointsOf('NATS', 2, { ofTcp: 0.667, ofBare: 0.9 })],
  networks: [
    ...pointsOf('carrier pigeon', 2, { delayMs: 30 }),
    ...pointsOf('`multiPaxos`, TCP', 5, { delayMs: 0, p50ms: 4 }),
    ...pointsOf('semaphore', 2, { delayMs: 0, p50ms: 6 }),
  ],
  watches: mediansOf([
    { ...STEADY, system: WATCH_ROWS.write, watches: 0, p50ms: 1.51 },
    { ...STEADY, system: WATCH_ROWS.write, watches: 7000 },
    { ...STEADY, system: WATCH_ROWS.emission, watches: 7000, perSecond: 130, p50ms: 8.26 },
  ]),
  failover: [
    ...pointsOf(FAILURES.crash, 1, { transport: 'tcp', longestMs: 123 }),
    ...pointsOf(FAILURES.hang, 1, { transport: 'tcp', longestMs: 456 }),
    ...pointsOf(FAILURES.hang, 1, { transport: 'nats', longestMs: 789 }),
  ],
  overloadMethod: 'Measured on a third machine.',
  overload: [
    { ...STEADY, system: STORE, offeredPerSecond: 200, perSecond: 190 },
    { ...STEADY, system: STORE, offeredPerSecond: 800, perSecond: 0 },
    { ...STEADY, system: STORE, offeredPerSecond: 200, perSecond: 170, isAfterOverload: true },
  ],
  pausesMethod: 'Measured on another machine.',
  pauses: [
    { ...STEADY, system: REPLICATED, entries: 1_000_000, elections: 2, forcedCollections: 3 },
    { ...STEADY, system: REPLICATED, entries: 1_000_000, p50ms: 4.41, p99ms: 120, elections: 0, forcedCollections: 3 },
    { ...STEADY, system: REPLICATED, entries: 1000, elections: 0, forcedCollections: 0 },
    { ...STEADY, system: 'etcd 9.9.9', entries: 1000, elections: 1 },
  ],
};

/** Writes the results into copies of the real pages, and returns a function that reads a file of the copy. */
const publish = (results: Results): ((path: string) => string) => {
  const root = mkdtempSync(join(tmpdir(), 'synod-pages-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const path of [PAGE, 'README.md']) cpSync(new URL(`../../../${path}`, import.meta.url), join(root, path));
  writePages(root, results);
  return (path) => readFileSync(join(root, path), 'utf8');
};

const blocksOf = (page: string): readonly string[] => page.match(/<!-- (?!end).*?<!-- end -->/gs) ?? [];

test('a full run replaces every block of the page and the README, and draws both charts', () => {
  const [before, after] = [publish({ version: '', method: '' }), publish(RESULTS)];
  for (const path of [PAGE, 'README.md']) expect(blocksOf(after(path)).filter((block) => before(path).includes(block))).toEqual([]);
  expect(after(PAGE)).toContain('| `replicated` | **1,000** (1.2 / 5.7) | **16,000** (1.2 / 5.7) |');
  expect(after(PAGE)).toContain('| carrier pigeon | not measured | not measured | **130** (1.2 / 5.7) |');
  expect(after(PAGE)).toContain('| semaphore | **0.4** (1.5) | not measured |');
  expect(after('README.md')).toContain("1.2 ms from the leader's process, and 3 ms from a follower's");
  expect(after('README.md')).toContain('2.0 times the rate of etcd 9.9.9 with 256 connections, and at 2.0 times');
  expect(after(PAGE)).toContain('idle seconds | ms |\n|---|---|\n| Synod store | 4.2 |');
  expect(after('README.md')).toContain('a durable actor takes 2.5 ms, and 256 callers reach 10,000 per second');
  expect(after('README.md')).toContain('3.0 times the rate of Restate 9.9.9');
  expect(after(PAGE)).toContain('| Its machine stops responding | 460; 460; 460; 460 |  | 790; 790; 790; 790 |');
  expect(after('README.md')).toContain(
    'takes 120 ms over TCP. If its machine stops responding, it takes 460 ms over TCP and 790 ms over NATS.',
  );
  expect(after(PAGE)).toContain('| NATS | **2** (1.2 / 5.7) | **130** (1.2 / 5.7) | 0.67; 0.67 | 0.90; 0.90 |');
  for (const [chart, lines] of [
    ['docs/throughput.svg', 6],
    ['docs/rivals.svg', 4],
  ] as const) {
    expect(after(chart).match(/<polyline points="(\d+,\d+ ?){4}"/g)).toHaveLength(lines);
    expect(after(chart)).not.toMatch(/NaN|undefined/);
  }
});

test('a run of one section keeps the other blocks', () => {
  const partial = { version: '', method: '' };
  const [before, after] = [publish(partial), publish({ ...partial, networks: RESULTS.networks ?? [] })];
  expect(blocksOf(after(PAGE)).filter((block) => !before(PAGE).includes(block))).toEqual([expect.stringContaining('<!-- networks -->')]);
  expect(after('README.md')).toBe(before('README.md'));
});

test('the section on pauses has one row for each system and size, and its own method', () => {
  const before = publish({ version: '' });
  const after = publish({ version: '', pauses: RESULTS.pauses ?? [], pausesMethod: 'Measured on another machine.' });
  const changed = blocksOf(after(PAGE)).filter((block) => !before(PAGE).includes(block));
  expect(changed.map((block) => block.split('\n').slice(4, -2))).toEqual([
    [
      '| `replicated` | 1,000 | 5,000 | 300 | 4.4 / 56 / 670 | 0 | 0 | 7 |',
      '| `replicated`, 2 runs | 1,000,000 | 5,000 | 300 | 4.4 / 56–120 / 670 | 0–2 | 3 | 7 |',
      '| etcd 9.9.9 | 1,000 | 5,000 | 300 | 4.4 / 56 / 670 | 1 |  | 7 |',
      '',
      'Measured on another machine.',
    ],
  ]);
});

test('the section on watches compares calls with and without them, and adds a headline', () => {
  const after = publish(RESULTS);
  expect(after(PAGE)).toContain(
    '| No watches | 7,000 watches |\n|---|---|---|\n| Write | 1.5 / 56 | 4.4 / 56 |\n| From the start of a write to its watch |  | 8.3 / 56 |',
  );
  const [headlines] = blocksOf(after('README.md'));
  expect(headlines).toMatch(/7,000 live reads .* 130 writes per second, .* 8\.3 ms/);
  expect(headlines!.match(/^- /gm)!.length).toBeLessThan(10);
});

test('the section on overload shows a rate without successes, and plots only the rising rates', () => {
  const after = publish(RESULTS);
  expect(after(PAGE)).toContain(
    '| 200 | 800 | 200 again |\n|---|---|---|---|\n| Synod store | **190** (4.4 / 56) | **0** | **170** (4.4 / 56) |',
  );
  expect(after('README.md')).toMatch(
    /overload of 800 calls .* completes 0 per second .* load is 190\. .* 200 per second, it completes 170, .* 4\.4 ms/,
  );
  expect(after('docs/overload.svg')).toContain('<polyline points="175,56 520,350"');
});

test('the rounds of a load are merged into the median of each figure', () => {
  const rounds = [9, 1, 2].flatMap((n) =>
    [false, true].map((isRead) => ({
      system: STORE,
      callers: 1,
      isRead,
      perSecond: isRead ? 10 * n : n,
      p50ms: 10 - n,
      p99ms: 20,
      ofTcp: n / 4,
    })),
  );
  expect(mediansOf(rounds)).toEqual([
    { system: STORE, callers: 1, isRead: false, perSecond: 2, p50ms: 8, p99ms: 20, ofTcp: 0.5 },
    { system: STORE, callers: 1, isRead: true, perSecond: 20, p50ms: 8, p99ms: 20, ofTcp: 0.5 },
  ]);
});
