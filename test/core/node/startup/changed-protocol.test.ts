import { group, MemoryStorage, memoryStorage, multiPaxos, type Part, type ReplicatedClient, register } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { type Command, counterAt } from '../../../support/counters.js';
import { startSingleNode } from '../../../support/virtual-cluster.js';

const started = (storage: MemoryStorage, part: Part) => startSingleNode(memoryStorage(storage), part);

type Counters = ReturnType<typeof group<ReplicatedClient<Command, number, 'total' | 'nonsense', number>>>;

const counter = counterAt('a');
const changes: readonly (readonly [from: string, to: string, before: Counters, after: Part])[] = [
  ['multiPaxos', 'epaxos', group('x', multiPaxos(), counter), group('x', epaxos(counter, undefined, { confirm: false }))],
  ['epaxos', 'multiPaxos', group('x', epaxos(counter, undefined, { confirm: false })), group('x', multiPaxos(), counter)],
  ['multiPaxos', 'fastPaxos', group('x', multiPaxos(), counter), group('x', fastPaxos(), counter)],
  ['multiPaxos', 'register', group('x', multiPaxos(), counter), group('x', register())],
];

test.each(changes)(
  'data of %s are refused by %s and left intact, and the error explains how to change the protocol',
  async (_from, _to, before, after) => {
    const storage = new MemoryStorage();
    const first = await started(storage, before);
    expect(await first.of(before).submit({ add: 1 })).toBe(1);
    await first.stop();
    await expect(started(storage, after)).rejects.toMatchObject({
      code: expect.stringMatching(/^(CHANGED_PROTOCOL|CHANGED_ACCEPTORS|UNKNOWN_FORMAT)$/),
      message: expect.stringMatching(/(Restore the previous protocol|switch back).*docs\/change-a-deployment\.md/),
    });
    await (await started(storage, before)).stop();
  },
);
