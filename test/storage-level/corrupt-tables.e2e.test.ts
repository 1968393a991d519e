import { fork } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { filesIn, stopped } from './support.js';

const WHOLE = { checkpoint: ['state', 'of both'], records: ['three', 'four'], position: 5 };

/** The distance between the corrupted bytes. */
const STRIDE_BYTES = 7;

/** Opens one corrupted copy per case in a child process, until the cases end or the process aborts. */
const openDamaged = (at: string, cases: readonly { table: string; offset: number }[]) =>
  new Promise<{ results: string[]; signal: string | null }>((resolve) => {
    const child = fork(fileURLToPath(new URL('./open-damaged.mjs', import.meta.url)), [at, JSON.stringify(WHOLE)], {
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const results: string[] = [];
    child.on('message', (result) => results.push(String(result)));
    child.on('close', (_, signal) => resolve({ results, signal }));
    child.send(cases);
  });

test('a corrupt byte in a table is refused, is harmless or aborts the process, but never yields wrong data', async () => {
  const at = await stopped();
  const cases = filesIn(at, '.ldb').flatMap((table) => {
    const { size } = statSync(join(at, table));
    return Array.from({ length: Math.ceil(size / STRIDE_BYTES) }, (_, i) => ({ table, offset: i * STRIDE_BYTES }));
  });
  const outcomes = new Map<string, number>();
  for (let next = 0; next < cases.length;) {
    // LevelDB does not verify its tables, and may fail an assertion, so the copies are opened in another process.
    const { results, signal } = await openDamaged(at, cases.slice(next));
    next += results.length;
    if (next < cases.length) {
      expect(signal).toBeTruthy();
      next++;
      results.push('ended');
    }
    for (const result of results) outcomes.set(result, (outcomes.get(result) ?? 0) + 1);
  }
  expect([...outcomes.keys()].filter((outcome) => !/^(DAMAGED_.*|STORAGE_FAILED|ended|whole)$/.test(outcome))).toEqual([]);
});
