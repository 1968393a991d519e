import { colocated } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { NO_BALLOT } from '../../../../../../packages/core/src/consensus/ballot.js';
import type { LogEndRequest, Query } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { clusterOf } from '../../../membership-helpers.js';
import { readsOfB } from '../../../proposer-reads.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

const HELLO = ['hello from A', 'hello from B'];

/** A leads, and the last read of B got its index from a quorum. */
const served = (nodes = ['A', 'B', 'C']): ScriptedCluster => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B'], { topology: colocated(nodes), options: { reads: 'quorum' } });
  const first = t.query('B');
  expect(t.deliverAll().outcome(first)).toEqual(HELLO);
  return t;
};

describe('a read by quorum', () => {
  test('takes two message delays at any node, and no leader', () => {
    const t = served();
    const read = t.query('B');
    expect(t.onWire()).toEqual(['B→A synod:logEndRequest', 'B→C synod:logEndRequest']);
    t.deliver('B→C').deliver('C→B');
    expect(t.outcome(read)).toEqual(HELLO);
  });

  test('works without a leader, until the acceptors have had no leader contact for the maximum election timeout', () => {
    const t = served()
      .crash('A')
      .wait(DEFAULTS.election.max - 1)
      .lose('*→*');
    const read = t.query('B');
    t.deliver('B→C', 'synod:logEndRequest').deliver('C→B', 'synod:logEndResponse');
    expect(t.outcome(read)).toEqual(HELLO);
    t.wait(1).lose('*→*').query('B');
    t.deliver('B→C', 'synod:logEndRequest');
    expect(t.onWire()).toEqual(['B→A synod:logEndRequest']);
  });

  test('waits for the in-flight proposals of a crashed leader, which may have been chosen', () => {
    const t = served();
    t.submit('A', 'x');
    t.deliver('A→C', 'accept').crash('A').lose('*→*');
    const read = t.query('B');
    t.deliver('B→C').deliver('C→B');
    expect(t.outcome(read)).toBeUndefined();
    t.wait(1000).lose('*→*').elect('B', 'C').deliverAll('B', 'C');
    expect(t.outcome(read)).toEqual([...HELLO, 'x']);
  });

  test('waits for the barrier of a new leader, which may have recovered entries that the queried acceptors lack', () => {
    const t = served(['A', 'B', 'C', 'D', 'E']);
    t.submit('A', 'x');
    t.lose('A→*').wait(1000).lose('*→*').elect('B', 'A', 'C');
    expect(t.leads('B')).toBe(true);
    const accepts = t.hold('B→*', 'accept');
    const read = t.query('D');
    t.deliver('D→C,E', 'synod:logEndRequest').deliver('C,E→D', 'synod:logEndResponse');
    expect(t.outcome(read)).toBeUndefined();
    t.release(accepts).deliverAll().commit().deliverAll();
    expect(t.outcome(read)).toEqual([...HELLO, 'x']);
  });

  test('falls back to the leader if too few acceptors reply in time, and keeps using it until they reply again', () => {
    const t = served().mute('*→*', 'synod:logEndRequest');
    const read = t.query('B');
    expect(t.deliverAll().outcome(read)).toBeUndefined();
    t.wait(DEFAULTS.retry + 50).deliverAll();
    expect(t.outcome(read)).toEqual(HELLO);
    const next = t.query('B');
    expect(t.deliverAll().outcome(next)).toEqual(HELLO);
    t.heal().query('B');
    t.deliverAll().query('B');
    expect(t.onWire()).toEqual(['B→A synod:logEndRequest', 'B→C synod:logEndRequest']);
  });

  test('is not answered by a learner that knows a later era than that of the queried acceptors', () => {
    const t = clusterOf('ABC', 'D');
    t.changeMembers('A', { add: ['D'] });
    t.runFor(5000);
    for (const era of [0, 1]) {
      const quorumRead = { by: new Set(['A', 'C']), era, promised: NO_BALLOT };
      t.trigger('B', 'learner', { kind: 'query', origin: 'B', id: era, index: 0, queries: [], quorumRead } as Query);
    }
    expect(t.traced.filter(({ event }) => event === 'read by quorum')).toMatchObject([{ era: 1 }]);
  });

  test('is answered by the local learner even if it has lost its role, because the queried acceptors are not sent to other nodes', () => {
    const { reads, sent, call } = readsOfB({ reads: 'quorum' }, { belief: { learner: 'A' } });
    reads.start([call()]);
    const [[, { id }]] = sent as unknown as [[string, LogEndRequest]];
    for (const node of ['A', 'C']) reads.onLogEnd({ kind: 'synod:logEndResponse', id, end: 3, promised: NO_BALLOT }, node);
    expect(sent.at(-1)).toMatchObject(['B', { kind: 'query', index: 3, quorumRead: { by: new Set(['A', 'C']) } }]);
  });

  test('waits for the highest slot in which a queried acceptor has voted, regardless of the order of the replies', () => {
    for (const ends of [
      [3, 5],
      [5, 3],
    ] as const) {
      const { reads, sent, call } = readsOfB({ reads: 'quorum' });
      reads.start([call()]);
      const [[, { id }]] = sent as unknown as [[string, LogEndRequest]];
      reads.onLogEnd({ kind: 'synod:logEndResponse', id, end: ends[0], promised: NO_BALLOT }, 'A');
      reads.onLogEnd({ kind: 'synod:logEndResponse', id, end: ends[1], promised: NO_BALLOT }, 'C');
      expect(sent.at(-1)).toMatchObject(['B', { kind: 'query', index: 5 }]);
    }
  });

  test('uses only the leader during a membership change, and on a node without a learner', () => {
    for (const members of [{ membership: { newest: { era: 1 }, settled: { era: 0 } } }, { learners: ['A'] }]) {
      const { reads, sent, call } = readsOfB({ reads: 'quorum' }, { members });
      reads.start([call()]);
      expect(sent.map(([node, { kind }]) => `${kind} to ${node}`)).toEqual(['synod:readIndexRequest to A']);
    }
  });
});
