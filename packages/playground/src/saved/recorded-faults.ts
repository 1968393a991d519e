import type { TracedEvent } from '@synod/core/tracing';
import type { FaultEvent } from './format.js';

/**
 * Converts a simulator trace event that starts or ends an injected fault, such as a cut link, to the `FaultEvent` that recordings store.
 * Returns undefined for any other event.
 */
export const faultEventIn = ({ at, node, event, ...more }: TracedEvent): FaultEvent | undefined => {
  const { to, fault, number } = more as { readonly to?: string; readonly fault?: string; readonly number?: number };
  if (event === 'cut' || event === 'mend' || event === 'worsen' || event === 'ease')
    return { at, what: event, from: node, to: to as string };
  if (event !== 'fault begun' && event !== 'fault ended') return undefined;
  return { at, what: event === 'fault begun' ? 'begins' : 'ends', fault: fault as string, number: number as number };
};

/** Returns the start events of the injected faults that `events` contains no end for, and that are therefore still active. */
export const unfinishedFaults = (events: readonly FaultEvent[]): readonly FaultEvent[] => {
  const active = new Map<string, FaultEvent>();
  for (const event of events) {
    const isStart = event.what === 'cut' || event.what === 'worsen' || event.what === 'begins';
    const key =
      'fault' in event
        ? `fault ${event.number}`
        : `${event.what === 'cut' || event.what === 'mend' ? 'cut' : 'worse'} ${event.from}→${event.to}`;
    if (isStart) active.set(key, event);
    else active.delete(key);
  }
  return [...active.values()];
};

export interface ActiveFaults {
  /** The link directions that are cut, such as `a→b`. */
  readonly cuts: ReadonlySet<string>;
  /** The link directions, such as `a→b`, that lose, delay, duplicate or reorder messages more than usual. */
  readonly worse: ReadonlySet<string>;
  /** The names of the faults that the simulator has injected and not yet ended. */
  readonly faults: readonly string[];
}

export const faultsAt = (all: readonly FaultEvent[], time: number): ActiveFaults => {
  const active = unfinishedFaults(all.filter(({ at }) => at <= time));
  const links = (what: FaultEvent['what']): ReadonlySet<string> =>
    new Set(active.flatMap((event) => (event.what === what && 'from' in event ? [`${event.from}→${event.to}`] : [])));
  return { cuts: links('cut'), worse: links('worsen'), faults: active.flatMap((event) => ('fault' in event ? [event.fault] : [])) };
};
