import { group, multiPaxos, type Node, replicated, silentLogger, state } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { describe, expect, test } from 'vitest';
import { DATA_TYPES } from '../../../../packages/core/src/replication/values/data-types.js';
import { pendingFieldsOf } from '../../../../packages/core/src/replication/values/initial-fields.js';
import { RecordedFields } from '../../../../packages/core/src/replication/values/recorded-fields.js';
import { ALLOWED, describeExactly, REFUSED, requestFields, VIEW_CLASSES } from '../../../support/data-samples.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

type Protocol = NonNullable<ReturnType<typeof replicated>['protocol']>;

/** `create` supplies the data that does not come from a caller. */
const cellOf = (create: () => unknown, initial: unknown = null, protocol: Protocol = multiPaxos()) =>
  replicated({
    protocol,
    initial: { part: initial, writes: 0 },
    commands: {
      put: (value, part: unknown) => (value.part = part),
      store: (value) => void (value.part = create()),
      give: (value) => ++value.writes && { part: create() },
    },
    reads: {
      get: (value) => value.part,
      writes: (value) => value.writes,
      describe: (value) => describeExactly(value.part),
      echo: (_, part: unknown) => part,
      find: () => ({ part: create() }),
    },
  });

const logger = silentLogger;

test('the list has every typed array and every class of Temporal that the running Node.js has', () => {
  const temporal = Object.getOwnPropertyNames(Temporal).filter((name) => name !== 'Now');
  expect(DATA_TYPES).toEqual(
    expect.arrayContaining([...VIEW_CLASSES.map(({ name }) => name), ...temporal.map((name) => `Temporal.${name}`)]),
  );
});

test.each(ALLOWED)('%s keeps its type and contents in arguments, results, the value, snapshots and migrations', (_, create) => {
  const cell = cellOf(create);
  const [sent, stored] = [testValue(cell), testValue(cell)];
  stored.store();
  const migrated = testValue(
    cell.next({ migrate: (old) => ({ ...old, created: create() }), reads: { created: (value) => value.created } }),
    {
      from: stored,
    },
  );
  const results = [sent.put(create()), sent.get(), sent.echo(create()), stored.get(), migrated.get(), migrated.created()];
  for (const result of results) expect(describeExactly(result)).toBe(describeExactly(create()));
  for (const result of [sent.give(), sent.find()]) expect(describeExactly(result)).toBe(describeExactly({ part: create() }));
  expect([sent.describe(), testValue(cell, { from: stored }).describe()]).toEqual(Array(2).fill(describeExactly(create())));
});

test.each([...REFUSED, [' has the key Symbol(a)', () => ({ [Symbol('a')]: 1 })] as const])(
  'data is refused everywhere if it%s',
  (problem, create) => {
    const cell = testValue(cellOf(create), { logger });
    const refusal = (code: string, path: string) => expect.objectContaining({ code, message: expect.stringContaining(path + problem) });
    expect(() => cell.put({ part: create() })).toThrow(refusal('NOT_PLAIN_DATA', 'command[1].part'));
    expect(() => cell.echo(create())).toThrow(refusal('NOT_PLAIN_DATA', 'query[1]'));
    expect(() => cell.store()).toThrow(refusal('NOT_PLAIN_DATA', 'value.part'));
    expect(() => cell.give()).toThrow(refusal('NOT_PLAIN_DATA', 'result.part'));
    expect(() => cell.find()).toThrow(refusal('QUERY_FAILED', 'result.part'));
    expect([cell.get(), cell.writes()]).toEqual([null, 0]);
    expect(() => cellOf(create, create())).toThrow(refusal('BAD_STATE_MACHINE', 'initial.part'));
    const next = cellOf(create).next({ migrate: (old) => ({ ...old, part: create() }) });
    expect(() => testValue(next, { logger })).toThrow(`value.part${problem}`);
  },
);

test('the query of a Fastify request counts as a plain object, whatever its keys', () => {
  const fields = { tag: ['a'], toJSON: 'b', constructor: 'c' };
  const cell = testValue(cellOf(() => requestFields(fields)));
  cell.store();
  for (const result of [cell.get(), cell.put(requestFields(fields))]) expect(describeExactly(result)).toBe(describeExactly(fields));
});

test('a stored object of Temporal takes no properties, and can be stored again', () => {
  const day = testValue(
    replicated({
      initial: { days: [new Temporal.PlainDate(2027, 3, 1)] },
      commands: {
        label: ({ days }) => void Object.assign(days[0] as object, { label: 'a' }),
        repeat: ({ days }) => days.push(...days, ...days.map((each) => each.add({ days: 1 }))),
      },
      reads: { all: ({ days }) => days.map(String) },
    }),
    { logger },
  );
  expect(() => day.label()).toThrow('not extensible');
  day.repeat();
  expect(day.all()).toEqual(['2027-03-01', '2027-03-01', '2027-03-02']);
});

test('an idempotency key distinguishes two objects of Temporal', () => {
  const { put } = testValue(cellOf(() => null));
  const options = { idempotencyKey: 'a' };
  put(new Temporal.Instant(1n), options);
  expect(String(put(new Temporal.Instant(1n), options))).toBe(String(new Temporal.Instant(1n)));
  expect(() => put(new Temporal.Instant(2n), options)).toThrow('other arguments');
});

const newTypes = () => [new Temporal.PlainDate(2027, 3, 1), Float16Array.of(0.5)];

const start = <Client>(part: ReturnType<typeof cellOf> & { on(node: Node): Client }) => {
  const cluster = new VirtualCluster({ parts: [part] }).startAll().autoAdvance();
  return ['a', 'b', 'c'].map((self) => cluster.node(self).of(part)) as [Client, Client, Client];
};

test.each([
  ['Multi-Paxos', () => multiPaxos()],
  ['EPaxos', () => epaxos(undefined, {})],
])('under %s, every replica has the newer types of the initial value and of commands', async (_, protocol) => {
  const clients = start(cellOf(newTypes, { first: newTypes() }, protocol()));
  const [a] = clients;
  const expectAll = async (expected: unknown) => {
    for (const client of clients) expect(describeExactly(await client.get())).toBe(describeExactly(expected));
  };
  await expectAll({ first: newTypes() });
  await a.put({ second: newTypes() });
  await expectAll({ second: newTypes() });
  await a.store();
  await expectAll(newTypes());
});

test('Speculative Paxos keeps the newer types, and refuses an instance', async () => {
  const list = state({
    initial: [newTypes()] as unknown[],
    apply: (items, item: unknown) => items.push(item ?? new URL('a:')),
    read: (items, _: null) => items,
  });
  const part = group('list', speculativePaxos(list));
  const client = new VirtualCluster({ parts: [part] }).startAll().autoAdvance().node('a').of(part);
  await client.submit(newTypes());
  await expect(client.submit(null)).rejects.toThrow('value[2] is a URL');
  expect(describeExactly(await client.query(null))).toBe(describeExactly([newTypes(), newTypes()]));
});

test('a new field with an object of Temporal waits for log format 12', () => {
  const initial = { version: 1, value: { count: 0, opens: [new Temporal.PlainTime(9)] } };
  const pathsIf = (isFormat12: boolean) => pendingFieldsOf(initial, new RecordedFields(new Set(), 1), isFormat12)?.paths;
  expect([pathsIf(false), pathsIf(true)]).toEqual([[['count']], [['count'], ['opens']]]);
});

test('a group that starts in a later version has the newer types of its initial value and of its migration', async () => {
  const next = cellOf(newTypes, newTypes()).next({ migrate: (old) => ({ ...old, part: [old.part, newTypes()] }) });
  const [a] = start(next);
  expect(await a.describe()).toBe(describeExactly([newTypes(), newTypes()]));
});

test('a local read before the first entry sees the Temporal objects of the initial value', async () => {
  const cell = cellOf(newTypes, newTypes());
  const cluster = new VirtualCluster({ parts: [cell] }).autoAdvance();
  cluster.start('a');
  expect(describeExactly(await cluster.node('a').of(cell).get(undefined, { consistency: 'local' }))).toBe(describeExactly(newTypes()));
});

describe('in log format 11', () => {
  const inFormat11 = (create: () => unknown, initial?: unknown) => start(cellOf(create, initial, multiPaxos({ format: 11 })))[0];

  test.each(newTypes())('an argument of a newer type is refused, and the rest of its batch runs: %o', async (part) => {
    const client = inFormat11(() => null);
    const [refused, other] = await Promise.allSettled([client.put({ part }), client.put('a')]);
    const message = expect.stringMatching(/^command\[1\]\.part is a .* from log format 12 on/);
    expect([refused, other]).toMatchObject([{ reason: { code: 'NOT_PLAIN_DATA', message } }, { value: 'a' }]);
    expect(await client.get()).toBe('a');
  });

  test('instances become data as on a node of 0.14', async () => {
    class Color {
      static #count = 0;
      text = '#fff;';
      describe(): string {
        return this.#label() + Color.#count;
      }
      #label(): string {
        return this.text;
      }
    }
    const client = inFormat11(() => [new Color(), new URL('a:'), new Temporal.PlainDate(2027, 3, 1)], new Temporal.PlainTime(5));
    expect(await client.describe()).toBe(describeExactly('05:00:00'));
    await client.store();
    const converted = [{ text: '#fff;' }, 'a:', '2027-03-01'];
    expect([await client.describe(), await client.give()]).toStrictEqual([describeExactly(converted), { part: converted }]);
  });

  class Hidden {
    readonly #cents = 5;
    cents(): number {
      return this.#cents;
    }
  }
  class Computed {
    get name(): string {
      return 'Ada';
    }
  }

  test.each([
    [new (class Child extends Hidden {})(), 'Child with private fields'],
    [new Computed(), 'Computed with the accessor "name"'],
  ])('an instance that would lose data is refused as on a node of 0.14: %o', async (instance, problem) => {
    const client = inFormat11(() => instance);
    await expect(client.store()).rejects.toThrow(`value.part is an instance of ${problem}`);
    await expect(client.give()).rejects.toThrow(`result.part is an instance of ${problem}`);
  });

  test.each([
    [
      ' is an instance of Tags with the accessor "first"',
      () =>
        new (class Tags extends Map {
          get first(): unknown {
            return this.get(0);
          }
        })(),
    ],
    [' has the key Symbol(a)', () => ({ [Symbol('a')]: 1 })],
    [' has the key total', () => Object.assign([1], { total: 1 })],
    [' has the key zone', () => Object.assign(new Date(0), { zone: 'UTC' })],
  ])('stored data is refused as on a node of 0.14 if it%s', async (problem, create) => {
    await expect(inFormat11(create).store()).rejects.toThrow(`value.part${problem}`);
  });
});
