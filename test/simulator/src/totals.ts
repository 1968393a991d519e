import type { Run } from '@synod/core/simulation';

/** The totals of many histories. */
export interface Totals {
  runs: number;
  violations: number;
  undecided: number;
  /** The number of trace events. */
  events: number;
  /** The number of messages that actors handled. */
  delivered: number;
  /** The number of frames delivered to nodes. */
  frames: number;
  /** The number of completed operations. */
  commits: number;
  /** The number of times that each fault was started. */
  readonly faults: Record<string, number>;
  /** The number of times that nodes stopped because of their disks, by error code. */
  readonly refusals: Record<string, number>;
  /** The number of histories in which each counted situation occurred. */
  readonly coverage: Record<string, number>;
  /** Real time, summed over all processes. */
  seconds: number;
  /** A hash of all traces. It depends only on the seeds and options, and not on the order of the histories. */
  hash: string;
}

export const emptyTotals = (): Totals => ({
  runs: 0,
  violations: 0,
  undecided: 0,
  events: 0,
  delivered: 0,
  frames: 0,
  commits: 0,
  faults: {},
  refusals: {},
  coverage: {},
  seconds: 0,
  hash: '0'.repeat(16),
});

export const countIn = (
  totals: Totals,
  { verdict: { verdict }, hash, events, delivered, frames, operations, faults, refusals, coverage }: Run,
): void =>
  addTo(totals, {
    runs: 1,
    violations: verdict === 'violated' ? 1 : 0,
    undecided: verdict === 'undecided' ? 1 : 0,
    events,
    delivered,
    frames,
    commits: operations.reduce((sum, { outcome }) => sum + Number(outcome === 'done'), 0),
    faults,
    refusals,
    coverage: Object.fromEntries(Object.entries(coverage).map(([name, count]) => [name, Math.min(1, count)])),
    seconds: 0,
    hash,
  });

export const addTo = (totals: Totals, more: Totals): void => {
  for (const name of ['runs', 'violations', 'undecided', 'events', 'delivered', 'frames', 'commits', 'seconds'] as const)
    totals[name] += more[name];
  totals.hash = (BigInt(`0x${totals.hash}`) ^ BigInt(`0x${more.hash}`)).toString(16).padStart(16, '0');
  for (const name of ['faults', 'refusals', 'coverage'] as const)
    for (const [kind, count] of Object.entries(more[name])) totals[name][kind] = (totals[name][kind] ?? 0) + count;
};

export const rate = ({ delivered, frames, seconds }: Totals): string => {
  const perSecond = (count: number): string => Math.round(count / Math.max(seconds, 0.01)).toLocaleString('en');
  return `${perSecond(delivered)} messages/s (${perSecond(frames)} frames/s)`;
};

export const summary = (totals: Totals): string => {
  const { runs, violations, undecided, events, commits, seconds, faults, refusals, coverage } = totals;
  return [
    `${counted(runs, 'history', 'histories')}: ${counted(violations, 'violation', 'violations')}, ${undecided} undecided`,
    `${commits} operations done, ${events} events, ${seconds} s, ${rate(totals)}`,
    `faults\n${counts(faults)}`,
    `nodes that stopped because of their disks\n${counts(refusals)}`,
    `histories with each situation\n${counts(coverage)}`,
  ].join('\n');
};

const counted = (count: number, one: string, many: string): string => `${count} ${count === 1 ? one : many}`;

export const counts = (of: Readonly<Record<string, number>>): string =>
  Object.entries(of)
    .map(([name, count]) => `  ${String(count).padStart(9)}  ${name}`)
    .join('\n');
