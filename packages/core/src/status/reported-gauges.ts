import type { SavingGauges } from './built-in-gauges.js';

/** Names every gauge of `T`, so that the compiler keeps the list equal to the declaration. */
export type GaugeNames<T> = Readonly<Record<keyof T, true>>;

export const SAVING_GAUGES: GaugeNames<SavingGauges> = { saving: true, saveProgress: true };

/** Adds the gauges that belong in the status to it. The list names the `internal` ones, because custom gauges of any name pass through. */
export const addReportedGauges = <All extends object, Internal extends keyof All>(
  status: object,
  gauges: All,
  internal: Readonly<Record<Internal, true>>,
): void => {
  const reported: Partial<All> = status;
  for (const name of Object.keys(gauges) as (keyof All)[]) if (!Object.hasOwn(internal, name)) reported[name] = gauges[name];
};

export const reportedGauges = <All extends object, Internal extends keyof All>(
  gauges: All,
  internal: Readonly<Record<Internal, true>>,
): Omit<All, Internal> => {
  const reported = {};
  addReportedGauges(reported, gauges, internal);
  return reported as All;
};
