import { calm } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import type { Query } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { counters } from '../../../../support/counters.js';
import { editMessagesOf } from '../../../../support/faulty-client.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';
import { feed, LOG, startLearner } from './learner-bench.js';

const SEQUENTIAL = { consistency: 'sequential' } as const;

const setUp = async () => {
  const cluster = new VirtualCluster({ parts: [counters], network: calm }).startAll();
  const web = cluster.start('web').of(counters);
  await cluster.settle(web.submit({ add: 3 }));
  return { cluster, web };
};

test("a client's read beyond the log leaves no member catching up", async () => {
  const { cluster, web } = await setUp();
  const stop = editMessagesOf<Query>('web', 'query', (query) => ({ ...query, index: query.index + 1e9 }));
  await expect(cluster.settle(web.query('total', SEQUENTIAL))).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  stop();
  for (const id of ['a', 'b', 'c']) expect(cluster.node(id).status().groups.counters?.catchingUp).toBeUndefined();
  expect(await cluster.settle(web.query('total', SEQUENTIAL))).toBe(3);
});

describe('a learner that is asked for slots that only a client reports', () => {
  const query = (id: number, bytes = 1): Query => ({
    kind: 'query',
    origin: 'web',
    id,
    index: LOG.length,
    queries: [new Uint8Array(bytes)],
  });
  const lagging = () => feed(startLearner(), 0, LOG.length - 1).clear();
  const answered = (t: ReturnType<typeof lagging>): number[] =>
    feed(t, LOG.length - 1, LOG.length)
      .take('synod:queryResults')
      .map(({ id }) => id);

  test('asks its peers in turn, and counts them as chosen only once a peer has confirmed that', () => {
    const t = lagging().receive(query(7), 'proposer@web');
    expect(t.fire('catchUp').fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual(['learner@b', 'learner@c']);
    expect(t.gauges.chosen).toBe(LOG.length - 1);
    t.receive({ kind: 'synod:catchUpResponse', first: LOG.length - 1, entries: LOG.slice(-1), commit: LOG.length }, 'learner@c');
    expect(t.gauges.chosen).toBe(LOG.length);
  });

  test('stops asking, and drops the query, if no peer has them', () => {
    const t = feed(startLearner(), 0, LOG.length - 2)
      .receive(query(7), 'proposer@web')
      .clear();
    t.now += 11_000;
    expect(t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual([]);
    expect(t.timers).not.toHaveProperty('catchUp');
    expect(answered(feed(t, LOG.length - 2, LOG.length - 1))).toEqual([]);
  });

  test('keeps room for the queries of the leader', () => {
    const t = lagging();
    for (let id = 1; id <= 4; id++) t.receive(query(id, 16 << 20), 'proposer@web');
    expect(answered(t.receive(query(5), 'leader@b'))).toEqual([1, 2, 5]);
  });
});
