import { expect, onTestFinished, test, vi } from 'vitest';
import { JoiningNodes } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/members/joining-nodes.js';
import { LeaderBench } from '../leader-bench.js';

test('a reported data directory counts from a leader role, but not from a proposer, which may be a client', () => {
  const announced = vi.spyOn(JoiningNodes.prototype, 'onAnnouncement');
  onTestFinished(() => announced.mockRestore());
  const response = { kind: 'tellNode', format: 4, clock: 7, generation: 'other' } as const;
  LeaderBench.active().receive(response, 'proposer@p').receive(response, 'leader@b');
  expect(announced.mock.calls).toEqual([['b', 'other']]);
});
