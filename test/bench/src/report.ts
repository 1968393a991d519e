import type { Load, Measured } from './closed-loop.js';

/** One measurement. */
export interface Row {
  readonly name: string;
  /** The protocol of a store. A bare loop has none. */
  readonly protocol?: string;
  readonly transport: string;
  readonly storage: string;
  readonly clients: number;
  /** The fraction of commands that are reads. */
  readonly reads: number;
  readonly opsPerSecond: number;
  readonly p50ms: number;
  readonly p99ms: number;
  /** The CPU time per command, summed over all its processes. */
  readonly cpuMicroseconds: number;
}

/** Returns a contender's result for a load. `cpu` is the total CPU time of its processes, in µs. */
export const rowOf = (
  { name, parts }: { readonly name: string; readonly parts: Pick<Row, 'protocol' | 'transport' | 'storage'> },
  { clients, reads }: Pick<Load, 'clients' | 'reads'>,
  { operations, seconds, p50ms, p99ms }: Measured,
  cpu: number,
): Row => ({ name, ...parts, clients, reads, opsPerSecond: operations / seconds, p50ms, p99ms, cpuMicroseconds: cpu / operations });

/** One measurement of each contender, one right after the other, always in the same order. */
export type Round = readonly Row[];

/** The median of a contender's measurements, and how it compares. */
export interface Comparison extends Row {
  readonly rounds: number;
  /** Set if the measurement began right after the start, without a warm-up. */
  readonly cold?: true;
  /** The ratio to its baseline. A baseline has none. */
  readonly throughputRatio?: number;
  readonly p50Ratio?: number;
  /** The ratio of its throughput to that of the first contender, if there are several deployments. */
  readonly toFirst?: number;
  /** The ratio of the store's throughput to this contender's. */
  readonly storeRatio?: number;
}

export const median = (values: readonly number[]): number => {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
};

const medianRow = (rows: readonly Row[]): Row => {
  const of = (key: 'opsPerSecond' | 'p50ms' | 'p99ms' | 'cpuMicroseconds'): number => median(rows.map((row) => row[key]));
  return { ...rows[0]!, opsPerSecond: of('opsPerSecond'), p50ms: of('p50ms'), p99ms: of('p99ms'), cpuMicroseconds: of('cpuMicroseconds') };
};

/**
 * Takes each ratio within a round, since a machine's speed changes from minute to minute, and then their median. `yardsticks` has the
 * index of each contender's baseline, or undefined for a baseline.
 */
export const compare = (rounds: readonly Round[], yardsticks: readonly (number | undefined)[]): readonly Comparison[] => {
  const several = yardsticks.filter((each) => each !== undefined).length > 1;
  return yardsticks.map((yardstick, mine) => {
    const to = (other: number, key: 'opsPerSecond' | 'p50ms'): number => median(rounds.map((rows) => rows[mine]![key] / rows[other]![key]));
    return {
      ...medianRow(rounds.map((rows) => rows[mine]!)),
      rounds: rounds.length,
      ...(yardstick !== undefined && { throughputRatio: to(yardstick, 'opsPerSecond'), p50Ratio: to(yardstick, 'p50ms') }),
      ...(yardstick !== undefined && several && { toFirst: to(0, 'opsPerSecond') }),
    };
  });
};

/** Compares each contender with the first, which is the store. */
export const compareWithStore = (rounds: readonly Round[]): readonly Comparison[] =>
  rounds[0]!.map((_, i) => ({
    ...medianRow(rounds.map((rows) => rows[i]!)),
    rounds: rounds.length,
    ...(i > 0 && { storeRatio: median(rounds.map((rows) => rows[0]!.opsPerSecond / rows[i]!.opsPerSecond)) }),
  }));

const COLUMNS = ['clients', 'reads', 'name', 'protocol', 'over', 'ops/s', 'p50 ms', 'p99 ms', 'CPU µs/op'] as const;
/** The columns that contain text. */
const LEFT = [2, 3, 4];
/** The rest depends on what is compared. */
const RATIOS = { callers: ['throughput', 'p50', 'to first'], connections: ['synod to it'] } as const;

/** The legend for the columns that need one. */
const LEGENDS = {
  callers: 'reads: the part of commands that read. The last columns compare the store with the bare loop: ×0.70 is 0.70 times as much.',
  connections:
    'clients: connections, each with one command under way. reads: 0 is SET, 1 is GET. "synod to it": the store does so many times as many a second.',
} as const;

export const tableHead = (kind: keyof typeof RATIOS): string => `${LEGENDS[kind]}\n${line([...COLUMNS, ...RATIOS[kind]])}`;

export const tableRows = (rows: readonly Comparison[]): string => rows.map((row) => line(cells(row))).join('\n');

export const jsonRows = (rows: readonly Comparison[]): string => rows.map((row) => JSON.stringify(rounded(row))).join('\n');

const times = (ratio: number | undefined): string => (ratio === undefined ? '' : `×${ratio.toFixed(2)}`);

const cells = (row: Comparison): string[] => [
  String(row.clients),
  String(row.reads),
  row.cold ? `${row.name}, cold` : row.name,
  row.protocol ?? '',
  `${row.transport} ${row.storage}`,
  row.opsPerSecond.toFixed(0),
  row.p50ms.toFixed(2),
  row.p99ms.toFixed(2),
  Number.isNaN(row.cpuMicroseconds) ? '' : row.cpuMicroseconds.toFixed(1),
  times(row.throughputRatio ?? row.storeRatio),
  times(row.p50Ratio),
  times(row.toFirst),
];

const line = (columns: readonly string[]): string =>
  columns
    .map((cell, i) => (LEFT.includes(i) ? cell.padEnd(15) : cell.padStart(10)))
    .join(' ')
    .trimEnd();

const rounded = (row: Comparison): object =>
  Object.fromEntries(
    Object.entries(row).map(([key, value]) => [
      key,
      typeof value === 'number' ? Number(value.toFixed(key === 'opsPerSecond' ? 0 : 3)) : value,
    ]),
  );
