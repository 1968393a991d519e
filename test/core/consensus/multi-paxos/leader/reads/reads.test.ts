import { colocated, topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { ReadIndexRounds } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/reads/read-index-rounds.js';
import { majority } from '../../../../../../packages/core/src/consensus/quorums/majority.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

/** Long enough for the acceptors to support another candidate, but too short for the leader to step down. */
const STILL_LEADING_MS = 410;

describe('a linearizable read', () => {
  test('is answered once a quorum has answered a heartbeat that was sent after it', () => {
    const t = ScriptedCluster.withLeader('A');
    t.wait(50);
    // A delayed reply to an earlier heartbeat does not confirm a later read.
    t.deliver('A→B,C', 'heartbeat');
    const early = t.hold('B,C→A', 'synod:heartbeatAck');
    const read = t.query('A');
    t.release(early);
    expect(t.outcome(read)).toBeUndefined();
    t.deliver('A→B', 'heartbeat').deliver('B→A', 'synod:heartbeatAck');
    expect(t.outcome(read)).toEqual(['hello from A']);
  });

  test('counts a node that answers twice once', () => {
    const t = ScriptedCluster.withLeader('A', ['A'], { topology: colocated(['A', 'B', 'C', 'D', 'E']) });
    const read = t.query('A');
    t.deliver('A→B', 'heartbeat');
    const heard = t.hold('B→A', 'synod:heartbeatAck');
    for (let i = 0; i < 3; i++) t.release(heard);
    expect(t.outcome(read)).toBeUndefined();
    t.deliver('A→C', 'heartbeat').deliver('C→A', 'synod:heartbeatAck');
    expect(t.outcome(read)).toEqual(['hello from A']);
  });

  test('is not confirmed by an acceptor that has promised a higher ballot', () => {
    const t = ScriptedCluster.withLeader('A');
    t.wait(STILL_LEADING_MS).lose('*→*');
    t.trigger('B', 'leader', { kind: 'electionTimer' }).deliver('B→C', 'probe').deliver('C→B', 'probed').deliver('B→C', 'prepare');
    const read = t.query('A');
    t.deliver('A→B,C', 'heartbeat');
    expect(t.onWire('B,C→A')).toContain('C→A nack');
    t.deliver('B,C→A', 'nack');
    expect(t.outcome(read)).toBeUndefined();
    expect(t.leads('A')).toBe(false);
  });

  test("at a follower is served once the leader's commit index is executed there", () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('A', 'x');
    // B votes, but has not received the commit index.
    t.deliver('A→B', 'accept').deliver('B→A', 'accepted');
    expect(t.outcome(x)).toBe(3);
    const read = t.query('B');
    t.deliver('B→A', 'synod:readIndexRequest');
    const commits = t.hold('A→B', 'heartbeat');
    t.deliver('A→C', 'heartbeat').deliver('C→A', 'synod:heartbeatAck').deliver('A→B', 'readIndex');
    expect(t.applied('B')).not.toContain('x');
    expect(t.outcome(read)).toBeUndefined();
    t.release(commits);
    expect(t.outcome(read)).toEqual(['hello from A', 'hello from B', 'x']);
  });

  test('waits until the barrier of a new leader is chosen, because only then does it know every chosen slot', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('A', 'x');
    t.deliver('A→C', 'accept').deliver('C→A', 'accepted');
    expect(t.outcome(x)).toBe(3);
    t.wait(1000).lose('*→*');
    t.crash('A').elect('B', 'C');
    expect(t.leads('B')).toBe(true);
    const accepts = t.hold('B→C', 'accept');
    const read = t.query('B');
    t.deliverAll('B', 'C').wait(60).deliverAll('B', 'C');
    expect(t.outcome(read)).toBeUndefined();
    t.release(accepts).deliverAll('B', 'C');
    expect(t.outcome(read)).toEqual(['hello from A', 'hello from B', 'x']);
  });

  test('costs one confirmation round for all reads of a turn', () => {
    const rounds = new ReadIndexRounds(majority(['a', 'b', 'c']).isPhase2);
    const read = (id: number) => ({ kind: 'synod:readIndexRequest', origin: 'a', id, hops: 0, queries: [] }) as const;
    const round = rounds.begin([read(1), read(2), read(3)], 7);
    expect(rounds.onHeartbeatAck('a', round, 9)).toEqual([]);
    expect(rounds.onHeartbeatAck('b', round, 9)).toMatchObject([{ commit: 7, end: 9, reads: [{ id: 1 }, { id: 2 }, { id: 3 }] }]);
    expect(rounds.onHeartbeatAck('c', round, 9)).toEqual([]);
  });

  test('is confirmed by the answer to a later heartbeat as well, and by none that was never sent', () => {
    const rounds = new ReadIndexRounds(majority(['a', 'b', 'c']).isPhase2);
    rounds.begin([{ kind: 'synod:readIndexRequest', origin: 'a', id: 1, hops: 0, queries: [] }], 7);
    const later = rounds.begin([], 0);
    rounds.onHeartbeatAck('a', later + 1, 9);
    expect(rounds.onHeartbeatAck('b', later, 9)).toEqual([]);
    expect(rounds.onHeartbeatAck('a', later, 9)).toMatchObject([{ commit: 7 }]);
  });

  test('at a node without a learner is answered by a remote learner', () => {
    const cluster = topology({ front: ['proposer', 'leader'], x: ['acceptor'], y: ['acceptor'], z: ['acceptor'], l: ['learner'] });
    const t = ScriptedCluster.withLeader('front', ['front'], { topology: cluster });
    const read = t.query('front');
    t.deliverAll();
    expect(t.outcome(read)).toEqual(['hello from front']);
  });
});

describe('the other reads', () => {
  test('sequential: sees everything that the callers of its node have seen, and only requests the commit index', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x');
    t.deliver('B→A', 'request').deliver('A→C', 'accept').deliver('C→A', 'accepted').deliver('A→B', 'reply');
    expect(t.outcome(x)).toBe(3);
    const [sequential, local] = [t.query('B', 'sequential'), t.query('B', 'local')];
    expect(t.onWire('B→*')).toEqual(['B→A synod:followerMustKeepUp', 'B→C synod:followerMustKeepUp']);
    expect(t.outcome(local)).toEqual(['hello from A', 'hello from B']);
    expect(t.outcome(sequential)).toBeUndefined();
    t.deliverAll();
    expect(t.outcome(sequential)).toEqual(['hello from A', 'hello from B', 'x']);
    t.query('B', 'sequential');
    expect(t.onWire('B→*')).toEqual([]);
  });

  test('sequential: sees everything that the callers of another node have seen, given their position', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const before = t.position('A');
    const x = t.submit('A', 'x');
    t.deliver('A→C', 'accept').deliver('C→A', 'accepted');
    expect(t.outcome(x)).toBe(3);
    const [seen, unseen] = [t.query('B', 'sequential', 5000, before), t.query('B', 'sequential', 5000, t.position('A'))];
    expect([t.outcome(seen), t.outcome(unseen)]).toEqual([['hello from A', 'hello from B'], undefined]);
    t.deliverAll().wait(10).deliverAll().wait(60).deliverAll();
    expect(t.outcome(unseen)).toEqual(['hello from A', 'hello from B', 'x']);
    expect(t.position('B')).toBeGreaterThanOrEqual(t.position('A'));
  });

  test.each(['sequential', 'linearizable'] as const)('%s: is refused at once if its position is of another group', (consistency) => {
    const t = ScriptedCluster.withLeader('A');
    const read = t.query('B', consistency, 5000, 1_000_000);
    t.deliverAll().wait(10).deliverAll().wait(60).deliverAll();
    expect(t.outcomeOf(read)).toMatchObject({
      code: 'BEYOND_THE_LOG',
      message: expect.stringMatching(/^atLeast is 1000000, but the log ends at \d+\. Pass a position returned by a client of this group$/),
    });
    t.deliverAll().wait(1000).deliverAll();
    expect(t.position('B')).toBeLessThan(1000);
  });

  test('local: is answered by a fully partitioned node', () => {
    const t = ScriptedCluster.withLeader('A').cut('*→C', 'C→*');
    const read = t.query('C', 'local');
    expect(t.outcome(read)).toEqual(['hello from A']);
  });
});
