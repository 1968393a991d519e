import {
  colocated,
  group,
  type MemberChanges,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type RunningNode,
  startNode,
} from 'synod';
import { counter } from './composition.ts';

const counters = group('counters', multiPaxos(), counter);

/** On an overloaded machine, a call may take longer than the default deadline of 5 s. */
const LONG_DEADLINE = { deadline: 60_000 };

const network = new MemoryNetwork();
const nodes = new Map<string, RunningNode>();

/** A joining node needs the name of one member; over ZeroMQ that would be an address. */
const join = async (self: string): Promise<void> => {
  const [member] = nodes.keys();
  nodes.set(self, await startNode({ self, join: [member as string] }, memoryTransport(network), memoryStorage(), counters));
};

/** A change completes only when the removed nodes are no longer needed, so they can then be shut down. */
const change = async (changes: MemberChanges): Promise<void> => {
  const { add = [], remove = [] } = changes;
  for (const self of add) await join(self);
  await entryNode.members.change(changes);
  entryNode = [...nodes.values()].at(-1) as RunningNode;
  for (const self of remove) {
    await nodes.get(self)?.stop();
    nodes.delete(self);
  }
  console.log(`${[...nodes.keys()].join(' ')}: ${added} additions so far, the longestMs took ${Math.ceil(longestMs)} ms`);
};

// The node that receives all requests: always one that stays a member.
let entryNode = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(network), memoryStorage(), counters);
nodes.set('a', entryNode);

// A client increments the counter throughout, and would notice any refusal or unknown outcome.
let added = await entryNode.of(counters).submit({ add: 1 }, LONG_DEADLINE);
let longestMs = 0;
let growing = true;
const adding = (async () => {
  while (growing) {
    const startedAt = performance.now();
    await entryNode.of(counters).submit({ add: 1 }, LONG_DEADLINE);
    longestMs = Math.max(longestMs, performance.now() - startedAt);
    added++;
  }
})();

// Growing from one node needs `force`: if the second node were lost during the change, nothing could ever be decided again.
await change({ add: ['b'], force: true });
await change({ add: ['c'] });
await change({ add: ['d', 'e'] });
// Replace all machines while the cluster keeps serving.
for (const [old, next] of [...'abcde'].map((old, i) => [old, 'vwxyz'[i]] as const)) await change({ add: [next as string], remove: [old] });

growing = false;
await adding;
console.log(`${added} were added, and the new nodes count ${await entryNode.of(counters).query('total', LONG_DEADLINE)}`);
for (const node of nodes.values()) await node.stop();
