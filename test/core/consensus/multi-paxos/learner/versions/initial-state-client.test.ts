import { colocated, msgpack } from '@synod/core';
import { describe, expect, test, vi } from 'vitest';
import { DeletedVersionError } from '../../../../../../packages/core/src/replication/initial-snapshot.js';
import { barrierEntry, NEWEST_FORMAT } from '../../../../../../packages/core/src/replication/log/entry.js';
import { initialStateEntries } from '../../../../../../packages/core/src/replication/log/initial-state-assembler.js';
import type { RoleBench } from '../../../role-bench.js';
import { feed, LOG, startLearner, transfer, upToDate } from '../learner-bench.js';
import { replicaOf } from '../log-fixtures.js';

const query = (t: RoleBench, index: number): RoleBench =>
  t.receive({ kind: 'query', origin: 'b', id: 1, index, queries: [msgpack().encode(0)] });

describe('while the log has only a part of the initial state, a learner', () => {
  const PARTS = initialStateEntries(barrierEntry(0, '1.a', NEWEST_FORMAT, 1), { version: 1, chunks: [msgpack().encode(['initial'])] }, 4);
  const feedParts = (t: RoleBench, first: number, end = PARTS.length): RoleBench =>
    t.receive({ kind: 'chosen', first, entries: PARTS.slice(first, end), commit: end }, 'acceptor@a');

  test('asks the leaders for it every 500 ms, however many entries arrive in between', () => {
    const t = feedParts(startLearner(), 0, 1);
    t.now = 400;
    expect(feedParts(t, 1, 2).timers.initialState).toBe(100);
    for (const now of [500, 1000])
      expect([t.fire('initialState').receiversOf('synod:initialStateRequest'), t.now]).toEqual([['leader@a', 'leader@b', 'leader@c'], now]);
    feedParts(t, 2).fire('initialState');
    expect([t.take('synod:initialStateRequest', 'snapshotRequest'), t.timers.initialState]).toEqual([[], undefined]);
  });

  test('answers no linearizable read', () => {
    const t = query(feedParts(startLearner(), 0, 1), 1);
    expect([t.take('synod:queryResults').length, feedParts(t, 1).take('synod:queryResults').length]).toEqual([0, 1]);
  });
});

test('the learner of a value answers no linearizable read before its first entry', () => {
  const replica = replicaOf();
  vi.spyOn(replica, 'isValue', 'get').mockReturnValue(true);
  const t = query(startLearner({ replica }), 0);
  expect([t.take('synod:queryResults').length, feed(t, 0, 1).take('synod:queryResults').length]).toEqual([0, 1]);
});

describe('if the log starts in a deleted version, a learner', () => {
  const blocked = (nodes = ['a', 'b', 'c']): RoleBench => {
    const replica = replicaOf();
    vi.spyOn(replica, 'execute').mockImplementation(() => {
      throw new DeletedVersionError(1, 2);
    });
    return feed(startLearner({ replica, placed: colocated(nodes) }), 0, LOG.length);
  };

  test('installs the snapshot of a peer, and then requests no other', () => {
    const t = transfer(upToDate(), blocked());
    expect([t.gauges.applied, t.fire('initialState').take('snapshotRequest'), t.timers.initialState]).toEqual([LOG.length, [], undefined]);
  });

  test('asks the next peer only once a transfer has failed, and reports why it is waiting', () => {
    const t = blocked();
    const requests = t.fire('initialState').take('snapshotRequest');
    expect(requests).toMatchObject([{ to: 'learner@b' }]);
    t.receive({ kind: 'synod:snapshotSizeOrGone', transfer: requests[0]?.transfer as number, bytes: 0 }, 'learner@b');
    expect(t.gauges.catchingUp).toContain('a version of the state machine that this program no longer contains');
    expect(t.fire('initialState').receiversOf('snapshotRequest')).toEqual(['learner@c']);
  });

  test('stops if it has no peer', () => {
    expect(() => blocked(['a'])).toThrow(expect.objectContaining({ code: 'MISSING_VERSION' }));
  });
});
