import { expect, test } from 'vitest';
import { sendHunter } from '../simulator/src/mutation-process.js';
import { huntFor, named, SETTING } from './hunts.js';

const byAnInvariant = { by: expect.stringMatching(/^[A-Z]/) };

// From seeds at which they show at once or nearly so, as in test/simulation/mutants.long.test.ts.
test.concurrent.each([
  ['new-commands-in-old-slots', 1],
  ['snapshot-not-restored', 2],
  ['log-ends-before-its-last-frame', 1],
  ['chosen-by-one-vote', 1],
  ['query-answered-at-once', 1],
  ['one-nonce-for-all', 1],
  ['results-forgotten', 1],
  ['sent-before-durable', 1],
  ['register-rejection-told-from-phase-1', 1],
  ['register-attempt-not-remembered', 1],
  ['fast-slots-proposed-in-unasked', 1],
  ['fast-read-at-the-commit-index', 2],
  ['lease-forgotten-at-start', 43],
])('a hunt catches %s by an invariant', async (name, seed) => {
  expect(await huntFor(named(name), 20, { seed })).toMatchObject(byAnInvariant);
});

test('a hunt catches synod-own-value-proposed in histories of its protocol', async () => {
  const setting = { ...SETTING, protocol: 'synod', runs: 20, seed: 2, mutant: named('synod-own-value-proposed') };
  expect(await sendHunter(setting)).toMatchObject(byAnInvariant);
});

test.each([
  ['window-without-end', 102],
  ['log-without-end', 114],
])('a hunt catches %s by BoundedLog, where that is watched alone', async (name, seed) => {
  expect(await huntFor(named(name), 40, { seed, alone: 'BoundedLog' })).toMatchObject({ by: 'BoundedLog' });
});
