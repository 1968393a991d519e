import { colocated, createNode, group, MemoryNetwork, memoryStorage, memoryTransport, quorums, stateMachine } from '@synod/core';
import { EntryType, emptyEntry } from '@synod/core/consensus';
import { type Invariant, listWorkload, RecordingMachine, rough, simulate } from '@synod/core/simulation';
import { CollisionRate, type FastQuorums, fastMode, fastPaxos, type RecoveryRule, recovery } from '@synod/fast-paxos';
import { fastPaxosCoverage, fastPaxosInvariants } from '@synod/fast-paxos/simulation';
import { logStorage } from '@synod/storage-file/log';
import { describe, expect, test } from 'vitest';
import { homeQuorums, roundRobin } from '../../examples/fast-paxos-plugin/src/index.js';
import { counter } from '../support/counters.js';

const topology = colocated(['a', 'b', 'c', 'd', 'e']);
const HOME = ['a', 'b', 'c'];

test('colliding nodes win in turn, in whatever order their votes arrived', () => {
  const votes = ['b', 'a'].map((origin) => ({ value: { ...emptyEntry(EntryType.Noop, 0), origin }, voters: new Set([origin]) }));
  const at = { round: 1, node: 'a' };
  for (const order of [votes, votes.toReversed()])
    expect([0, 1, 2].map((slot) => roundRobin({ slot, at, votes: order })?.value.origin)).toEqual(['a', 'b', 'a']);
});

test('fast quorums of any two home nodes are refused at startup, with a counterexample', () => {
  const anyTwo: FastQuorums = (members) => ({
    ...homeQuorums(HOME)(members),
    isFast: (nodes) => HOME.filter((node) => nodes.has(node)).length >= 2,
  });
  const counters = group('counters', fastPaxos(), counter, quorums(anyTwo));
  const create = () => createNode({ self: 'a', cluster: topology }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);
  expect(create).toThrow(
    expect.objectContaining({ code: 'BAD_QUORUMS', message: expect.stringMatching(/phase-1 quorum .* fast quorums/) }),
  );
});

describe('in the simulator, a recovery rule', () => {
  const simulateWith = (rule: RecoveryRule) => {
    const settings = { fast: { collisions: 0.9 } };
    const keptOpen = fastMode((options) => new CollisionRate(options));
    const warnedNodes: string[] = [];
    const warnings: Invariant = {
      name: 'Warnings',
      watch: () => ({
        logged: (node, _level, message) => {
          if (message.startsWith('the recovery rule of group list')) warnedNodes.push(node);
        },
      }),
    };
    const { verdict, coverage, hash } = simulate({
      ...{ seed: 1, duration: 1000, clients: 8, topology, network: rough, workload: listWorkload(), coverage: fastPaxosCoverage },
      group: ({ recorder }) => {
        const list = stateMachine(() => new RecordingMachine(recorder));
        return group('list', fastPaxos(settings), list, quorums(homeQuorums(HOME)), recovery(rule), keptOpen);
      },
      storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
      invariants: [warnings, ...fastPaxosInvariants({ topology, settings, quorums: homeQuorums(HOME) })],
    });
    return { verdict, hash, warnedNodes, resolved: coverage['collision, pick free'] };
  };

  test('that returns a shallow copy behaves like the rule that returns the element', () => {
    const original = simulateWith(roundRobin);
    expect(original).toMatchObject({ verdict: { verdict: 'passed' }, warnedNodes: [] });
    expect(original.resolved).toBeGreaterThan(0);
    const copying: RecoveryRule = (collision) => {
      const winner = roundRobin(collision);
      return winner && { ...winner };
    };
    expect(simulateWith(copying)).toEqual(original);
  });

  test('that returns another entry is ignored, with one warning per node', () => {
    const { verdict, warnedNodes, resolved } = simulateWith(({ votes: [first] }) => first && { ...first, value: { ...first.value } });
    expect([verdict, resolved]).toEqual([{ verdict: 'passed' }, 0]);
    expect(warnedNodes).not.toEqual([]);
    expect(warnedNodes).toEqual([...new Set(warnedNodes)]);
  });

  test('that throws violates NoFailure, with its message', () => {
    const { verdict } = simulateWith(() => {
      throw new Error('no winner');
    });
    expect(verdict).toMatchObject({ verdict: 'violated', invariant: 'NoFailure', what: expect.stringContaining('no winner') });
  });
});
