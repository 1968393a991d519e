import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

const DECLARATIONS = `import { type Node, replicated, watch$ } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import type { sqlite } from '@synod/sqlite';
class Account extends DurableActor {
  state = { balance: 5 };
  balance() { return this.state.balance; }
}
declare const node: Node;
declare const database: ReturnType<typeof sqlite>;
const bank = node.of(durableActors({ actors: { Account } }));
const counter = node.of(replicated({ initial: { total: 5 }, commands: {}, reads: { total: (value) => value.total } }));`;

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
  const flags = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--pretty', 'false'];
  const compiler = pathOf('../../../node_modules/typescript/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [compiler, ...flags, 'main.mts'], { cwd: directory, encoding: 'utf8' });
  return stdout.split(/^main\.mts/m).slice(1);
};

test('the compiler explains why it refuses to watch SQLite or an actor, and still names the reads after a misspelled one', () => {
  const [misspelled, ...others] = errorsOf(["watch$(counter, 'totl');", ...WRONG_CLIENTS]);
  expect(misspelled).toContain(`'"totl"' is not assignable to parameter of type '"total"'`);
  expect(others).toEqual(WRONG_CLIENTS.map(() => expect.stringContaining('For a durable actor, use state$. SQLite has no live reads')));
});
