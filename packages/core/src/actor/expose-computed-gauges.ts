import type { RoleGauges } from '../status/role-gauges.js';

/** Adds a getter to a role's status values (`gauges`) for each function in `values`, so that the value is computed only when it is read. */
export const exposeGauges = (gauges: RoleGauges, values: Readonly<Record<string, () => unknown>>): void => {
  for (const [name, get] of Object.entries(values)) Object.defineProperty(gauges, name, { get, enumerable: true, configurable: true });
};
