import type { Situation } from './comparison-input.js';
import type { Finding, LatencyResult, OutageResult } from './measure.js';
import type { Contender } from './protocol-configurations.js';

/** Formats a time in ms, with a decimal only below 10 ms. */
export const msText = (time: number): string => `${time < 10 ? time.toFixed(1) : time.toFixed(0)} ms`;

/** Returns the mean latency of all writes in ms: that of each region, weighted by its write rate. */
export const averageOf = ({ took }: LatencyResult, { places }: Situation): number => {
  const total = places.reduce((sum, { writes }) => sum + writes, 0);
  return places.reduce((sum, { writes }, i) => sum + writes * (took[i]?.mean ?? 0), 0) / total;
};

/** Returns the latency results, fastest first. */
export const ranked = (findings: readonly Finding[], situation: Situation): readonly LatencyResult[] =>
  findings
    .filter((finding): finding is LatencyResult => 'took' in finding)
    .sort((one, other) => averageOf(one, situation) - averageOf(other, situation));

/** Returns the region whose loss caused the longest wait elsewhere, and that wait. */
const worstLoss = (losses: readonly OutageResult[]): { readonly lost: number; readonly ms: number } | undefined =>
  losses
    .map(({ lost, longest }) => ({ lost, ms: Math.max(...longest.filter((ms) => ms !== undefined)) }))
    .sort((one, other) => other.ms - one.ms)[0];

/** Summarizes the comparison in one sentence. Returns undefined until all protocols have been measured. */
export const resultOf = (findings: readonly Finding[], contenders: readonly Contender[], situation: Situation): string | undefined => {
  const results = ranked(findings, situation);
  const [best] = results;
  if (best === undefined || results.length < contenders.length) return undefined;
  const { title, choice } = contenders[best.contender] as Contender;
  const next = results.find(({ contender }) => contenders[contender]?.choice.protocol !== choice.protocol);
  const [average, nextAverage] = [best, next].map((result) => result && msText(averageOf(result, situation)));
  const nextTitle = next && contenders[next.contender]?.title;
  const isTie = average === nextAverage;
  const comparison = next === undefined || isTie ? '' : `, compared with ${nextAverage} for the fastest other protocol, ${nextTitle}`;
  const losses = findings.filter((finding): finding is OutageResult => 'lost' in finding && finding.contender === best.contender);
  const worst = losses.length === situation.places.length ? worstLoss(losses) : undefined;
  const region = worst && situation.places[worst.lost]?.name;
  const ifLost = `. ${isTie ? `With ${title}, if` : 'If'} ${region} fails`;
  const loss =
    worst === undefined
      ? ''
      : worst.ms === Number.POSITIVE_INFINITY
        ? `${ifLost}, at least one other region can no longer write`
        : `${ifLost}, the slowest simulated write in the other regions takes ${worst.ms < 1000 ? msText(worst.ms) : `${(worst.ms / 1000).toFixed(1)} s`}`;
  return `${isTie ? `${title} and ${nextTitle} are` : `${title} is`} fastest: a write takes ${average} on average${comparison}${loss}.`;
};
