import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const VALUES = new URL('../../../../packages/core/dist/replication/values/', import.meta.url).href;
const POINTER_BYTES = 8;

/** Prints the heap bytes per array of a value, as a command stores it and as a snapshot restores it, for arrays of 2 and of 12 items. */
const PROGRAM = `
import { Adopter } from '${VALUES}adopter.js';
import { SnapshotWriter, valueIn } from '${VALUES}snapshot.js';
const COUNT = 50_000;
const kept = [];
const heapBytes = () => (gc(), process.memoryUsage().heapUsed);
const bytesPerArray = (build) => {
  const before = heapBytes();
  kept.push(build());
  return (heapBytes() - before) / COUNT;
};
const measure = (length) => {
  const stored = bytesPerArray(() => new Adopter().adopt(Array.from({ length: COUNT }, () => Array(length).fill(7))));
  const chunks = [...new SnapshotWriter(kept.at(-1)).chunks()];
  return { stored, restored: bytesPerArray(() => valueIn(chunks)) };
};
console.log(JSON.stringify([measure(2), measure(12)]));
`;

test('a short array reserves no memory for further items, whether it is stored or restored', () => {
  // A job of the optimizing compiler would keep garbage alive while it runs.
  const flags = ['--expose-gc', '--no-concurrent-recompilation', '--input-type=module'];
  const [short, long] = JSON.parse(execFileSync(process.execPath, [...flags, '--eval', PROGRAM], { encoding: 'utf8' }));
  for (const path of ['stored', 'restored']) expect(long[path] - short[path], path).toBeGreaterThan(5 * POINTER_BYTES);
});
