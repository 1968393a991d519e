import { group, msgpack, multiPaxos, RefusedError, state } from '@synod/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readResults } from '../../../../packages/core/src/replication/log/batch-encoding.js';
import { encodeThrown } from '../../../../packages/core/src/replication/thrown-errors.js';
import { encodeData } from '../../../../packages/core/src/replication/values/compatible-data-encoding.js';
import { withLegacyTypes } from '../../../../packages/core/src/replication/values/legacy-types.js';
import { exactOutcome } from '../../../../packages/core/src/replication/values/lossless-results.js';
import { plainData } from '../../../../packages/core/src/replication/values/plain-data-codec.js';
import { losslessData, VALUE_CODECS } from '../../../../packages/core/src/replication/values/value-codecs.js';
import { CURRENT } from '../../../support/current-release.js';
import { VIEW_CLASSES } from '../../../support/data-samples.js';
import { LogBuilder, ReplicaDriver } from '../../../support/replica-driver.js';
import { FIRST_SEED } from '../../../support/tier.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';
import { DraftedState } from './drafted-state.js';

const points = () =>
  group(
    'points',
    multiPaxos(),
    state({
      initial: { last: [] as number[] },
      apply(value, command: { readonly at: ArrayLike<number> }) {
        value.last = Array.from(command.at);
        return value.last;
      },
      read: (value, _: 'last') => value.last,
    }),
  );

test('a Float64Array in a command arrives unchanged', () => {
  const handle = points();
  const cluster = new VirtualCluster({ parts: [handle] }).startAll();
  const client = cluster.node('a').of(handle);
  expect(cluster.outcome(client.submit$({ at: new Float64Array([1.5, 2.5]) }))).toEqual([1.5, 2.5]);
});

const SECRET = 0xa5;

/** Views whose own bytes all differ from `SECRET`, as do the low bytes of their elements. */
const anyView = fc
  .tuple(fc.constantFrom(...VIEW_CLASSES), fc.integer({ min: 1, max: 6 }), fc.constantFrom('class', 'subclass', 'disguise'))
  .map(([View, words, form]) => {
    const view = new (form === 'subclass' ? class extends View {} : View)(new Uint8Array(8 * words).fill(1).buffer);
    return form === 'disguise' && View !== DataView && !View.name.startsWith('Big')
      ? Object.setPrototypeOf(view, Uint8Array.prototype)
      : view;
  });

const anyData = fc.letrec((tie) => ({
  data: fc.oneof(
    { maxDepth: 2 },
    anyView,
    fc.constantFrom(1, 'a', '\ud800', new Date(0), new ArrayBuffer(3), new Temporal.Instant(1n), new Temporal.Duration(1)),
    fc.array(tie('data'), { maxLength: 2 }),
    tie('data').map((part) => new Map([['a', part]])),
    tie('data').map((part) => ({ toJSON: () => part })),
  ),
})).data;

const ENCODERS: Record<string, (data: unknown) => readonly (Uint8Array | undefined)[]> = {
  msgpack: (data) => [msgpack().encode(data)],
  'a batch': (data) => [msgpack().batch?.encodeAll([data])],
  plainData: (data) => [plainData('data').encode(data)],
  'a command of a value': (data) => [VALUE_CODECS.command.encode(data)],
  'the state of an actor': (data) => [losslessData('data').encode(data)],
  'a result': (data) => Object.values(exactOutcome(data, () => '', '')).filter((field) => field instanceof Uint8Array),
  'a result of a value': (data) => Object.values(exactOutcome(data, () => '', '', 'value')).filter((field) => field instanceof Uint8Array),
  'a thrown error': (data) => [encodeThrown('', { name: 'E', data })],
  'the writes of a draft and a snapshot': (data) => {
    const value = new DraftedState<{ data?: unknown }>({});
    // All drafts start in one buffer.
    value.draft((state) => void (state.data = new Uint8Array(1 << 12).fill(SECRET)));
    const { writes } = value.draft((state) => void (state.data = data));
    value.apply(writes);
    return [writes, ...(value.state.contents() ?? [])];
  },
  'log format 11': (data) => withLegacyTypes(() => encodeData(data)),
};

test.each(Object.entries(ENCODERS))('the encoder for %s emits no byte of an earlier call', async (_, encode) => {
  const property = fc.property(anyData, (data) => {
    // msgpackr restarts at the beginning of its buffer once that is half full, so these calls leave no other byte in it.
    for (let i = 0; i < 2; i++) for (const size of [1 << 14, 1 << 10]) msgpack().encode(new Uint8Array(size).fill(SECRET));
    try {
      for (const bytes of encode(data)) expect(bytes).not.toContain(SECRET);
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
    }
  });
  await fc.assert(property, { seed: FIRST_SEED, numRuns: 100 });
});

test.each(VIEW_CLASSES.map((View) => [View.name, View] as const))('%s comes back unchanged', (_, View) => {
  const { encode, decode } = VALUE_CODECS.command;
  const view = new View(Uint8Array.from({ length: 16 }, (_, i) => i).buffer);
  expect(decode(encode({ view }))).toStrictEqual({ view });
});

describe('a Float16Array that a command creates', () => {
  const vectors = () =>
    state({
      initial: { vector: undefined as Float16Array | undefined },
      apply: (value, first: number) => ({ vector: (value.vector = Float16Array.of(first, 2)) }),
      read: (value, query: 'numbers' | 'all') => (query === 'all' ? value : value.vector && [...value.vector]),
    });

  test('is stored in log format 11, truncated in its result, and a read of it fails', () => {
    const [driver, log] = [new ReplicaDriver(CURRENT, vectors()), new LogBuilder(CURRENT)];
    for (const entry of [log.barrier(11), log.open()]) driver.execute(entry);
    const results = readResults(driver.execute(log.batch([1.5])).results as Uint8Array);
    expect('outcomes' in results && results.outcomes.map(({ bytes }) => msgpack().decode(bytes))).toEqual([
      { vector: Buffer.of(1, 2, 0, 0) },
    ]);
    expect(driver.query('numbers')).toEqual([1.5, 2]);
    expect(() => driver.query('all')).toThrow('answer.vector is a Float16Array');
  });
});
