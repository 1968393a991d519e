import { topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { expectServes, lastEra, repeatUntil } from '../../../membership-helpers.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

const besideWitness = (): ScriptedCluster => {
  const t = new ScriptedCluster({ topology: topology({ A: ['*'], B: ['*'], W: ['acceptor'] }), newcomers: ['D'] });
  t.deliverAll().elect('A', 'A', 'B', 'W').runFor(300).submit('A', 'begun');
  return t.runFor(1500);
};

/** Runs until the new era has a leader, and then empties `node` before it has saved the snapshot that the change needs. */
const loseDataDuringChange = (t: ScriptedCluster, node: string): void => {
  t.mute(`A→${node}`, 'synod:reconfigurationSnapshotRequest');
  repeatUntil(
    () => lastEra(t, 'A', 'lead') === 1,
    () => t.runFor(20),
  );
  t.runFor(500).wipe(node).heal().runFor(10_000);
};

const substitutesIn = (t: ScriptedCluster) => t.traced.filter(({ event }) => event === 'substitute');

describe('beside a witness', () => {
  test('a replaced node that loses its data again completes the change only after a new request to replace it', () => {
    const t = besideWitness().wipe('B').runFor(3000);
    const first = t.changeMembers('A', { replace: ['B'] });
    loseDataDuringChange(t, 'B');
    expect([t.outcome(first), substitutesIn(t)]).toEqual([undefined, []]);
    const second = t.changeMembers('B', { replace: ['B'] });
    t.runFor(10_000);
    expect([t.outcome(second), substitutesIn(t)]).toMatchObject(['done', [{ era: 1, of: 'B' }]]);
    expect(expectServes(t.crash('A').runFor(5000), 'B', 'later')).toEqual(['begun', 'later']);
  });

  test('a founder that loses its data during an addition can be replaced, but not by a request that must wait', () => {
    const t = besideWitness().runFor(3000);
    const addition = t.changeMembers('A', { add: ['D'] });
    loseDataDuringChange(t, 'B');
    t.changeMembers('D', { replace: ['B'], add: ['absent'] }, 5000);
    t.runFor(10_000);
    expect([t.outcome(addition), substitutesIn(t)]).toEqual([undefined, []]);
    const replacement = t.changeMembers('D', { replace: ['B'] });
    t.runFor(10_000);
    expect([t.outcome(addition), t.outcome(replacement)]).toEqual(['done', 'done']);
    expect(expectServes(t.crash('A').runFor(5000), 'B', 'later')).toEqual(['begun', 'later']);
  });
});
