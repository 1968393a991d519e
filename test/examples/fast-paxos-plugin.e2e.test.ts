import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('the example passes five histories that exercise the plug-in, and installs and removes another node by node', async () => {
  expect(await outputOf('fast-paxos-plugin')).toMatch(
    /^(seed \d: passed\n){5}[1-9]\d* fast decisions, [1-9]\d* collisions resolved by the rule\n([abc] runs fast-paxos\/1\+lag-reports\/1, total [456]\n){3}the leader has lag reports from all nodes\n([abc] runs fast-paxos\/1, total [789]\n){3}$/,
  );
});
