import type { HistoryResponse, HistorySample } from '../../../operator/src/http/metrics-history.js';

/** A node's metrics history, and when the page received it, in ms since the epoch. */
export interface ReceivedHistory extends HistoryResponse {
  readonly heardAt: number;
}

/** A point of a chart: its time, from 0 for an hour ago to 1 for now, and its value. */
export type Dot = readonly [when: number, value: number];

const HOUR_MS = 3_600_000;

/** Splits a series into segments without gaps. `now` is in ms since the epoch, like `clientEventsUntil`. */
export const segmentsOf = (
  { every, age, heardAt, curves }: ReceivedHistory,
  name: keyof HistorySample,
  now: number,
): readonly (readonly Dot[])[] => {
  const values = curves[name] ?? [];
  const pieces: Dot[][] = [[]];
  for (const [i, value] of values.entries()) {
    const ago = now - heardAt + age + (values.length - 1 - i) * every;
    if (value === null || ago > HOUR_MS) pieces.push([]);
    else pieces.at(-1)?.push([1 - ago / HOUR_MS, value]);
  }
  return pieces.filter(({ length }) => length > 0);
};

/** Returns the newest value of a series, or undefined if it is older than three sampling intervals, as for an unresponsive node. */
export const newestOf = ({ every, age, heardAt, curves }: ReceivedHistory, name: keyof HistorySample, now: number): number | undefined =>
  now - heardAt + age > 3 * every ? undefined : (curves[name]?.at(-1) ?? undefined);
