import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('the example passes five histories that exercise the plug-in', async () => {
  expect(await outputOf('fast-paxos-plugin')).toMatch(
    /^(seed \d: passed\n){5}[1-9]\d* fast decisions, [1-9]\d* collisions resolved by the rule\n$/,
  );
});
