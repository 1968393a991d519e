import { expect, test } from 'vitest';
import { withRecursionLimit } from '../../packages/sqlite/dist/recursion-limit.js';

test.each([
  ['WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n', ' WHERE _synod_step() ', ') SELECT * FROM n'],
  ['WITH "n" AS MATERIALIZED (SELECT 1 UNION SELECT (SELECT 1 WHERE 1) FROM "n" ', ' WHERE _synod_step() ', 'LIMIT 5) SELECT 1'],
  ['WITH a AS (SELECT 1 UNION ALL SELECT 2 FROM other', '', ') SELECT 1 UNION SELECT 2 FROM a'],
])('only recursive terms are limited: %s', (before, inserted, after) => {
  expect(withRecursionLimit(before + after)).toBe(before + inserted + after);
});

test('adding the recursion limit does not change the condition of a recursive term', () => {
  expect(withRecursionLimit("WITH n AS (SELECT 1 i UNION SELECT i FROM n WHERE i < :limit OR ')' -- c\n) SELECT 1")).toBe(
    "WITH n AS (SELECT 1 i UNION SELECT i FROM n WHERE _synod_step() AND ( i < :limit OR ')' -- c\n) ) SELECT 1",
  );
});
