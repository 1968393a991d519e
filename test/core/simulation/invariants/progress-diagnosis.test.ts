import type { GroupStatus, NodeStatus } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { describeDifferences, describeProgress } from '../../../../packages/core/src/simulation/invariants/progress-diagnosis.js';

describe('the diagnosis of an EventualProgress violation', () => {
  const machine = (id: string, group?: Partial<GroupStatus>, more: object = {}) => ({
    id,
    paused: false,
    node: group && {
      status: (): NodeStatus => ({
        node: id,
        state: 'running',
        groups: { list: { roles: [], ...group } },
        handled: 0,
        queue: 0,
        unsynced: 0,
        peers: {},
        lag: 0,
        counters: {},
        ...more,
      }),
    },
  });

  test('names the leader, the lagging nodes, and the pending work', () => {
    const reported = describeProgress([
      machine('a', { phase: 'active', ballot: '7.a', leader: 'a', chosen: 210, applied: 210, open: 3, waiting: 2 }, { unsynced: 4 }),
      machine('b', { phase: 'passive', ballot: '7.a', leader: 'a', chosen: 200, applied: 198 }),
      machine('c'),
    ]);
    expect(reported).toEqual([
      'a (ballot 7.a) leads; 210 slots are known to be chosen',
      'a: running, leads ballot 7.a, has executed 210 slots, 3 slots open, 2 requests waiting, 4 records not durable',
      'b: running, follows a (ballot 7.a), has executed 198 slots, 12 behind',
      'c: down',
    ]);
  });

  test('reports that there is no leader or several leaders, and which nodes may not vote', () => {
    const scouting = { ...machine('b', { phase: 'scouting', ballot: '9.b' }), paused: true };
    expect(describeProgress([machine('a', { phase: 'passive', formed: false }), scouting])).toEqual([
      'there is no leader; 0 slots are known to be chosen',
      'a: running, may not vote: not all acceptors have recorded its generation, knows of no leader',
      'b: paused, is campaigning (scouting)',
    ]);
    const rivals = [machine('a', { phase: 'active', ballot: '7.a' }), machine('b', { phase: 'active', ballot: '8.b' })];
    expect(describeProgress(rivals)[0]).toBe(
      'a (ballot 7.a) and b (ballot 8.b) both believe that they lead; 0 slots are known to be chosen',
    );
  });

  test('omits leaders for a leaderless protocol', () => {
    expect(describeProgress([machine('a', { applied: 3, chosen: 3 })])[0]).toBe('3 slots are known to be chosen');
  });

  test('reports replicas whose states differ because the state machine is not deterministic', () => {
    const replica = (id: string, applied: number, digest: number) => ({ id, running: true, applied, stateDigest: () => digest });
    const replicas = [replica('a', 7, 1), replica('b', 7, 2), replica('c', 7, 1), replica('d', 6, 3)];
    expect(describeDifferences(replicas)).toEqual([
      expect.stringMatching(/^all of a, c \| b have executed 7 slots, but their states differ/),
    ]);
    expect(describeDifferences(replicas.slice(2))).toEqual([]);
  });
});
