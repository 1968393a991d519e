import { describe, expect, test, vi } from 'vitest';
import type { Query } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { feed, LOG, outvote, RepairableMachine, startLearner } from './learner-bench.js';
import { replicaOf } from './log-fixtures.js';

/** Longer than a time slice. */
const QUERY_MS = 30;
const QUERY = Uint8Array.of(7);

/** Starts a learner with slow queries that lacks the last slot of `LOG`. */
const setUp = () => {
  const replica = replicaOf(new RepairableMachine());
  const t = feed(startLearner({ replica }), 0, LOG.length - 1).clear();
  const runs = vi.spyOn(replica, 'query').mockImplementation((bytes) => {
    t.now += QUERY_MS;
    return { ok: true, bytes };
  });
  const send = (id: number, fields: Partial<Query> = {}) =>
    t.receive({ kind: 'query', origin: 'web', id, index: 1, queries: [QUERY], timeoutMs: 1000, ...fields }, 'leader@a');
  /** Runs all time slices, and returns the results and refusals. */
  const drain = (): string[] => {
    while ('querySlice' in t.timers) t.fire('querySlice');
    return t.take('synod:queryResults').flatMap(({ id, status = 'ok' }) => (status === 'queued' ? [] : `${id} ${status}`));
  };
  return { t, replica, runs, send, drain };
};

describe('a copy of a read', () => {
  test('is ignored while the read is queued or has just run, and answered later, because the result may be lost', () => {
    const { t, send, drain } = setUp();
    for (const id of [1, 2, 1, 2]) send(id);
    expect(drain()).toEqual(['1 ok', '2 ok']);
    send(2);
    expect(drain()).toEqual([]);
    t.now += 300;
    send(2);
    expect(drain()).toEqual(['2 ok']);
  });

  test('that waits for the log runs once, at the lowest index', () => {
    const { t, send, drain } = setUp();
    for (const extra of [5, 0, 0, 9]) send(1, { index: LOG.length + extra });
    feed(t, LOG.length - 1, LOG.length);
    expect(drain()).toEqual(['1 ok']);
  });

  test("differs from another proposer's read with the same id", () => {
    const { send, drain } = setUp();
    for (const origin of ['web', 'app']) send(1, { origin });
    expect(drain()).toEqual(['1 ok', '1 ok']);
  });
});

test('a read that is about to expire is shed only after a read with at least its timeout has expired', () => {
  const { t, runs, send, drain } = setUp();
  for (const [i, timeoutMs] of [1000, 1000, 500, 1000, 1000].entries()) send(i + 1, { timeoutMs });
  t.now += 100;
  send(6);
  send(7, { timeoutMs: 1050 });
  t.now += 850;
  expect(drain()).toEqual(['1 ok', '2 ok', '3 shed', '4 ok', '5 shed', '6 shed', '7 ok']);
  expect(runs).toHaveBeenCalledTimes(4);
});

test('a queued read does not run on a state that has since been found wrong', () => {
  const { replica, send, drain } = setUp();
  for (const id of [1, 2]) send(id);
  outvote(replica);
  expect(drain()).toEqual(['1 ok']);
});

describe('a read of an older release, which has no timeout,', () => {
  test('gets its results together and last to first, however long they take', () => {
    const { t, send } = setUp();
    send(1, { timeoutMs: undefined, queries: [QUERY, QUERY, QUERY] });
    expect(t.fire('querySlice').take('synod:queryResults')).toEqual([]);
    t.now += 9000;
    expect(t.fire('querySlice').take('synod:queryResults')).toMatchObject([{ first: 2 }, { first: 1 }, { first: 0 }]);
  });

  test('is dropped without a notice after the default timeout, and runs if its proposer still resends it', () => {
    const { t, send, drain } = setUp();
    for (const id of [1, 2]) send(id, { timeoutMs: undefined });
    t.now += 5000;
    expect(drain()).toEqual(['1 ok']);
    t.now += 300;
    send(2, { timeoutMs: undefined });
    expect(drain()).toEqual(['2 ok']);
  });
});
