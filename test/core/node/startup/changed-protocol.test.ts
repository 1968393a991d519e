import {
  colocated,
  group,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type ReplicatedClient,
  register,
  startNode,
} from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { fastPaxos } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { type Command, counterAt } from '../../../support/counters.js';
import { LONG_DEADLINE } from '../../../support/single-node.js';

type Part = Parameters<typeof startNode>[1];

const started = (storage: MemoryStorage, part: Part) =>
  startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(storage), part);

type Counters = ReturnType<typeof group<ReplicatedClient<Command, number, 'total' | 'nonsense', number>>>;

const counter = counterAt('a');
const ways: readonly (readonly [from: string, to: string, before: Counters, after: Part])[] = [
  ['multiPaxos', 'epaxos', group('x', multiPaxos(), counter), group('x', epaxos(counter))],
  ['epaxos', 'multiPaxos', group('x', epaxos(counter)), group('x', multiPaxos(), counter)],
  ['multiPaxos', 'fastPaxos', group('x', multiPaxos(), counter), group('x', fastPaxos(), counter)],
  ['multiPaxos', 'register', group('x', multiPaxos(), counter), group('x', register())],
];

test.each(ways)('data of %s are refused by %s, which names the way to change the protocol, and stay', async (_from, _to, before, after) => {
  const storage = new MemoryStorage();
  const first = await started(storage, before);
  expect(await first.of(before).submit({ add: 1 }, LONG_DEADLINE)).toBe(1);
  await first.stop();
  await expect(started(storage, after)).rejects.toMatchObject({
    code: expect.stringMatching(/^(CHANGED_PROTOCOL|CHANGED_ACCEPTORS|UNKNOWN_FORMAT)$/),
    message: expect.stringMatching(/(Restore the previous protocol|switch back).*docs\/change-a-deployment\.md/),
  });
  await (await started(storage, before)).stop();
});
