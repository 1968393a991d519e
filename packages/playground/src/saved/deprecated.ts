/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export {
  /** @deprecated Use `faultsAt`. */
  faultsAt as troublesAt,
} from './recorded-faults.js';
