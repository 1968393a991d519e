/** A program that is also the module of its threads. Prints the thread in which a command ran. */
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { colocated, MemoryNetwork, memoryStorage, memoryTransport, replicated, startNode } from '@synod/core';
import { threads } from '@synod/threads';

export const probe = replicated({ initial: {}, commands: { where: () => (isMainThread ? 'main' : 'worker') }, reads: {} });

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), probe, threads(1, import.meta.url)];
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);
  console.log(await node.of(probe).where(undefined, { deadline: 60_000 }));
  await node.stop();
}
