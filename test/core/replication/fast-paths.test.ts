import { expect, test } from 'vitest';
import { ballotField } from '../../../packages/core/src/consensus/ballot.js';
import { acceptorWire } from '../../../packages/core/src/consensus/multi-paxos/messages/acceptor.js';
import { leaderWire } from '../../../packages/core/src/consensus/multi-paxos/messages/leader.js';
import { recordOf } from '../../../packages/core/src/consensus/storage-records.js';
import { ByteReader } from '../../../packages/core/src/encoding/byte-reader-writer.js';
import { type Field, index, message, u32 } from '../../../packages/core/src/encoding/field-codecs.js';
import { DurationHistogram } from '../../../packages/core/src/operations/monitoring/duration-histogram.js';
import { batchOf } from '../../../packages/core/src/replication/codec.js';
import { entriesField } from '../../../packages/core/src/replication/log/entry.js';
import { SessionTable } from '../../../packages/core/src/replication/log/session-table.js';
import { partitionCodec } from '../../../packages/core/src/replication/partitions/codecs.js';
import { Adopter } from '../../../packages/core/src/replication/values/adopter.js';
import { TrackedValue } from '../../../packages/core/src/replication/values/tracked-value.js';
import { argumentCodec } from '../../../packages/core/src/replication/values/value-codecs.js';

test('the specialized phase 2 codecs produce the same bytes as the generic ones', () => {
  const check = <M>(value: M, codec: Field<M>, generic: Field<M>): void => {
    const bytes = recordOf(0, generic, value);
    expect(recordOf(0, codec, value)).toEqual(bytes);
    expect(codec.read(new ByteReader(bytes.subarray(1)))).toEqual(value);
  };
  const ballot = { round: 3, node: 'abc' };
  const accept: ReturnType<typeof acceptorWire.accept.read> = { kind: 'accept', ballot, first: 9, commit: 7, truncate: 5, entries: [] };
  check(
    accept,
    acceptorWire.accept,
    message<typeof accept>('accept', { ballot: ballotField, first: index, commit: index, truncate: index, entries: entriesField }),
  );
  const accepted: ReturnType<typeof leaderWire.accepted.read> = { kind: 'accepted', ballot, first: 9, count: 2 };
  check(accepted, leaderWire.accepted, message<typeof accepted>('accepted', { ballot: ballotField, first: index, count: u32 }));
});

test('repeated writes in one slot have the digest of the same writes in separate slots, and roll back', () => {
  type Fields = Record<string, unknown>;
  const writes = ['a', 'b', 'a'].flatMap((key) =>
    [1, 2, 2, 0, -0, 0.5, Number.NaN, Number.NaN, 'x', 3, 4, undefined, 5, 6].map((value) => ({ key, value })),
  );
  const run = (commands: typeof writes, end: 'commit' | 'rollback' | 'commit each') => {
    const tracked = new TrackedValue(new Adopter().adopt({ a: 0, b: 0 }), {});
    tracked.begin();
    for (const { key, value } of commands) {
      tracked.run((state) => (value === undefined ? delete (state as Fields)[key] : ((state as Fields)[key] = value)));
      if (end !== 'commit each') continue;
      tracked.commit();
      tracked.begin();
    }
    tracked[end === 'rollback' ? end : 'commit']();
    return [Object.entries(tracked.root as Fields), tracked.takeWriteDigest()];
  };
  for (const commands of [writes, writes.filter(({ value }) => value !== undefined)]) {
    expect(run(commands, 'commit')).toEqual(run(commands, 'commit each'));
    expect(run(commands, 'rollback')).toEqual(run([], 'commit'));
  }
});

test('a batch of a shared log has the same bytes with and without a trimming join', () => {
  const inner = argumentCodec('command');
  const wrapped = { ...inner, batch: { ...batchOf(inner), join: (encoded: readonly Uint8Array[]) => batchOf(inner).join(encoded) } };
  const long = 'x'.repeat(100);
  for (const commands of [[1], [long], [long, 1], [long, long, 'short text'], [1, new Map([[1, 2]])]]) {
    const calls = commands.map((call, i) => ({ partition: 300 + i, call }));
    expect(batchOf(partitionCodec(inner)).encodeAll(calls)).toEqual(batchOf(partitionCodec(wrapped)).encodeAll(calls));
  }
});

test('a session that is used before and after another opens is evicted last', () => {
  const table = new SessionTable({ sessions: 2, bytes: 100, outstanding: 10 });
  table.admit(table.open('a', 1), 1, 1);
  table.open('b', 2);
  table.admit(1, 2, 1);
  table.open('c', 3);
  expect(table.summaries.map(({ id }) => id)).toEqual([1, 3]);
});

test('the bucket of a duration does not depend on the previous duration', () => {
  const histogram = new DurationHistogram();
  for (const ms of [9000, 0.2, 0.21, 0.2, 0, 5000, 0.1]) histogram.add(ms);
  expect(histogram.ranges).toEqual([2, 2, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1]);
});
