import { expect, test } from 'vitest';
import { PRESETS } from '../../../packages/playground/src/regions/cloud-regions.js';
import type { Finding } from '../../../packages/playground/src/regions/measure.js';
import { contendersIn } from '../../../packages/playground/src/regions/protocol-configurations.js';
import { ranked, resultOf } from '../../../packages/playground/src/regions/result-summary.js';

const [[, situation]] = PRESETS;
const contenders = contendersIn(situation);

/** Returns findings in which each contender has the same latency in all regions. */
const served = (times: readonly number[]): readonly Finding[] =>
  times.map((mean, contender) => ({
    contender,
    took: situation.places.map(() => ({ writes: 1, mean, median: 1, p99: 500 })),
    cost: { frames: 0, syncs: 0 },
  }));

const lost = (contender: number, longest: readonly number[]): readonly Finding[] =>
  longest.map((ms, place) => ({ contender, lost: place, longest: longest.map((_, other) => (other === place ? undefined : ms)) }));

test('the summary names the fastest protocol, and the latency of the fastest other protocol', () => {
  const findings = served([20, 30, 40, 26, 25]);
  expect(resultOf(findings.slice(0, 4), contenders, situation)).toBeUndefined();
  expect(resultOf(findings, contenders, situation)).toBe(
    'Multi-Paxos (leader in Paris) is fastest: a write takes 20 ms on average, compared with 25 ms for the fastest other protocol, Egalitarian Paxos.',
  );
  expect(ranked(findings, situation).map(({ contender }) => contender)).toEqual([0, 4, 3, 1, 2]);
});

test('the summary reports a tie if two protocols show the same latency', () => {
  expect(resultOf([...served([20.1, 30, 40, 20, 25]), ...lost(3, [80, 70, 60])], contenders, situation)).toBe(
    'Fast Paxos and Multi-Paxos (leader in Paris) are fastest: a write takes 20 ms on average. With Fast Paxos, if Dublin fails, the slowest simulated write in the other regions takes 80 ms.',
  );
});

test('the summary includes the worst outage once the loss of every region has been measured', () => {
  const findings = served([20, 30, 40, 26, 25]);
  const all = lost(0, [80, 1240, 90]);
  expect(resultOf([...findings, ...all.slice(1)], contenders, situation)).not.toContain('fails');
  expect(resultOf([...findings, ...all], contenders, situation)).toMatch(
    /\. If Paris fails, the slowest simulated write in the other regions takes 1\.2 s\.$/,
  );
  expect(resultOf([...findings, ...lost(0, [80, Number.POSITIVE_INFINITY, 90])], contenders, situation)).toMatch(
    /\. If Paris fails, at least one other region can no longer write\.$/,
  );
});
