import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { colocated, MemoryNetwork, memoryTransport, replicated, startNode } from 'synod';
import { oneFileStorage } from './one-file-storage.ts';

const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });
const cluster = colocated(['a']);
const directory = await mkdtemp(join(tmpdir(), 'synod-example-'));

// Each start recovers the total from the file.
for (const start of [1, 2, 3]) {
  const node = await startNode({ self: 'a', cluster }, memoryTransport(new MemoryNetwork()), oneFileStorage({ directory }), counter);
  console.log(`start ${start}: total ${await node.of(counter).add(2, { deadline: 60_000 })}`);
  await node.stop();
}
await rm(directory, { recursive: true });
