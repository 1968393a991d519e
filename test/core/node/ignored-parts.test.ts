import { group, initialMembers, localReplica, memoryStorage, multiPaxos, type Part, partitioned, register, tracing } from '@synod/core';
import { election, Proposals, replicatedLog } from '@synod/core/multi-paxos';
import { epaxos } from '@synod/epaxos';
import { fastSynod, mostVotes, recovery } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { fastPaxosLog } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { counter, counters } from '../../support/counters.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const warningsWith = (...parts: Part[]): readonly string[] => {
  const cluster = new VirtualCluster({ parts });
  cluster.start('a');
  return cluster.log;
};

const preferA = election(() => ['a']);
const besidesOwnRole = replicatedLog({ ...fastPaxosLog(), besides: { learner: () => expect.unreachable() } });
const withPhase2 = replicatedLog({ name: 'variant/1', base: fastPaxosLog(), phase2: (leader) => new Proposals(leader) });

test.each<[string, Part[], string]>([
  ['a strategy in a group without a log', [group('one', fastSynod(), recovery(mostVotes))], 'ignores recovery(…)'],
  [
    'a strategy under EPaxos',
    [group('g', epaxos(counter, undefined, { confirm: false }), preferA)],
    'group g: epaxos/1 ignores election(…)',
  ],
  ['a local replica under EPaxos', [group('g', epaxos(counter, undefined, { confirm: false }), localReplica())], 'ignores localReplica()'],
  ['a state machine in a register', [group('g', register(), counter)], 'ignores a state machine'],
  ['phase 2 of a variant whose base has its own', [group('g', withPhase2, counter)], 'ignores the option phase2'],
  ['handlers for a role that the variant replaces', [group('g', besidesOwnRole, counter)], 'ignores the option besides.learner'],
  ['a storage in a group', [group('g', multiPaxos(), counter, memoryStorage())], 'a storage is a part of the group'],
  ['a group in a group', [group('g', multiPaxos(), counter, counters)], 'another group is a part of the group'],
  ['tracing in each partition', [partitioned('p', 3, multiPaxos(), counter, tracing('rules'))], 'group p-3-0 and 2 more: tracing(…)'],
  ['initial members in the node', [counters, initialMembers(['a'])], 'initialMembers(…) is a part of the node'],
  ['a protocol in the node', [counters, multiPaxos()], 'a protocol is a part of the node'],
  ['a strategy in a node without a log', [group('g', register()), preferA], 'election(…) is a part of the node'],
])('%s causes one warning', (_, parts, text) => {
  expect(warningsWith(...parts)).toEqual([expect.stringContaining(text)]);
});

test('parts that take effect cause no warning, also if a group inherits them from its node', () => {
  expect(
    warningsWith(
      counters,
      group('keys', register()),
      group('e', epaxos(counter, undefined, { confirm: false })),
      preferA,
      tracing('rules'),
    ),
  ).toEqual([]);
  expect(warningsWith(group('g', multiPaxos(), counter, preferA, localReplica(), initialMembers(['a', 'b', 'c'])))).toEqual([]);
});
