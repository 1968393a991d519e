import type { TracedEvent } from '@synod/core/tracing';
import type { FaultEvent } from './format.js';

/** Converts a trace event of the simulated world to a fault event, or returns undefined if it is not one. */
export const faultEventIn = ({ at, node, event, ...more }: TracedEvent): FaultEvent | undefined => {
  const { to, fault, number } = more as { readonly to?: string; readonly fault?: string; readonly number?: number };
  if (event === 'cut' || event === 'mend' || event === 'worsen' || event === 'ease')
    return { at, what: event, from: node, to: to as string };
  if (event !== 'fault begun' && event !== 'fault ended') return undefined;
  return { at, what: event === 'fault begun' ? 'begins' : 'ends', fault: fault as string, number: number as number };
};

/** Returns the faults that have started and not ended. */
export const unfinishedFaults = (troubles: readonly FaultEvent[]): readonly FaultEvent[] => {
  const now = new Map<string, FaultEvent>();
  for (const trouble of troubles) {
    const begins = trouble.what === 'cut' || trouble.what === 'worsen' || trouble.what === 'begins';
    const key =
      'fault' in trouble
        ? `fault ${trouble.number}`
        : `${trouble.what === 'cut' || trouble.what === 'mend' ? 'cut' : 'worse'} ${trouble.from}→${trouble.to}`;
    if (begins) now.set(key, trouble);
    else now.delete(key);
  }
  return [...now.values()];
};

/** The faults that are active at one time. */
export interface ActiveFaults {
  /** The link directions that are cut, such as `a→b`. */
  readonly cuts: ReadonlySet<string>;
  /** The link directions that lose, delay, duplicate or reorder more than usual. */
  readonly worse: ReadonlySet<string>;
  /** The names of the active faults. */
  readonly faults: readonly string[];
}

export const faultsAt = (all: readonly FaultEvent[], time: number): ActiveFaults => {
  const now = unfinishedFaults(all.filter(({ at }) => at <= time));
  const links = (what: FaultEvent['what']): ReadonlySet<string> =>
    new Set(now.flatMap((trouble) => (trouble.what === what && 'from' in trouble ? [`${trouble.from}→${trouble.to}`] : [])));
  return { cuts: links('cut'), worse: links('worsen'), faults: now.flatMap((trouble) => ('fault' in trouble ? [trouble.fault] : [])) };
};
