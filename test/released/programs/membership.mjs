import { MemoryNetwork, memoryStorage, memoryTransport, replicated } from '@synod/core';
import { PATIENT, print, printOutcome, startQuietNode, startThreeNodes, stopAll } from './support/index.mjs';

const counter = replicated({ initial: { total: 40 }, commands: { add: (value, by) => (value.total += by) } });
const network = new MemoryNetwork();
const [a, b, c] = await startThreeNodes([counter], network);
print('first write', await a.of(counter).add(2, PATIENT));
const join = [a.members.list().find(({ node }) => node === 'a').at];

const d = await startQuietNode({ self: 'd', join }, memoryTransport(network), memoryStorage(), counter);
await d.members.change({ add: ['d'], remove: ['c'] });
print(
  'members',
  d.members.list().map(({ node, roles }) => [node, roles]),
);
const client = await startQuietNode({ self: 'web', join }, memoryTransport(network), counter);
await stopAll([b, c]);
print('write of a client that needs the new member', await client.of(counter).add(3, PATIENT));
await printOutcome('removal of every member', () => d.members.change({ remove: ['a', 'b', 'd'] }));
await stopAll([client, a, d]);
