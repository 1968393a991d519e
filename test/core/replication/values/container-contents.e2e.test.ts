import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const VALUES = new URL('../../../../packages/core/dist/replication/values/', import.meta.url).href;
const POINTER_BYTES = 8;

/** Returns the heap bytes per item of a value, as a command stores it and as a snapshot restores it, for each of these expressions. */
const bytesOf = (...items: string[]): Record<'stored' | 'restored', number>[] => {
  const program = `
import { Adopter } from '${VALUES}adopter.js';
import { SnapshotWriter, valueIn } from '${VALUES}snapshot.js';
const COUNT = 50_000;
const kept = [];
const heapBytes = () => (gc(), process.memoryUsage().heapUsed);
const bytesPerItem = (build) => {
  const before = heapBytes();
  kept.push(build());
  return (heapBytes() - before) / COUNT;
};
const measure = (create) => {
  const stored = bytesPerItem(() => new Adopter().adopt(Array.from({ length: COUNT }, create)));
  const chunks = [...new SnapshotWriter(kept.at(-1)).chunks()];
  return { stored, restored: bytesPerItem(() => valueIn(chunks)) };
};
console.log(JSON.stringify([${items.map((item) => `measure(() => (${item}))`)}]));
`;
  // A job of the optimizing compiler would keep garbage alive while it runs.
  const flags = ['--expose-gc', '--no-concurrent-recompilation', '--input-type=module'];
  return JSON.parse(execFileSync(process.execPath, [...flags, '--eval', program], { encoding: 'utf8' }));
};

test('a short array reserves no memory for further items, whether it is stored or restored', () => {
  const [short, long] = bytesOf('Array(2).fill(7)', 'Array(12).fill(7)');
  for (const path of ['stored', 'restored'] as const) expect(long![path] - short![path], path).toBeGreaterThan(5 * POINTER_BYTES);
});

test('a small record is one heap object without spare fields, whether it is stored or restored', () => {
  const [record] = bytesOf('{ a: 1, b: 2, c: 3, d: 4, e: 5 }');
  // It takes 11 words, and its place in the outer array 1 to 2. With a separate array of fields, it would take 15.
  for (const path of ['stored', 'restored'] as const) expect(record![path], path).toBeLessThan(15 * POINTER_BYTES);
});
