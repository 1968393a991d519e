import type { Operation } from '../../consensus/simulation-observer-types.js';
import type { Exclusion, ObservedLease } from './liveness-types.js';

/** The longest gaps that one caller may see. */
export interface Bounds {
  /** Across a change. */
  readonly transitionMs: number;
  /** While nothing changes. */
  readonly steadyMs: number;
}

/** The bounds of `docs/design/guarantees.md`. `transferAndLeaseMs` is the time for data on its link and for the lease of a lost holder. */
export const boundsFor = (electionMs: number, roundTripMs: number, syncMs: number, transferAndLeaseMs: number): Bounds => ({
  transitionMs: 5 * electionMs + 12 * roundTripMs + 8 * syncMs + transferAndLeaseMs,
  steadyMs: electionMs + 4 * roundTripMs + 4 * syncMs,
});

/** The time from one change to the next. */
export interface Period {
  readonly name: string;
  readonly startMs: number;
  /** The bounds of each caller that must be served. */
  readonly bounds: ReadonlyMap<string, Bounds>;
  readonly exclusion?: Exclusion | undefined;
  /** The node whose process the change ended, and with it the calls that it had started. */
  readonly crashed?: string | undefined;
}

/** A short time in which frames were lost. It extends the bound of each call that it overlaps. */
export interface Loss {
  readonly startMs: number;
  readonly endMs: number;
  readonly allowanceMs: number;
  /** The only caller whose calls can meet the loss. By default, all can. */
  readonly caller?: string;
}

/** A call that failed, or whose gap exceeded its bound. */
export interface Breach {
  readonly call: Operation;
  readonly period: Period;
  readonly isTransition: boolean;
  readonly boundMs: number;
  /** Undefined if the gap was within the bound, but the call failed. */
  readonly gapMs?: number;
}

/** The observations of a history. */
export interface ServiceRecord {
  /** The calls in the order of their starts. Calls of one node with the same `op` are of one kind. */
  readonly calls: readonly Operation[];
  readonly periods: readonly Period[];
  readonly losses: readonly Loss[];
  readonly leases?: readonly ObservedLease[] | undefined;
  readonly deadlineMs: number;
  /** Calls that start after this time are not checked. They only end the gaps of earlier calls. */
  readonly lastStartMs: number;
  readonly endMs: number;
}

/**
 * Compares each call with its bound. The gap of a call lasts until it, or a later call of the same caller and kind, succeeds. A call must
 * not fail while its bound is below its deadline.
 */
export const findBreaches = (record: ServiceRecord): { readonly checkedCalls: number; readonly breaches: readonly Breach[] } => {
  const breaches: Breach[] = [];
  let checkedCalls = 0;
  /** The end of the first gap of each caller and kind after each change. */
  const firstGapEndsMs = new Map<string, number>();
  for (const { call, gapEndMs } of gapsOf(record)) {
    const { node, op, outcome, invokedAt, answeredAt = record.endMs } = call;
    if (invokedAt > record.lastStartMs) continue;
    const key = `${node} ${op} ${record.periods.findLastIndex(({ startMs }) => startMs <= invokedAt)}`;
    const isInFirstGap = invokedAt < firstGapEndsMs.getOrInsertComputed(key, () => gapEndMs);
    const gapBound = boundUntil(record, call, isInFirstGap, gapEndMs, true);
    if (gapBound === undefined) continue;
    checkedCalls++;
    if (gapEndMs - invokedAt > gapBound.boundMs) breaches.push({ ...gapBound, call, gapMs: gapEndMs - invokedAt });
    else if (outcome !== 'done') {
      const callBound = boundUntil(record, call, isInFirstGap, answeredAt, false);
      if (callBound !== undefined && callBound.boundMs < record.deadlineMs) breaches.push({ ...callBound, call });
    }
  }
  return { checkedCalls, breaches };
};

const gapsOf = ({ calls, endMs }: ServiceRecord): readonly { readonly call: Operation; readonly gapEndMs: number }[] => {
  const next = new Map<string, { readonly call: Operation; readonly gapEndMs: number }>();
  const gaps = calls.toReversed().map((call) => {
    const { node, op, outcome, answeredAt = endMs } = call;
    const stream = `${node} ${op}`;
    const later = next.get(stream);
    // If the caller pauses after a failure, and its next call succeeds, it could have been served at any time in between.
    const endsWithAnswer = outcome === 'done' || (later?.call.outcome === 'done' && later.call.invokedAt > answeredAt);
    const gap = { call, gapEndMs: Math.min(later?.gapEndMs ?? endMs, endsWithAnswer ? answeredAt : endMs) };
    next.set(stream, gap);
    return gap;
  });
  return gaps.reverse();
};

/**
 * Returns the bound for the wait from a call's start until `endMs`, or undefined if its caller need not be served for all of that time.
 * A caller meets a change only with its next call, so its first gap is across that change, however late it starts. With `stopsAtExpiry`, a
 * change after the bound has expired does not count.
 */
const boundUntil = (
  { periods, losses, leases = [] }: ServiceRecord,
  { node, key, invokedAt }: Operation,
  isInFirstGap: boolean,
  endMs: number,
  stopsAtExpiry: boolean,
): Pick<Breach, 'period' | 'isTransition' | 'boundMs'> | undefined => {
  let lossesMs = 0;
  for (const { startMs, endMs: lossEndMs, allowanceMs, caller = node } of losses)
    if (caller === node && startMs <= endMs && lossEndMs >= invokedAt) lossesMs += allowanceMs;
  const met = leases.filter((lease) => lease.key === key && lease.startMs <= endMs && lease.endMs >= invokedAt);
  const first = periods.findLastIndex(({ startMs }) => startMs <= invokedAt);
  let found: ReturnType<typeof boundUntil>;
  for (const period of first < 0 ? [] : periods.slice(first)) {
    if (found !== undefined && (period.startMs > endMs || (stopsAtExpiry && period.startMs > invokedAt + found.boundMs))) break;
    const bounds = period.bounds.get(node);
    if (bounds === undefined || (found !== undefined && period.crashed === node)) return undefined;
    const isTransition = isInFirstGap || invokedAt < period.startMs + bounds.transitionMs;
    const leaseMs = Math.max(0, ...met.filter((lease) => isHolderLost(lease, period)).map((lease) => lease.leaseMs));
    const boundMs = Math.max(found?.boundMs ?? 0, (isTransition ? bounds.transitionMs : bounds.steadyMs) + lossesMs + leaseMs);
    found = { period, isTransition, boundMs };
  }
  return found;
};

/** A holder is lost if it cannot reach a quorum, or if its process has ended during the lease. */
const isHolderLost = ({ holder, startMs, endMs }: ObservedLease, period: Period): boolean =>
  endMs >= period.startMs && (!period.bounds.has(holder) || (period.crashed === holder && startMs <= period.startMs));

/** Returns one line for each caller, kind and bound that has breaches, with the worst of them. */
export const describeBreaches = (breaches: readonly Breach[]): readonly string[] => {
  const groups = Map.groupBy(
    breaches,
    ({ call, period, isTransition }) => `${call.op} on ${call.node}, ${isTransition ? 'across' : 'steady after'} ${period.name}`,
  );
  return [...groups].map(([title, group]) => {
    const excessMs = ({ gapMs = 0, boundMs }: Breach): number => Math.max(0, gapMs - boundMs);
    const { call, gapMs, boundMs } = group.reduce((worst, breach) => (excessMs(breach) > excessMs(worst) ? breach : worst));
    const failed = group.filter((breach) => breach.call.outcome !== 'done').length;
    const problem =
      [
        ...(call.outcome === 'done' || call.reason === undefined ? [] : [`failed (${call.code ?? call.outcome}: ${call.reason})`]),
        ...(gapMs === undefined ? [] : [`had a gap of ${Math.round(gapMs)} ms`]),
      ].join(' and ') || 'got no answer';
    const example = `${call.id} at ${Math.round(call.invokedAt)} ms ${problem}`;
    return `${title}: ${example}; the bound is ${Math.round(boundMs)} ms (calls in breach: ${group.length}, failed: ${failed})`;
  });
};
