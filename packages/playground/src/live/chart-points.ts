import { countText, type HistoryResponse, type HistorySample, type NodeView } from '@synod/operator/internal/browser';

/** A node's metrics history, and when the page received it, in ms since the epoch. */
export interface ReceivedHistory extends HistoryResponse {
  readonly receivedAt: number;
  /** True if a later request to the node has failed, so the history may belong to a previous process. */
  readonly hasFailedSince?: boolean;
}

/** A point of a chart: its time, from 0 for an hour ago to 1 for now, and its value. */
export type Dot = readonly [when: number, value: number];

const HOUR_MS = 3_600_000;
/** Time in ms after which a sample that is due counts as overdue. */
const MAX_SAMPLE_DELAY_MS = 3_000;

/** Formats a rate per second. A low rate keeps two digits, so that it does not read as 0. */
export const rateText = (rate: number): string => (rate < 10 ? String(Number(rate.toPrecision(2))) : countText(Math.round(rate)));

/**
 * Converts a metric's time series to chart points, split into one line segment per run of samples without a gap. `now` is in ms since the
 * epoch.
 */
export const segmentsOf = (
  { every, age, receivedAt, curves }: ReceivedHistory,
  name: keyof HistorySample,
  now: number,
): readonly (readonly Dot[])[] => {
  const values = curves[name] ?? [];
  const segments: Dot[][] = [[]];
  for (const [i, value] of values.entries()) {
    const ago = now - receivedAt + age + (values.length - 1 - i) * every;
    if (value === null || ago > HOUR_MS) segments.push([]);
    else segments.at(-1)?.push([1 - ago / HOUR_MS, value]);
  }
  return segments.filter(({ length }) => length > 0);
};

/**
 * Returns the newest value of a node's series. Returns undefined if the node has no status or has failed since, if its next sample was
 * overdue when it responded, or if the value is older than three intervals.
 */
export const newestOf = (
  { status }: Pick<NodeView, 'status'>,
  { every, age, receivedAt, curves, hasFailedSince }: ReceivedHistory,
  name: keyof HistorySample,
  now: number,
): number | undefined =>
  status === undefined || hasFailedSince || age > every + MAX_SAMPLE_DELAY_MS || now - receivedAt + age > 3 * every
    ? undefined
    : (curves[name]?.at(-1) ?? undefined);
