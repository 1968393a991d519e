import type { LivenessRun } from './history.js';

/** The number of histories, and of those among them that broke a bound. */
interface Share {
  histories: number;
  broken: number;
}

/** The totals of many liveness histories. */
export interface LivenessTotals {
  runs: number;
  checkedCalls: number;
  /** CPU time, summed over all processes. */
  cpuSeconds: number;
  /** The seeds of the histories that were violated or undecided. */
  readonly failedSeeds: number[];
  /** All histories, by each property of their deployment and scenario. */
  readonly checked: Record<string, Share>;
  /** The histories with an excluded condition, by that condition and its cause. */
  readonly excluded: Record<string, Share>;
}

export const emptyLivenessTotals = (): LivenessTotals => ({
  runs: 0,
  checkedCalls: 0,
  cpuSeconds: 0,
  failedSeeds: [],
  checked: {},
  excluded: {},
});

export const totalsOf = ({ seed, verdict, deployment, liveness }: LivenessRun, cpuSeconds: number): LivenessTotals => {
  const { scenario, exclusion, excusedBreach, checkedCalls } = liveness;
  const failed = verdict.verdict !== 'passed';
  const shares = (names: readonly string[], isBroken: boolean) =>
    Object.fromEntries(names.map((name) => [name, { histories: 1, broken: Number(isBroken) }]));
  const properties = [
    `background: ${scenario.background}`,
    `cluster: ${deployment.nodes} nodes, ${deployment.witnesses} of them witnesses`,
    `condition: ${scenario.condition}`,
    `protocol: ${deployment.protocol}`,
    `workload: ${deployment.workload}`,
  ];
  const backgroundCauses = { 'frame loss': `${scenario.lossPerMille / 10}%`, 'slow disks': `all at ${scenario.slowSyncMs} ms` };
  const cause = backgroundCauses[scenario.background as keyof typeof backgroundCauses] ?? scenario.condition;
  return {
    runs: 1,
    checkedCalls,
    cpuSeconds,
    failedSeeds: failed ? [seed] : [],
    checked: shares(properties, failed),
    excluded: shares(exclusion === undefined ? [] : [exclusion, `${exclusion}: ${cause}`], excusedBreach !== undefined),
  };
};

export const addLivenessTotals = (totals: LivenessTotals, more: LivenessTotals): void => {
  for (const name of ['runs', 'checkedCalls', 'cpuSeconds'] as const) totals[name] += more[name];
  totals.failedSeeds.push(...more.failedSeeds);
  for (const table of ['checked', 'excluded'] as const)
    for (const [name, { histories, broken }] of Object.entries(more[table])) {
      const share = totals[table][name] ?? { histories: 0, broken: 0 };
      totals[table][name] = { histories: share.histories + histories, broken: share.broken + broken };
    }
};

export const livenessSummary = ({ runs, checkedCalls, cpuSeconds, failedSeeds, checked, excluded }: LivenessTotals): string =>
  [
    'failed histories',
    ...rows(checked),
    'histories with an excluded condition that broke a bound, which is no failure',
    ...rows(excluded),
    `${runs} histories, ${checkedCalls} calls checked, ${Math.round(cpuSeconds)} CPU seconds: ${failedSeeds.length} failed`,
    ...(failedSeeds.length > 0 ? [`failed seeds: ${failedSeeds.toSorted((a, b) => a - b).join(' ')}`] : []),
  ].join('\n');

const rows = (shares: Readonly<Record<string, Share>>): readonly string[] =>
  Object.entries(shares)
    .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([name, { histories, broken }]) => {
      const percent = `${Math.round((100 * broken) / histories)}%`;
      return `  ${String(broken).padStart(6)} of ${String(histories).padEnd(6)} ${percent.padStart(4)}  ${name}`;
    });
