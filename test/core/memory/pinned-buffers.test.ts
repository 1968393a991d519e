import { MemoryStorage } from '@synod/core';
import { firstValueFrom, Subscriber } from 'rxjs';
import { expect, test } from 'vitest';
import { type Watch, WatchedRead } from '../../../packages/core/src/consensus/multi-paxos/client/watches/watched-read.js';
import { Backlog } from '../../../packages/core/src/consensus/multi-paxos/leader/phase-2/backlog.js';
import { ParkedReads } from '../../../packages/core/src/consensus/multi-paxos/learner/watches/parked-reads.js';
import { WatchBudget } from '../../../packages/core/src/consensus/multi-paxos/learner/watches/watch-budget.js';
import { Kind } from '../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import { unpinned } from '../../../packages/core/src/encoding/unpinned.js';
import { msgpack } from '../../../packages/core/src/replication/codec.js';
import { encodeOutcomes } from '../../../packages/core/src/replication/log/batch-encoding.js';

const OUTCOME = { ok: true, bytes: Uint8Array.of(7) };
const viewOfSlab = (): Uint8Array => new Uint8Array(65_536).subarray(100, 200);
const excessOf = (bytes: Uint8Array | undefined): number | undefined => bytes && bytes.buffer.byteLength - bytes.length;

test('only a view of a much larger buffer is copied', () => {
  const payload = new Uint8Array(10_000).subarray(100);
  expect(unpinned(payload)).toBe(payload);
  expect(excessOf(unpinned(Buffer.from('from the pool').subarray(1)))).toBe(0);
});

test('a replica keeps only the result of a parked read', () => {
  const reads = new ParkedReads({ next: 1 }, () => OUTCOME, new WatchBudget(), 1e6);
  const subscription = reads.subscribe({ onResult: () => {}, onEvicted: () => {} }, 1, Uint8Array.of(1), 0);
  reads.runNext('prompt');
  expect([subscription?.read.result, excessOf(subscription?.read.result)]).toEqual([encodeOutcomes([OUTCOME]), 0]);
});

test('a watch keeps only its last result', () => {
  const watch: Watch = { subscriber: new Subscriber({ next: () => {}, error: () => {}, complete: () => {} }), position: 0 };
  new WatchedRead(1, Uint8Array.of(1), msgpack()).deliver(encodeOutcomes([OUTCOME]), 0, 1, [watch]);
  expect(excessOf(watch.last)).toBe(0);
});

test('a leader proposes commands without the frame of their request', () => {
  const backlog = new Backlog(undefined as never, { send: () => {} } as never, { slots: 10, bytes: 1e6 });
  backlog.queueRequest({ kind: Kind.request, origin: 'b', session: 1, seq: 1, floor: 1, hops: 0, learner: '', payload: viewOfSlab() }, 0);
  const [request] = backlog.takeFitting({ openSlots: 0, openBytes: 0, next: 0 }, 0, { decide: () => 'propose', onProposed: () => {} });
  expect(excessOf(request?.payload)).toBe(0);
});

test('a memory storage keeps records and checkpoints without their slabs', async () => {
  const storage = new MemoryStorage();
  const open = () => firstValueFrom(storage.open({ cluster: 'c', node: 'a', newGeneration: 'g' }));
  await open();
  storage.checkpoint('g/learner', 0, [viewOfSlab()]).subscribe();
  storage.append([{ role: 'g/learner', bytes: viewOfSlab() }]);
  storage.close();
  const { checkpoint = [], records = [] } = (await open()).roles.get('g/learner') ?? {};
  expect([...checkpoint, ...records].map(excessOf)).toEqual([0, 0]);
});
