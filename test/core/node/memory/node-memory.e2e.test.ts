import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'vitest';
import { directory, run } from '../../../support/machine.js';

const CORE = new URL('../../../../packages/core/dist/index.js', import.meta.url).href;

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

const program = (module: string, threadCount: number): string => `
import { colocated, MemoryFullError, MemoryNetwork, memoryBudget, memoryStorage, memoryTransport, startNode } from '@synod/core';
import { threads } from '@synod/threads';
import { firstValueFrom, filter } from 'rxjs';
import { left, right } from '${module}';
const parts = ${threadCount} === 0 ? [] : [threads(${threadCount}, '${module}')];
const options = { self: 'a', cluster: colocated(['a']) };
const node = await startNode(options, memoryTransport(new MemoryNetwork()), memoryStorage(), memoryBudget(200e6), left, right, ...parts);
const clients = [node.of(left), node.of(right)];
const patient = { deadline: 60_000 };
const memoryBecomes = (isFull) => firstValueFrom(node.status$.pipe(filter(({ memory }) => memory.isFull === isFull)));
// Neither group exceeds the budget alone.
for (const client of clients) await client.submit(110e6, patient);
const { memory } = await memoryBecomes(true);
console.log('limit ' + memory.limitBytes);
const error = await clients[0].submit(1, patient).catch((thrown) => thrown);
console.log(error instanceof MemoryFullError && error.code);
await clients[1].submit(0, patient);
await memoryBecomes(false);
console.log('buffers: ' + (await clients[0].submit(1, patient)));
`;

test.each([0, 2])('the groups of a node with %i worker threads share one budget, which a deletion frees', async (threadCount) => {
  const file = join(await directory(), 'groups.mjs');
  await writeFile(file, GROUPS);
  const node = run(program(pathToFileURL(file).href, threadCount));
  await node.said('limit 200000000');
  await node.said('OVERLOADED');
  await node.said('buffers: 2');
});
