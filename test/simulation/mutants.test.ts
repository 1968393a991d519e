import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { DIRECTED_TESTS } from '../simulator/src/mutants/directed-tests.js';
import { MUTANTS } from '../simulator/src/mutants/index.js';
import { editsOf } from '../simulator/src/mutation/edits.js';
import { REFRESH_COMMAND, readRecords } from '../simulator/src/mutation/records.js';

const names = MUTANTS.map(({ name }) => name);

test('planted bugs have unique names in kebab case', () => {
  expect(new Set(names).size).toBe(names.length);
  for (const name of names) expect(name).toMatch(/^[a-z0-9]+(-[a-z0-9]+)+$/);
});

test('the search text of every planted bug occurs exactly once in the compiled code', () => {
  for (const mutant of MUTANTS) expect(() => editsOf(mutant)).not.toThrow();
});

test('every planted bug has a recorded history that catches it, or else a directed test', () => {
  const records = readRecords();
  const missing = names.filter((name) => !records.has(name));
  expect(missing, `run "${REFRESH_COMMAND}"`).toEqual(DIRECTED_TESTS.map(({ mutant }) => mutant));
  expect([...records.keys()].filter((name) => !names.includes(name))).toEqual([]);
});

test('every directed test exists under the title that directed-tests.ts quotes', () => {
  const sourceOf = (file: string): string => readFileSync(new URL(`../${file}`, import.meta.url), 'utf8');
  expect(DIRECTED_TESTS.filter(({ file, title }) => !sourceOf(file).includes(title))).toEqual([]);
});
