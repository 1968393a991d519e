import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { RULES } from '../../../packages/playground/src/saved/invariant-explanations.js';

test('each explanation has the name under which a violation is reported', () => {
  const sources = globSync(join(import.meta.dirname, '../../../packages/*/src/**/*.ts')).map((path) => readFileSync(path, 'utf8'));
  expect(Object.keys(RULES).filter((name) => !sources.some((source) => source.includes(`'${name}'`)))).toEqual([]);
});
