import { topology } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { JoiningNodes } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/members/joining-nodes.js';
import { LeaderBench } from '../leader-bench.js';

const withNonVoters = () => LeaderBench.active({ topology: topology({ a: ['*'], b: ['*'], c: ['*'], l: ['leader'], r: ['proposer'] }) });

test('a reported data directory counts from an initial node without an acceptor, but not from a client', () => {
  const announced = vi.spyOn(JoiningNodes.prototype, 'onAnnouncement');
  onTestFinished(() => announced.mockRestore());
  const response = { kind: 'synod:nodeInfoResponse', format: 4, clock: 7, generation: 'other' } as const;
  withNonVoters().receive(response, 'proposer@p').receive(response, 'leader@l').receive(response, 'proposer@r');
  expect(announced.mock.calls).toEqual([
    ['l', 'other'],
    ['r', 'other'],
  ]);
});

test('a member without an acceptor is asked for its data directory to replace it, but not to add it again', () => {
  const request = { kind: 'changeMembers', origin: 'p', hops: 0, id: 7, add: [], remove: [], replace: [], force: false } as const;
  const bench = withNonVoters();
  expect(bench.receive({ ...request, add: ['r'] }, 'proposer@p').take('synod:nodeInfoRequest')).toEqual([]);
  expect(bench.receive({ ...request, id: 8, replace: ['r'] }, 'proposer@p').take('synod:nodeInfoRequest')).toMatchObject([
    { wantsGeneration: true },
  ]);
});
