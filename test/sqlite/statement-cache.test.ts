import { expect, test } from 'vitest';
import { StatementCache } from '../../packages/sqlite/dist/statement-cache.js';

const hitsAfter = (texts: readonly string[]): number => {
  const cache = new StatementCache<string>();
  for (const sql of texts) cache.get(sql, () => 'first');
  let hits = 0;
  for (const sql of texts.toReversed()) {
    if (cache.get(sql, () => 'second') === 'second') break;
    hits++;
  }
  return hits;
};

test('the cache holds many short statements, few long ones, and always the newest', () => {
  const textsOf = (count: number, length: number) => Array.from({ length: count }, (_, i) => `${i}`.padEnd(length));
  expect(hitsAfter(textsOf(1000, 100))).toBe(1000);
  expect(hitsAfter(textsOf(200, 20_000))).toBeLessThan(14);
  expect(hitsAfter(textsOf(3, 1_000_000))).toBe(1);
});
