import type { RoleGauges } from './actor.js';

/** Exposes each of `values` as a gauge that is computed whenever it is read. */
export const exposeGauges = (gauges: RoleGauges, values: Readonly<Record<string, () => unknown>>): void => {
  for (const [name, get] of Object.entries(values)) Object.defineProperty(gauges, name, { get, enumerable: true, configurable: true });
};
