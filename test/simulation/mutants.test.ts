import { expect, test } from 'vitest';
import { MUTANTS } from '../simulator/src/mutants/index.js';
import { editsOf } from '../simulator/src/mutation/edits.js';
import { REFRESH_COMMAND, readRecords } from '../simulator/src/mutation/records.js';

/** Planted bugs for which no catching history has been found yet, so CI does not test them. This list may only shrink. */
const WITHOUT_RECORD: readonly string[] = [
  'slots-counted-again',
  'older-snapshot-installed',
  'silent-donor-kept',
  'snapshot-of-what-comes-later',
  'counted-by-name',
  'new-log-taken-for-free',
  'round-again',
  'endless-change',
  'move-without-electors',
  'callers-sent-to-and-fro',
  'segment-dropped-with-its-last-record',
  'fast-picked-by-the-newest-quorums',
  'speculative-counts-any-view',
  'speculative-unrecorded-vote',
  'speculative-writes-while-installing',
];

const names = MUTANTS.map(({ name }) => name);

test('planted bugs have unique names in kebab case', () => {
  expect(new Set(names).size).toBe(names.length);
  for (const name of names) expect(name).toMatch(/^[a-z0-9]+(-[a-z0-9]+)+$/);
});

test('the search text of every planted bug occurs exactly once in the compiled code', () => {
  for (const mutant of MUTANTS) expect(() => editsOf(mutant)).not.toThrow();
});

test('every planted bug has a recorded history that catches it, except for the listed ones', () => {
  const records = readRecords();
  const missing = names.filter((name) => !records.has(name));
  expect(missing, `run "${REFRESH_COMMAND}"`).toEqual(WITHOUT_RECORD);
  expect([...records.keys()].filter((name) => !names.includes(name))).toEqual([]);
});
