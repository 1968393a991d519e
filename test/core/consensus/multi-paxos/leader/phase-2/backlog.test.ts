import { describe, expect, test } from 'vitest';
import {
  type Admission,
  Backlog,
  MAX_QUEUED_REQUESTS,
  ReadQueue,
  RequestQueue,
} from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/backlog.js';
import type { ReadIndexRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { sizeOfEntry } from '../../../../../../packages/core/src/replication/log/entry.js';
import { addressOf } from '../../../fixtures.js';
import { RoleBench } from '../../../role-bench.js';
import { requestOf } from '../leader-bench.js';
import { batchRequest, entryOfBytes, Phase2Bench } from '../phase-2-bench.js';

const ADMIT_ALL: Admission = { decide: () => 'propose', onProposed: () => {} };
const localRead = (id: number, origin = 'a'): ReadIndexRequest => ({ kind: 'synod:readIndexRequest', hops: 0, origin, id, queries: [] });

describe('the backlog of a leader', () => {
  test('limits the bytes of queued requests', () => {
    const large = entryOfBytes(33 * 1024 * 1024);
    const requests = new RequestQueue();
    expect([1, 2].map((seq) => requests.add(batchRequest(seq, large)))).toEqual([true, false]);
  });

  test('limits the number of queued requests, and does not count duplicates', () => {
    const requests = new RequestQueue();
    const request = batchRequest(1);
    for (let seq = 1; seq <= MAX_QUEUED_REQUESTS; seq++) requests.add({ ...request, seq });
    expect([requests.add(batchRequest(MAX_QUEUED_REQUESTS + 1)), requests.add(request), requests.size]).toEqual([
      false,
      true,
      MAX_QUEUED_REQUESTS,
    ]);
  });

  test('limits the number of queued reads', () => {
    const reads = new ReadQueue(2);
    for (const id of [1, 2, 3]) reads.add(localRead(id));
    expect(reads.takeAll().map(({ id }) => id)).toEqual([1, 2]);
  });

  test('schedules one flush per turn, and none while it is empty', () => {
    const leader = new Phase2Bench('a');
    const backlog = new Backlog(addressOf('a', 'leader'), leader.effects, DEFAULTS.window);
    backlog.scheduleFlush();
    expect(leader.sent).toEqual([]);
    backlog.queueRequest(batchRequest(1), 5);
    backlog.queueRead(localRead(1));
    expect(leader.sent).toEqual(['synod:flushProposals → a']);
    backlog.onFlushStarted();
    backlog.scheduleFlush();
    expect(leader.sent).toEqual(['synod:flushProposals → a']);
  });

  test('releases as many requests as fit in the window, and at least one if the window is empty', () => {
    const size = sizeOfEntry(batchRequest(1));
    const taken = (bytes: number, openBytes = 0): number => {
      const backlog = new Backlog(addressOf('a', 'leader'), new Phase2Bench('a').effects, { slots: 10, bytes });
      for (const seq of [1, 2, 3]) backlog.queueRequest(batchRequest(seq), 5);
      return backlog.takeFitting({ openSlots: 0, openBytes, next: 7 }, 0, ADMIT_ALL).length;
    };
    expect([taken(2 * size), taken(1), taken(1, 1)]).toEqual([2, 1, 0]);
  });

  test('is throttled for one second to the rate that a learner requested', () => {
    const backlog = new Backlog(addressOf('a', 'leader'), new Phase2Bench('a').effects, DEFAULTS.window);
    for (let seq = 1; seq <= 40; seq++) backlog.queueRequest(batchRequest(seq), 5);
    const taken = (now: number): number => backlog.takeFitting({ openSlots: 0, openBytes: 0, next: 7 }, now, ADMIT_ALL).length;
    // Ten requests per second.
    backlog.throttle.setLimit(10 * sizeOfEntry(batchRequest(1)), 1000);
    expect([1000, 1050, 1100, 1200, 1900].map(taken)).toEqual([0, 1, 0, 1, 1]);
    expect(taken(2000)).toBe(37);
  });
});

test('a request queue counts the bytes of each distinct request, until it is removed', () => {
  const queue = new RequestQueue();
  for (const seq of [1, 2, 2, 3]) queue.add(requestOf(seq));
  queue.remove(requestOf(1));
  expect(queue.bytes).toBe(2 * sizeOfEntry(requestOf(1)));
  expect([queue.takeAll().length, queue.bytes]).toEqual([2, 0]);
});

test('a backlog releases no more requests than the window has free slots', () => {
  const t = new RoleBench('leader');
  const backlog = new Backlog(t.context.self, t.effects, { slots: 3, bytes: 1000 });
  for (const seq of [1, 2, 3]) backlog.queueRequest(requestOf(seq), 5);
  expect(backlog.takeFitting({ openSlots: 1, openBytes: 0, next: 7 }, 0, ADMIT_ALL).map(({ seq }) => seq)).toEqual([1, 2]);
});
