import type { SavingGauges } from './built-in-gauges.js';

/** Names every gauge of `T`, so that the compiler keeps the list equal to the declaration. */
export type GaugeNames<T> = Readonly<Record<keyof T, true>>;

export const SAVING_GAUGES: GaugeNames<SavingGauges> = { saving: true, saveProgress: true };

/** Selects the gauges that belong in the status. The list names the `internal` ones, because custom gauges of any name pass through. */
export const reportedGauges = <All extends object, Internal extends keyof All>(
  gauges: All,
  internal: Readonly<Record<Internal, true>>,
): Omit<All, Internal> => {
  const reported: Partial<All> = {};
  for (const name of Object.keys(gauges) as (keyof All)[]) if (!Object.hasOwn(internal, name)) reported[name] = gauges[name];
  return reported as All;
};
