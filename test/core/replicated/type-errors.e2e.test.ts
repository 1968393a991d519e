import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

const DECLARATIONS = `import { type Node, replicated, watch$ } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import type { SqliteDatabase } from '@synod/sqlite';
class Account extends DurableActor {
  state = { balance: 5 };
  balance() { return this.state.balance; }
  each(visit: () => void) { visit(); }
}
declare const node: Node;
declare const database: SqliteDatabase;
const bank = node.of(durableActors({ actors: { Account } }));
const initial = { total: 5 };
const counter = node.of(replicated({ initial, commands: { add: (value, by: number) => (value.total += by) }, reads: { total: (value) => value.total } }));`;

const WRONG_CLIENTS = [
  "watch$(node.of(database), 'SELECT 1');",
  "watch$(node.of(database), 'SELECT ?', [1]);",
  "watch$(bank, 'Account');",
  "watch$(bank.Account, 'ada');",
  "watch$(bank.Account('ada'), 'balance');",
];

/** Compiles the calls, and returns the text of each error. */
const errorsOf = (calls: readonly string[]): readonly string[] => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-types-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  symlinkSync(pathOf('../../node_modules'), join(directory, 'node_modules'), 'junction');
  writeFileSync(join(directory, 'main.mts'), [DECLARATIONS, ...calls].join('\n'));
  const flags = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--target', 'esnext', '--pretty', 'false'];
  const compiler = pathOf('../../../node_modules/typescript/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [compiler, ...flags, 'main.mts'], { cwd: directory, encoding: 'utf8' });
  return stdout.split(/^main\.mts/m).slice(1);
};

test('the compiler explains why it refuses to watch SQLite or an actor, and still names the reads after a misspelled one', () => {
  const [misspelled, ...others] = errorsOf(["watch$(counter, 'totl');", ...WRONG_CLIENTS]);
  expect(misspelled).toContain(`'"totl"' is not assignable to parameter of type '"total"'`);
  expect(others).toEqual(WRONG_CLIENTS.map(() => expect.stringContaining('For a durable actor, use state$. SQLite has no live reads')));
});

const MISTAKES: readonly (readonly [program: string, hint: string])[] = [
  [
    'replicated({ initial: { items: [] }, commands: { add: (value, item: string) => value.items.push(item) } });',
    'initial.items needs a type: write [] as Item[]',
  ],
  [
    'replicated({ initial: [], commands: { add: (value, item: string) => value.push(item) } });',
    'initial needs a type: write [] as Item[]',
  ],
  [
    'replicated({ initial: { a: { n: 0, byKey: {} } }, commands: { add: (value, key: string) => (value.a.byKey[key] = 1) } });',
    'initial.a.byKey needs a type: write {} as Record<string, Item>',
  ],
  [
    'replicated({ initial: { owner: null }, commands: { claim: (value, owner: string) => (value.owner = owner) } });',
    'initial.owner needs a type: write null as Item | null',
  ],
  ['replicated({ commands: { add: () => 1 } });', 'write { initial, commands }'],
  [
    'replicated({ commands: { add: (value, by: number) => (value.total += by) }, reads: { total: (value) => value.total } });',
    'write { initial, commands }',
  ],
  ['replicated({ initial: 0, commands: { add: (value, by: number) => value + by } });', 'write { value: 0 }'],
  ['replicated({ initial, commands: { add: (value, a: number, b: number) => (value.total += a + b) } });', 'write (value, { a, b }'],
  [
    'replicated({ initial, commands: { add: (value, a: number, b: number, c: number) => (value.total += a + b + c) } });',
    'write (value, { a, b }',
  ],
  [
    'replicated({ initial, commands: {}, reads: { sum: (value, a: number, b: number) => value.total + a + b } });',
    'write (value, { a, b }',
  ],
  ['replicated({ initial, commands: { add: async (value) => ++value.total } });', 'await in the caller'],
  [
    'replicated({ initial, commands: { add: async (value) => ++value.total }, reads: { total: (value) => value.total } });',
    'await in the caller',
  ],
  ['replicated({ initial, commands: {}, reads: { total: async (value) => value.total } });', 'await in the caller'],
  ['node.of(replicated({ initial, commands: { add: (value, by) => (value.total += by) } })).add(3);', 'as in (value, by: number)'],
  ["counter.total({ consistency: 'local' });", 'write undefined before the options'],
  ["watch$(counter, 'total', { timeout: 1 });", 'write undefined before the options'],
  ['counter.add(1, { timeout: 1 });', 'write { deadline }'],
  ["replicated({ initial: { links: [new URL('a:')] }, commands: {} });", 'initial.links[…] has a method or function'],
  [
    'replicated({ initial, commands: { clear: (_, by: { list: string; where?: () => boolean }) => by.list } });',
    'the argument has a method',
  ],
  ['replicated({ initial, commands: {}, reads: { keys: (value) => Object.keys(value).values() } });', 'the result has a method'],
  ['durableActors({ actors: { Page: class extends DurableActor { state = { like: /a/ }; } } });', 'Page.state.like has a method'],
  ["bank.Account('ada').each(() => {});", 'the argument is a function'],
];

test('the first line of the first error says what to write instead', () => {
  const errors = errorsOf(MISTAKES.map(([program]) => program));
  const firstLine = DECLARATIONS.split('\n').length + 1;
  for (const [i, [program, hint]] of MISTAKES.entries()) {
    const error = errors.find((each) => each.startsWith(`(${firstLine + i},`));
    expect.soft(error?.split('\n')[0], program).toContain(hint);
  }
});

test('the hints accept programs that give their types in another way', () => {
  expect(
    errorsOf([
      'replicated({ initial: { items: [] }, commands: { add: (value: { items: string[] }, item: string) => value.items.push(item) } });',
      'replicated({ initial: {}, commands: { now: (_, __: undefined, { time }) => time } });',
      'replicated({ initial: { any: JSON.parse(""), object: {} as object, owner: null as string | null }, commands: { get: (value) => value.owner } });',
      'const cell = <Item,>(item: Item) => replicated({ initial: { item, all: [item] }, commands: { set: (value, next: Item) => (value.item = next) } });',
      'const list = <Item,>(all: Item[]) => replicated({ initial: { all }, commands: { add: (value, item: Item) => value.all.push(item) } });',
      'const any = <State extends object>(initial: State) => replicated({ initial, commands: { count: (value) => Object.keys(value).length } });',
      'type Tree = { at: Temporal.Instant; vector: Float16Array; id: string & { brand: 1 }; children: Map<string, Tree[]> };',
      'const trees = replicated({ initial: { all: [] as Tree[] }, commands: { add: (value, tree: Tree) => value.all.push(tree) }, reads: { first: (value) => value.all[0] } });',
      'const first: Promise<Tree | undefined> = node.of(trees).first();',
      'const cells = <Item,>(item: Item) => node.of(durableActors({ actors: { Cell: class extends DurableActor { state = { item }; set(next: Item) { return (this.state.item = next); } } } })).Cell("a").set(item);',
      "watch$(counter, 'total', undefined, { timeout: 1 }).subscribe((total: number) => total);",
    ]),
  ).toEqual([]);
});
