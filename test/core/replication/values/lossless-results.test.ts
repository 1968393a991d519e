import { msgpack, multiPaxos, type Part, replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { decodeOutcomes, encodeOutcomes } from '../../../../packages/core/src/replication/log/batch-encoding.js';
import { type Followed, follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

class Item {
  readonly price = 5;
  readonly describe = (): string => `for ${this.price}`;
  isCheap(): boolean {
    return this.price < 10;
  }
}

const ada = { name: 'ada' };
const itself: { inner?: object } = {};
itself.inner = itself;

/** JavaScript data that plain MessagePack does not preserve. */
const DATA = {
  map: new Map<unknown, unknown>([
    ['ada', 1],
    [ada, new Set([1, 'two'])],
  ]),
  set: new Set(['ada']),
  bytes: new Uint8Array([1, 2]),
  inBytes: { parts: [new Uint8Array([1]), new Uint8Array(0)], at: new Date(5) },
  floats: new Float32Array([1.5]),
  large: 2n ** 70n,
  zero: -0,
  hole: Object.assign(new Array(3), { 0: 1, 2: 3 }),
  proto: JSON.parse('{"__proto__": {"a": 1}}'),
  itself,
  nothing: undefined,
  half: '\ud83d',
};

const NO_DATA = {
  function: [() => 1, 'result is a function'],
  method: [{ f: () => 1 }, 'result.f is a function'],
  error: [{ why: [new Error('bad')] }, 'result.why[0] is an Error'],
  symbol: [Symbol('s'), 'result is a symbol'],
  promise: [{ later: Promise.resolve(1) }, 'result.later is a Promise'],
  pattern: [new Map([['like', /x/]]), 'result.get("like") is a RegExp'],
} as const;

/** The commands return each sample directly, and also as a part of the value. */
interface Value {
  count: number;
  kept: Record<string, unknown>;
}

const OPTIONS = {
  initial: { count: 0, kept: {} } as Value,
  commands: {
    tell: (value: Value, name: keyof typeof DATA) => {
      value.count++;
      return DATA[name];
    },
    keep: (value: Value, name: keyof typeof DATA) => {
      value.kept[name] = DATA[name];
      return value.kept[name];
    },
    tellNoData: (value: Value, name: keyof typeof NO_DATA): unknown => {
      value.count++;
      return NO_DATA[name][0];
    },
    count: (value: Value) => ++value.count,
    item: (): unknown => ({ item: new Item(), next: () => 1 }),
    join: (value: Value, name: string) => ((value.kept.all ??= new Set()) as Set<string>).add(name),
  },
  reads: {
    kept: (value: Value, name: string) => value.kept[name],
    noData: (_: unknown, name: keyof typeof NO_DATA): unknown => NO_DATA[name][0],
    total: (value: Value) => value.count,
  },
};

const answering = () => replicated(OPTIONS);
const inFormat11 = () => replicated({ ...OPTIONS, protocol: multiPaxos({ format: 11 }) });

const deployed = (part: Pick<ReturnType<typeof answering>, 'group'> & Part = answering()) => {
  const cluster = new VirtualCluster({ parts: [part] }).startAll();
  const all = (calls: Followed<unknown>[]): unknown[] => {
    cluster.run(500);
    return calls.map(({ value, error }) => error ?? value);
  };
  const client = cluster.node('a').of(part.group);
  return {
    cluster,
    /** Submits the calls together, so that they form one batch. */
    submit: (...calls: [string, unknown?][]) => all(calls.map((call) => follow(client.submit$(call)))),
    query: (...calls: [string, unknown?][]) => all(calls.map((call) => follow(client.query$(call)))),
    /** Returns the results in the change feed of another node. */
    changes: async () => {
      const results: unknown[] = [];
      const reading = cluster
        .node('b')
        .of(part.group)
        .changes$()
        .subscribe(({ result }) => results.push(result));
      for (let i = 0; i < 20; i++) {
        cluster.run(100);
        await Promise.resolve();
      }
      reading.unsubscribe();
      return results;
    },
  };
};

test('commands and reads return every kind of JavaScript data unchanged', () => {
  const { submit, query } = deployed();
  const names = Object.keys(DATA) as (keyof typeof DATA)[];
  for (const name of names) {
    expect(submit(['tell', name])).toStrictEqual([DATA[name]]);
    expect(submit(['keep', name])).toStrictEqual([DATA[name]]);
  }
  const values = Object.values(DATA);
  expect(submit(...names.map((name): [string, unknown] => ['tell', name]))).toStrictEqual(values);
  expect(query(...names.map((name): [string, unknown] => ['kept', name]))).toStrictEqual(values);
});

test('a result that is part of the value shows the value as that command left it', () => {
  const { submit } = deployed();
  expect(submit(['join', 'ada'], ['join', 'bob'], ['count'])).toEqual([new Set(['ada']), new Set(['ada', 'bob']), 1]);
});

test('in log format 11, a result that is not plain data is withheld with its path, although the command was executed', () => {
  const { submit, query, cluster } = deployed(inFormat11());
  const entries = Object.entries(NO_DATA);
  const answers = submit(...entries.map(([name]): [string, unknown] => ['tellNoData', name]), ['count']);
  expect(answers.pop()).toBe(entries.length + 1);
  for (const [i, [name, [, place]]] of entries.entries()) {
    expect(answers[i]).toMatchObject({ name: 'ResultWithheldError', code: 'RESULT_TOO_LARGE' });
    expect((answers[i] as Error).message).toContain(`the command returned a result that is not serializable: ${place}. A result may`);
    expect((answers[i] as Error).message).toContain('The command was executed');
    const [asked] = query(['noData', name]) as [Error];
    expect(asked).toMatchObject({ name: 'QueryError', code: 'QUERY_FAILED' });
    expect(asked.message).toContain(`the query returned a result that is not serializable: ${place}. A result may`);
  }
  expect(query(['total'])).toEqual([entries.length + 1]);
  expect(cluster.log.filter((line) => line.includes('threw'))).toEqual([]);
});

test('in log format 11, a class instance in a result arrives as its data, and functions beside data are omitted', () => {
  const { submit } = deployed(inFormat11());
  expect(submit(['item'])).toStrictEqual([{ item: { price: 5 } }]);
});

test('the change feed has lossless results', async () => {
  const { submit, changes } = deployed();
  submit(['tell', 'map'], ['tellNoData', 'error'], ['count'], ['tell', 'large']);
  expect(await changes()).toStrictEqual([DATA.map, 2, DATA.large]);
});

test('releases without lossless results can still decode the outcomes', () => {
  const exact = new Uint8Array([1]);
  const outcomes = [
    { ok: true, bytes: Uint8Array.from(msgpack().encode({ a: 1 })), exact },
    { ok: true, bytes: Uint8Array.from(msgpack().encode(2)) },
    { ok: true, bytes: Uint8Array.from(msgpack().encode(undefined)), noData: exact },
  ];
  const encoded = encodeOutcomes(outcomes);
  expect(decodeOutcomes(encoded)).toEqual(outcomes);
  // After the count, the bytes are the same as in earlier releases.
  const before = encodeOutcomes(outcomes.map(({ ok, bytes }) => ({ ok, bytes })));
  expect([...encoded.subarray(4, before.length)]).toEqual([...before.subarray(4)]);
  // Earlier releases do not mistake the following bytes for a result.
  expect(encoded[before.length]).toBeGreaterThan(2);
});

test('a lossless result has the same size limit as any other', () => {
  const answer = (size: number): Map<string, string> => new Map([['text', 'x'.repeat(size)]]);
  const { submit, query } = deployed(
    replicated({
      protocol: multiPaxos({ resultBytes: 10_000 }),
      initial: {},
      commands: { tell: (_, size: number) => answer(size) },
      reads: { read: (_, size: number) => answer(size) },
    }),
  );
  // Both encodings together exceed the limit, so the one for earlier releases is omitted.
  expect(submit(['tell', 9_900])).toEqual([answer(9_900)]);
  expect(query(['read', 9_900], ['read', 10], ['read', 9_900])).toEqual([answer(9_900), answer(10), answer(9_900)]);
  expect(submit(['tell', 10_000], ['tell', 10])).toEqual([expect.objectContaining({ code: 'RESULT_TOO_LARGE' }), answer(10)]);
  expect(query(['read', 10_000])).toEqual([expect.objectContaining({ code: 'QUERY_FAILED' })]);
});
