import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { COMMANDS } from '../../../packages/redis-store/src/server/commands.js';
import { COMMAND_OF_OP, STORE_COMMANDS } from '../../../packages/redis-store/src/store/commands.js';

const PAGE = readFileSync(new URL('../../../packages/redis-store/compatibility.md', import.meta.url), 'utf8');

test('the compatibility page lists exactly the supported commands', () => {
  const rows = PAGE.slice(PAGE.indexOf('## Supported commands')).match(/^\|.*`.*\|$/gm) ?? [];
  const end = rows.findIndex((row) => row.startsWith('| Server'));
  const lists = rows.slice(0, end + 1).flatMap((row) => row.match(/`[^`]+`/g) ?? []);
  const named = lists.flatMap((list) => list.match(/[A-Z_]+/g) ?? []);
  expect([...new Set(named)].sort()).toEqual([...COMMANDS.keys()].sort());
});

test('every command has a distinct opcode in the log', () => {
  for (const each of STORE_COMMANDS.values()) expect(COMMAND_OF_OP[each.op]).toBe(each);
});
