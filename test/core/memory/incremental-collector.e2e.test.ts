import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { WAIT_TIMEOUT_MS } from '../../support/probe.js';

const CORE = new URL('../../../packages/core/dist/index.js', import.meta.url).href;
const METER = new URL('../../../packages/core/dist/memory/heap-meter.js', import.meta.url).href;
const THREADS = new URL('../../../packages/threads/dist/index.js', import.meta.url).href;

/** A group that replaces one buffer of a ring with each command, and reports the collections of its own thread. */
const GROUP = `
import v8 from 'node:v8';
import vm from 'node:vm';
import { isMainThread } from 'node:worker_threads';
import { group, multiPaxos, stateMachine } from '${CORE}';
const seen = { isMainThread, started: 0, ended: 0, forced: 0, isMarkingObserved: false, isMarkingProfiled: false };
let profiler;
const { measureMemory } = vm;
vm.measureMemory = (options) => {
  seen.started++;
  seen.isMarkingObserved = false;
  (profiler = new v8.GCProfiler()).start();
  return measureMemory(options).then(() => {
    seen.isMarkingProfiled = profiler.stop().statistics.some(({ gcType }) => gcType === 'IncrementalMarking');
    process.emitWarning('a warning of the program', 'ExperimentalWarning');
    setTimeout(() => seen.ended++);
  });
};
new PerformanceObserver((list) => {
  for (const { detail } of list.getEntries()) {
    if (detail.kind === 8) seen.isMarkingObserved = true;
    if (detail.kind === 4 && detail.flags & 4) seen.forced++;
  }
}).observe({ entryTypes: ['gc'] });
export const ring = group('ring', multiPaxos(), stateMachine(() => {
  const buffers = [];
  let next = 0;
  return {
    apply: (count) => {
      if (seen.started === 0) do buffers[next++ % count] = new Uint8Array(1e6); while (next < count);
    },
    query: () => seen,
    snapshot: () => [],
    restore: () => {},
  };
}));
`;

const program = (threadCount: number): string => `
import { setTimeout as sleep } from 'node:timers/promises';
import { colocated, MemoryNetwork, memoryBudget, memoryStorage, memoryTransport, startNode } from '${CORE}';
import { threads } from '${THREADS}';
import { ring } from './group.mjs';
const parts = ${threadCount} === 0 ? [] : [threads(${threadCount}, new URL('group.mjs', import.meta.url))];
const options = { self: 'a', cluster: colocated(['a']) };
const node = await startNode(options, memoryTransport(new MemoryNetwork()), memoryStorage(), memoryBudget(200e6), ring, ...parts);
const client = node.of(ring);
const patient = { deadline: 60_000 };
let seen;
do {
  await client.submit(${threadCount === 0 ? 150 : 125}, patient);
  seen = await client.query(undefined, patient);
  await sleep(5);
} while (seen.ended === 0 || !seen.isMarkingObserved);
console.log(JSON.stringify(seen));
await node.stop();
`;

/** Forces one collection, and prints the number of full collections that have been forced a few turns later. */
const ONE_COLLECTION = `
import { heapMeter } from '${METER}';
let forced = 0;
new PerformanceObserver((list) => {
  forced += list.getEntries().filter(({ detail }) => detail.kind === 4 && detail.flags & 4).length;
}).observe({ entryTypes: ['gc'] });
heapMeter().collect();
for (let i = 0; i < 20; i++) await new Promise(setImmediate);
console.log(forced);
process.exit();
`;

const run = (...args: string[]) => promisify(execFile)(process.execPath, args, { timeout: WAIT_TIMEOUT_MS });

test('the collections end if V8 turns the minor ones into full ones, as it does near its heap limit', async () => {
  const { stdout } = await run('--gc-global', '--input-type=module', '--eval', ONE_COLLECTION);
  expect(Number(stdout)).toBe(2);
});

test.each([0, 1])('with %i worker threads, garbage beyond the budget is collected incrementally, without a warning', async (threads) => {
  const folder = await directory();
  await writeFile(join(folder, 'group.mjs'), GROUP);
  await writeFile(join(folder, 'main.mjs'), program(threads));
  const { stdout, stderr } = await run(join(folder, 'main.mjs'));
  expect(JSON.parse(stdout)).toMatchObject({ isMainThread: threads === 0, forced: 0, isMarkingProfiled: true });
  expect(new Set(stderr.match(/\w+Warning: .*/g))).toEqual(new Set(['ExperimentalWarning: a warning of the program']));
});
