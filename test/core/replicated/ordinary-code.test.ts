import { type Entries, entries, replicated } from '@synod/core';
import { afterEach, expect, test, vi } from 'vitest';
import { type Followed, follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

afterEach(() => vi.unstubAllEnvs());

const LEVELS = { gold: { discount: 10 }, silver: { discount: 5 } };

class Cart {
  constructor(readonly items: string[]) {}
  count(): number {
    return this.items.length;
  }
}

interface User {
  name: string;
  level?: object;
  cart?: unknown;
}

/** Commands and queries as users typically write them. */
const users = () =>
  replicated({
    initial: { all: [] as User[] },
    commands: {
      join: (value, name: string) => value.all.push({ name }),
      promote: (value, name: string) => {
        const user = value.all.find((each) => each.name === name) as User;
        user.level = LEVELS.gold;
        return value.all;
      },
      isGold: (value, name: string) => value.all.some((user) => user.name === name && user.level === LEVELS.gold),
      greetWith: (value, name: string) => value.all.push({ name, cart: { greet: () => name } }),
      shop: (value, name: string) => value.all.push({ name, cart: new Cart(['x']) }),
      later: (value): unknown => {
        value.all.length = 0;
        return Promise.resolve(1);
      },
      undo: (value) => value.all.pop()?.name ?? null,
    },
    reads: {
      // It sorts the value itself, and not a copy.
      byName: (value) => (value.all as User[]).sort((a, b) => (a.name < b.name ? -1 : 1)).map(({ name }) => name),
      names: (value) => value.all.map(({ name }) => name),
    },
  });

type Call = readonly [name: string, argument?: unknown];

const deployed = (part = users() as ReturnType<typeof replicated>) => {
  const cluster = new VirtualCluster({ parts: [part] }).startAll();
  const all = (calls: Followed<unknown>[]): unknown[] => {
    cluster.run(500);
    return calls.map(({ value, error }) => error ?? value);
  };
  const client = (self: string) => cluster.node(self).of(part.group);
  return {
    cluster,
    /** Submits the calls together, so that they form one batch. */
    submit: (...calls: Call[]) => all(calls.map((call) => follow(client('a').submit$(call)))),
    query: (self: string, ...call: Call) => all([follow(client(self).query$(call, { consistency: 'local' }))])[0],
    restart: (self: string): void => {
      cluster.stop(self);
      cluster.run(1000);
      cluster.start(self);
      cluster.run(3000);
    },
  };
};

test('a constant that a command stores is copied, so restarted and other replicas agree on its identity', () => {
  const { cluster, submit, restart } = deployed();
  submit(['join', 'ada'], ['promote', 'ada']);
  restart('b');
  expect(submit(['isGold', 'ada'], ['isGold', 'ada'])).toEqual([false, false]);
  cluster.run(5000);
  expect(['a', 'b', 'c'].map((self) => cluster.node(self).status().state)).toEqual(['running', 'running', 'running']);
});

test('a command that puts a function into the value is refused, and others of its batch are not', () => {
  const { submit, query } = deployed();
  expect(submit(['join', 'ada'], ['greetWith', 'bob'], ['join', 'eve'])).toEqual([
    1,
    expect.objectContaining({ code: 'NOT_PLAIN_DATA', message: expect.stringContaining('value.all[1].cart.greet is a function') }),
    2,
  ]);
  for (const self of ['a', 'b', 'c']) expect(query(self, 'names')).toEqual(['ada', 'eve']);
});

test('a command that stores a class instance is refused, and has no effect', () => {
  const { submit, query } = deployed();
  const message = expect.stringContaining('value.all[0].cart is an instance of Cart');
  expect(submit(['shop', 'ada'])).toEqual([expect.objectContaining({ code: 'NOT_PLAIN_DATA', message })]);
  expect(query('a', 'names')).toEqual([]);
});

test('a command that returns a Promise has no effect, and its caller gets an error', () => {
  const { submit, query } = deployed();
  submit(['join', 'ada']);
  expect(submit(['later'])).toMatchObject([
    { code: 'COMMAND_THREW', message: expect.stringContaining('TypeError: it returned a Promise') },
  ]);
  expect(query('a', 'names')).toEqual(['ada']);
});

test('a query that modifies the value has no effect, and is reported by name', () => {
  const { submit, query } = deployed();
  submit(['join', 'eve'], ['join', 'ada']);
  for (const self of ['a', 'b'])
    expect(query(self, 'byName')).toMatchObject({
      code: 'QUERY_FAILED',
      message: expect.stringContaining('the query reads.byName changes the value'),
    });
  vi.stubEnv('NODE_ENV', 'production');
  expect(query('a', 'byName')).toMatchObject({ code: 'QUERY_FAILED' });
  expect(submit(['undo'])).toEqual(['ada']);
  for (const self of ['a', 'b', 'c']) expect(query(self, 'names')).toEqual(['eve']);
});

test('entries may refer to each other, and no query changes any', () => {
  const part = replicated({
    initial: entries<{ friends: unknown[] }>(),
    commands: {
      join: (all, name: string) => all.set(name, { friends: [] }).friends.length,
      befriend: (all, [one, other]: [string, string]) => all.get(one)?.friends.push(all.get(other)),
    },
    reads: {
      friends: (all, name: string) => all.get(name)?.friends.length,
      clear: (all, name: string) => (all as Entries<{ friends: unknown[] }>).get(name)?.friends.splice(0).length,
      drop: (all, name: string) => (all as Entries<unknown>).delete(name),
    },
  });
  const { submit, query, restart } = deployed(part as never);
  submit(['join', 'ada'], ['join', 'bob']);
  submit(['befriend', ['ada', 'bob']]);
  submit(['befriend', ['bob', 'ada']]);
  restart('b');
  submit(['befriend', ['bob', 'bob']]);
  for (const self of ['a', 'b', 'c']) {
    expect([query(self, 'friends', 'ada'), query(self, 'friends', 'bob')]).toEqual([1, 2]);
    for (const name of ['clear', 'drop']) expect(query(self, name, 'ada')).toMatchObject({ code: 'QUERY_FAILED' });
    expect(query(self, 'friends', 'ada')).toBe(1);
  }
});
