import type { RoleGauges } from '../status/role-gauges.js';

/** Adds a getter to a role's status values (`gauges`) for each function in `values`, so that the value is computed only when it is read. */
export const exposeGauges = <Declared = never>(
  gauges: RoleGauges,
  values: NoInfer<{ readonly [Name in keyof Declared]: () => Declared[Name] }>,
): void => {
  for (const [name, get] of Object.entries<() => unknown>(values))
    Object.defineProperty(gauges, name, { get, enumerable: true, configurable: true });
};
