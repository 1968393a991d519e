import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { WAIT_TIMEOUT_MS } from '../../support/probe.js';

const CORE = new URL('../../../packages/core/dist/index.js', import.meta.url).href;
const THREADS = new URL('../../../packages/threads/dist/index.js', import.meta.url).href;

/** Two groups whose state is buffers, which are outside V8's heap. The command 0 deletes them. */
const GROUPS = `
import { group, multiPaxos, stateMachine } from '${CORE}';
const buffers = (name) => group(name, multiPaxos(), stateMachine(() => {
  const kept = [];
  return {
    apply: (bytes) => (bytes === 0 ? (kept.length = 0) : kept.push(new Uint8Array(bytes))),
    query: () => kept.length,
    snapshot: () => [],
    restore: () => {},
    removes: (bytes) => bytes === 0,
  };
}));
export const left = buffers('left');
export const right = buffers('right');
`;

const program = (threadCount: number): string => `
import { colocated, MemoryFullError, MemoryNetwork, memoryBudget, memoryStorage, memoryTransport, startNode } from '${CORE}';
import { threads } from '${THREADS}';
import { left, right } from './groups.mjs';
const parts = ${threadCount} === 0 ? [] : [threads(${threadCount}, new URL('groups.mjs', import.meta.url))];
const options = { self: 'a', cluster: colocated(['a']) };
const node = await startNode(options, memoryTransport(new MemoryNetwork()), memoryStorage(), memoryBudget(200e6), left, right, ...parts);
const clients = [node.of(left), node.of(right)];
const patient = { deadline: 60_000 };
const memoryBecomes = (isFull) => new Promise((resolve) => node.status$.subscribe((status) => status.memory?.isFull === isFull && resolve(status)));
// Neither group exceeds the budget alone.
for (const client of clients) await client.submit(110e6, patient);
const { memory } = await memoryBecomes(true);
console.log('limit ' + memory.limitBytes);
const error = await clients[0].submit(1, patient).catch((thrown) => thrown);
console.log(error instanceof MemoryFullError && error.code);
await clients[1].submit(0, patient);
await memoryBecomes(false);
console.log('buffers: ' + (await clients[0].submit(1, patient)));
process.exit();
`;

test.each([0, 2])('the groups of a node with %i worker threads share one budget, which a deletion frees', async (threadCount) => {
  const folder = await directory();
  await writeFile(join(folder, 'groups.mjs'), GROUPS);
  await writeFile(join(folder, 'main.mjs'), program(threadCount));
  const { stdout } = await promisify(execFile)(process.execPath, [join(folder, 'main.mjs')], { timeout: WAIT_TIMEOUT_MS });
  expect(stdout).toBe('limit 200000000\nOVERLOADED\nbuffers: 2\n');
});
