/**
 * Type tests: which definitions compile, and which do not. This file never runs; the type check fails if an expected error is missing.
 * Each definition is on one line, because compilers differ in where they report its error.
 */
import { type DeepMutable, type DeepReadonly, entries, group, multiPaxos, type Node, replicated, state } from '@synod/core';

interface Task {
  readonly name: string;
  tags: string[];
}
type Json = null | string | number | boolean | Json[] | { [key: string]: Json };

const initial = {
  total: 0,
  scores: [3, 1, 2],
  tasks: [] as Task[],
  owners: {} as Record<string, string>,
  pair: ['a', [1]] as [string, number[]],
  json: null as Json,
  unknown: undefined as unknown,
  since: new Date(0),
  bytes: new Uint8Array(),
  byName: new Map<string, Task>(),
  names: new Set<string>(),
};
const commands = {};

// ── What a read may do.

const board = replicated({
  initial,
  commands: {
    add: (value, by: number) => (value.total += by),
    push: (value, score: number, { random }) => value.scores.push(score + random()),
    claim: (value, { tenant, owner }: { tenant: string; owner: string }) => (value.owners[tenant] ??= owner),
  },
  reads: {
    total: (value) => value.total,
    ownerOf: (value, tenant: string) => value.owners[tenant],
    best: (value) => value.scores.toSorted((a, b) => b - a).slice(0, 3),
    sortedCopy: (value) => [...value.scores].sort(),
    tagged: (value, tag: string) => value.tasks.filter(({ tags }) => tags.includes(tag)).map(({ name }) => name),
    tasks: (value) => value.tasks,
    pair: (value) => value.pair,
    json: (value) => value.json,
    unknown: (value) => value.unknown,
    year: (value) => value.since.getFullYear(),
    bytes: (value) => value.bytes.subarray(1),
    byName: (value) => value.byName,
    named: (value) => value.byName.get('a')?.tags.length ?? value.names.size,
    isDone: () => true,
  },
});

/** A result is a mutable copy that belongs to the caller. */
export const answers = async (node: Node) => {
  const calls = node.of(board);
  const total: number = await calls.total();
  const sum: number = await calls.add(total);
  const owner: string | undefined = await calls.ownerOf('t1', { consistency: 'local' });
  const best: number[] = await calls.best();
  const tagged: string[] = await calls.tagged('x');
  const tasks: Task[] = await calls.tasks();
  const pair: [string, number[]] = await calls.pair();
  const json: Json = await calls.json();
  const bytes: Uint8Array = await calls.bytes();
  const byName: Map<string, Task> = await calls.byName();
  const isDone: boolean = await calls.isDone();
  // @ts-expect-error It takes the name of a tenant.
  await calls.ownerOf(1);
  // @ts-expect-error The type of the result is unknown.
  const unknown: string = await calls.unknown();
  return { sum, owner, best, tagged, tasks, pair, json, bytes, byName, isDone, unknown };
};

const helper = (value: DeepReadonly<typeof initial>): number => value.tasks.length;
replicated({ initial, commands, reads: { helper } });

/** Definitions in a generic function. */
export const listOf = <Item>(items: Item[]) =>
  replicated({
    initial: { items },
    commands: { add: (value, item: Item) => value.items.push(item), replace: (value, item: Item) => (value.items[0] = item) },
    reads: { count: (value) => value.items.length, first: (value) => value.items[0] },
  });
export const cellOf = <Item>(item: Item) =>
  state({ initial: { item }, apply: (value, next: Item) => (value.item = next), read: (value) => value.item });
export const firstOf = (node: Node): Promise<Task | undefined> => node.of(listOf<Task>([])).first();

// ── What a read may not do.

// @ts-expect-error It sorts the value of one replica.
replicated({ initial, commands, reads: { best: (value) => value.scores.sort().slice(0, 3) } });
// @ts-expect-error
replicated({ initial, commands, reads: { push: (value) => value.scores.push(1) } });
// @ts-expect-error
replicated({ initial, commands, reads: { assign: (value) => (value.total = 1) } });
// @ts-expect-error
replicated({ initial, commands, reads: { count: (value) => value.total++ } });
// @ts-expect-error
replicated({ initial, commands, reads: { forget: (value, tenant: string) => delete value.owners[tenant] } });
// @ts-expect-error
replicated({ initial, commands, reads: { claim: (value, tenant: string) => (value.owners[tenant] ??= 'ada') } });
// @ts-expect-error
replicated({ initial, commands, reads: { nested: (value) => value.tasks[0]?.tags.push('x') } });
// @ts-expect-error
replicated({ initial, commands, reads: { inTuple: (value) => value.pair[1].push(1) } });
// @ts-expect-error
replicated({ initial, commands, reads: { map: (value) => value.byName.set('a', { name: 'a', tags: [] }) } });
// @ts-expect-error
replicated({ initial, commands, reads: { inMap: (value) => value.byName.get('a')?.tags.pop() } });
// @ts-expect-error
replicated({ initial, commands, reads: { set: (value) => value.names.add('a') } });
// @ts-expect-error What it calls could change the scores.
replicated({ initial, commands, reads: { annotated: (value: { scores: number[] }) => value.scores.length } });

// @ts-expect-error
replicated({ initial, commands, reads: { date: (value) => value.since.setTime(0) } });
// @ts-expect-error
replicated({ initial, commands, reads: { fill: (value) => value.bytes.fill(1) } });
// @ts-expect-error
replicated({ initial, commands, reads: { byte: (value) => (value.bytes[0] = 1) } });

/** Reads can pass dates and bytes to functions that take them, and callers get mutable copies. */
const dated = replicated({
  initial: { ...initial, sizes: new Float32Array(1), seen: new Map([['a', new Date(0)]]) },
  commands: {},
  reads: {
    since: (value) => value.since,
    isOld: (value) => isOld(value.since) && value.since < new Date() && value.bytes.length + (value.bytes[0] ?? 0) > 0,
    sizes: ({ sizes }) => ({ sizes, sum: sizes.reduce((sum, size) => sum + size, 0), all: [...sizes] }),
    seen: ({ seen }) => seen,
    bytes: ({ bytes }) => bytes,
  },
});
const isOld = (date: Date): boolean => date.getTime() < 0;
export const owned = async (node: Node) => {
  const calls = node.of(dated);
  (await calls.since()).setTime(0);
  (await calls.sizes()).sizes[0] = 1;
  (await calls.seen()).get('a')?.setTime(0);
  const bytes: Uint8Array = (await calls.bytes()).fill(1);
  return bytes;
};

// ── Many entries.

const items = entries<{ counts: number[] }>();
replicated({
  initial: items,
  commands: { add: (all, key: string) => all.set(key, { counts: [] }).counts.length },
  reads: {
    first: (all, key: string) => all.get(key)?.counts[0] ?? 0,
    sizes: (all) => [...all].map(([key, { counts }]) => `${key} ${counts.length}`),
    keys: (all) => (all.has('a') ? [...all.keys()] : all.size),
  },
});
// @ts-expect-error
replicated({ initial: items, commands, reads: { set: (all) => all.set('a', { counts: [] }) } });
// @ts-expect-error
replicated({ initial: items, commands, reads: { forget: (all) => all.delete('a') } });
// @ts-expect-error
replicated({ initial: items, commands, reads: { nested: (all) => all.get('a')?.counts.push(1) } });

// ── Nothing is async.

const total = (value: { readonly total: number }): number => value.total;
// @ts-expect-error
replicated({ initial, commands: { add: async (value, by: number) => (value.total += by) }, reads: { total } });
// @ts-expect-error
replicated({ initial, commands: { add: (value) => (value.total > 1 ? 1 : Promise.resolve(1)) }, reads: { total } });
// @ts-expect-error
replicated({ initial, commands, reads: { total: async (value) => value.total } });
// @ts-expect-error
replicated({ version: 2, before: board, migrate: (value) => value, commands, reads: { total: async () => 1 } });

// @ts-expect-error
replicated({ initial, commands, reads: { async *each() {} } });

// ── Later versions.

const second = replicated({
  version: 2,
  before: board,
  migrate: (value) => ({ ...value, changes: 0 }),
  commands: { change: (value, by: number) => (value.changes += by) },
  reads: { changes: (value) => value.changes, total },
});
export const changes = (node: Node): Promise<number> => node.of(second).changes();
// @ts-expect-error
replicated({ version: 2, before: board, migrate: (value) => value, commands, reads: { best: (value) => value.scores.sort() } });
// The definitions of earlier versions were deleted.
replicated({ version: 2, initial, commands });
// @ts-expect-error The value comes from the version before.
replicated({ version: 2, before: board, migrate: (value) => value, initial, commands });

// ── One function for all.

const machine = state({
  initial,
  apply: (value, { add }: { add: number }, { time }) => (value.total += add + time),
  read: (value, query: 'total' | 'best') => (query === 'total' ? value.total : value.scores.toSorted()),
});
const scores = group('scores', multiPaxos(), machine);
export const scored = async (node: Node): Promise<readonly [number, number | number[]]> => [
  await node.of(scores).submit({ add: 1 }),
  await node.of(scores).query('best'),
];
const apply = (value: { total: number }, by: number): number => (value.total += by);
const migrate = (value: typeof initial): typeof initial => value;
state({ version: 2, before: machine, migrate: (value) => ({ ...value, more: 1 }), apply, read: (value) => value.more });
// @ts-expect-error
state({ initial, apply, read: (value) => value.scores.sort() });
// @ts-expect-error
state({ version: 2, before: machine, migrate, apply, read: (value) => value.total++ });
// @ts-expect-error
state({ initial, apply: async (value, by: number) => (value.total += by), read: total });
// @ts-expect-error
state({ initial, apply, read: async (value) => value.total });
// @ts-expect-error One of them is enough.
state({ initial, apply, read: total, query: total });
// @ts-expect-error
state({ initial, apply });

// @ts-expect-error
replicated({ initial, commands: { add: async (value, by: number) => (value.total += by) } });
// @ts-expect-error
replicated({ initial, commands, queries: { total } });

// ── A class with private members keeps its type, because a structural copy is not assignable to it.

class Money {
  #cents = 0;
  get cents(): number {
    return this.#cents;
  }
}
export const money: readonly Money[] = [{} as DeepMutable<Money>, {} as DeepReadonly<Money>];
