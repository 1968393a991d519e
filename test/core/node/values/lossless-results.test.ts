import { msgpack, multiPaxos, replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { decodeOutcomes, encodeOutcomes } from '../../../../packages/core/src/replication/log/batch-encoding.js';
import { Cluster, type Followed, follow, type Part } from '../cluster.js';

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

/** What JavaScript calls data, and msgpack does not keep. */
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
  function: [() => 1, 'answer is a function'],
  method: [{ f: () => 1 }, 'answer.f is a function'],
  error: [{ why: [new Error('bad')] }, 'answer.why[0] is an Error'],
  symbol: [Symbol('s'), 'answer is a symbol'],
  promise: [{ later: Promise.resolve(1) }, 'answer.later is a Promise'],
  pattern: [new Map([['like', /x/]]), 'answer.get("like") is a RegExp'],
} as const;

/** Each also as a part of the value, and with a change of it. */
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
    tellNoData: (value: Value, name: keyof typeof NO_DATA) => {
      value.count++;
      return NO_DATA[name][0];
    },
    count: (value: Value) => ++value.count,
    item: () => ({ item: new Item(), next: () => 1 }),
    join: (value: Value, name: string) => ((value.kept.all ??= new Set()) as Set<string>).add(name),
  },
  reads: {
    kept: (value: Value, name: string) => value.kept[name],
    noData: (_: unknown, name: keyof typeof NO_DATA) => NO_DATA[name][0],
    total: (value: Value) => value.count,
  },
};

const answering = () => replicated(OPTIONS);

const deployed = (part: Pick<ReturnType<typeof answering>, 'group'> & Part = answering()) => {
  const cluster = new Cluster();
  for (const self of ['a', 'b', 'c']) cluster.add(self, part);
  cluster.run(2000);
  const all = (begun: Followed<unknown>[]): unknown[] => {
    cluster.run(500);
    return begun.map(({ value, error }) => error ?? value);
  };
  const client = cluster.node('a').of(part.group);
  return {
    cluster,
    /** At the same moment, so that they come in one batch. */
    submit: (...calls: [string, unknown?][]) => all(calls.map((call) => follow(client.submit$(call)))),
    query: (...calls: [string, unknown?][]) => all(calls.map((call) => follow(client.query$(call)))),
    /** The results that somebody is told who follows the group at another node. */
    changes: async () => {
      const told: unknown[] = [];
      const reading = cluster
        .node('b')
        .of(part.group)
        .changes$()
        .subscribe(({ result }) => told.push(result));
      for (let i = 0; i < 20; i++) {
        cluster.run(100);
        await Promise.resolve();
      }
      reading.unsubscribe();
      return told;
    },
  };
};

test('callers get all that JavaScript calls data as it was, of commands and of reads', () => {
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

test('a command that answers with a part of the value answers as it was then', () => {
  const { submit } = deployed();
  expect(submit(['join', 'ada'], ['join', 'bob'], ['count'])).toEqual([new Set(['ada']), new Set(['ada', 'bob']), 1]);
});

test('an answer that is no data is refused with its place, and the command was executed', () => {
  const { submit, query, cluster } = deployed();
  const entries = Object.entries(NO_DATA);
  const answers = submit(...entries.map(([name]): [string, unknown] => ['tellNoData', name]), ['count']);
  expect(answers.pop()).toBe(entries.length + 1);
  for (const [i, [name, [, place]]] of entries.entries()) {
    expect(answers[i]).toMatchObject({ name: 'ResultWithheldError', code: 'RESULT_TOO_LARGE' });
    expect((answers[i] as Error).message).toContain(
      `the command ["tellNoData", "${name}"] has an answer that is no data: ${place}. Allowed`,
    );
    expect((answers[i] as Error).message).toContain('The command was executed');
    const [asked] = query(['noData', name]) as [Error];
    expect(asked).toMatchObject({ name: 'QueryError', code: 'QUERY_FAILED' });
    expect(asked.message).toContain(`the query ["noData", "${name}"] has an answer that is no data: ${place}. Allowed`);
  }
  expect(query(['total'])).toEqual([entries.length + 1]);
  expect(cluster.log.filter((line) => line.includes('threw'))).toEqual([]);
});

test('an instance of a class is answered as its data, and functions beside data are left out', () => {
  const { submit } = deployed();
  expect(submit(['item'])).toStrictEqual([{ item: { price: 5 } }]);
});

test('those who follow the group are told exact answers', async () => {
  const { submit, changes } = deployed();
  submit(['tell', 'map'], ['tellNoData', 'error'], ['count'], ['tell', 'large']);
  expect(await changes()).toStrictEqual([DATA.map, undefined, 3, DATA.large]);
});

test('until the log is upgraded, programs without "reads" get the answers of earlier releases', async () => {
  const { reads: queries, ...rest } = OPTIONS;
  const { submit, query, changes } = deployed(replicated({ ...rest, queries, protocol: multiPaxos({ format: 7 }) }));
  expect(submit(['tell', 'set'], ['tell', 'zero'], ['tellNoData', 'error'], ['tellNoData', 'function'], ['tell', 'large'])).toEqual([
    ['ada'],
    0,
    { why: [['Error', 'bad', undefined]] },
    undefined,
    DATA.large,
  ]);
  expect(query(['noData', 'method'])).toEqual([{ f: undefined }]);
  expect(await changes()).toEqual([['ada'], 0, { why: [['Error', 'bad', undefined]] }, undefined, DATA.large]);
});

test('versions that know no exact answers read what they always read', () => {
  const exact = new Uint8Array([1]);
  const outcomes = [
    { ok: true, bytes: Uint8Array.from(msgpack().encode({ a: 1 })), exact },
    { ok: true, bytes: Uint8Array.from(msgpack().encode(2)) },
    { ok: true, bytes: Uint8Array.from(msgpack().encode(undefined)), noData: exact },
  ];
  const encoded = encodeOutcomes(outcomes);
  expect(decodeOutcomes(encoded)).toEqual(outcomes);
  // The count, then the same bytes as ever.
  const before = encodeOutcomes(outcomes.map(({ ok, bytes }) => ({ ok, bytes })));
  expect([...encoded.subarray(4, before.length)]).toEqual([...before.subarray(4)]);
  // What comes behind is no result for them.
  expect(encoded[before.length]).toBeGreaterThan(2);
});

test('an exact answer may be as large as any other', () => {
  const answer = (size: number): Map<string, string> => new Map([['text', 'x'.repeat(size)]]);
  const { submit, query } = deployed(
    replicated({
      protocol: multiPaxos({ resultBytes: 10_000 }),
      initial: {},
      commands: { tell: (_, size: number) => answer(size) },
      reads: { read: (_, size: number) => answer(size) },
    }),
  );
  // Twice this has no room, so what older versions read is left out.
  expect(submit(['tell', 9_900])).toEqual([answer(9_900)]);
  expect(query(['read', 9_900], ['read', 10], ['read', 9_900])).toEqual([answer(9_900), answer(10), answer(9_900)]);
  expect(submit(['tell', 10_000], ['tell', 10])).toEqual([expect.objectContaining({ code: 'RESULT_TOO_LARGE' }), answer(10)]);
  expect(query(['read', 10_000])).toEqual([expect.objectContaining({ code: 'QUERY_FAILED' })]);
});

test('until the log is upgraded, a Map as an argument is refused, or arrives as an object in programs without "reads"', () => {
  const protocol = multiPaxos({ format: 7 });
  const names = new Map([['ada', 1]]);
  const { submit, query } = deployed(replicated({ ...OPTIONS, protocol }));
  const refused = (what: string) =>
    expect.objectContaining({ code: 'NOT_PLAIN_DATA', message: expect.stringMatching(`^${what}\\[1\\] is a Map .*call upgrade\\(\\)`) });
  expect(submit(['count'], ['join', names], ['count'])).toEqual([1, refused('command'), 2]);
  expect(query(['kept', names])).toEqual([refused('query')]);
  const older = deployed(
    replicated({
      protocol,
      initial: { names: {} },
      commands: { join: (value, all: Map<string, number>) => Object.keys(Object.assign(value.names, all)) },
      queries: { keys: (_, all: Map<string, number>) => Object.keys(all) },
    }) as never,
  );
  expect(older.submit(['join', names])).toEqual([['ada']]);
  expect(older.query(['keys', names])).toEqual([['ada']]);
});
