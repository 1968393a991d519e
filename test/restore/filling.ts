/** A program that stores arrays until its small heap is nearly full and a command is refused. */
export const FILLING = `
import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, stateMachine } from '@synod/core';
const lists = [];
const list = group('list', multiPaxos(), stateMachine(() => ({
  apply: (length) => (length === 0 ? (lists.length = 0) : lists.push(new Array(length).fill(length))),
  query: () => lists.length,
  snapshot: () => [],
  restore: () => {},
  removes: (length) => length === 0,
})));
const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), list);
const client = node.of(list);
const options = { deadline: 60_000 };
const add = () => client.submit(50_000, options);
try {
  // Yield to the event loop between commands, as a network client would.
  for (;;) await add().then(() => new Promise(setImmediate));
} catch (error) {
  console.log(error.code);
}
console.log((await client.query('length', options)) > 50 ? 'reads continue' : 'it was refused too early');
await client.submit(0, options);
while (await add().then(() => false, () => true)) await client.query('length', options);
console.log('there is room again');
process.exit();
`;
