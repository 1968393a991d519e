import type { SavingGauges } from './built-in-gauges.js';

/** Names every gauge of `T`, so that the compiler keeps the list equal to the declaration. */
export type GaugeNames<T> = Readonly<Record<keyof T, true>>;

export const SAVING_GAUGES: GaugeNames<SavingGauges> = { saving: true, saveProgress: true };

/**
 * Selects the gauges that belong in the status, and adds them to `status`. The list names the `internal` ones, because custom gauges of any
 * name pass through. A status has dozens of fields, so adding to one object is much cheaper than spreading several.
 */
export const reportedGauges = <All extends object, Internal extends keyof All>(
  gauges: All,
  internal: Readonly<Record<Internal, true>>,
  status: object = {},
): Omit<All, Internal> => {
  const reported: Partial<All> = status;
  for (const name of Object.keys(gauges) as (keyof All)[]) if (!Object.hasOwn(internal, name)) reported[name] = gauges[name];
  return reported as All;
};
