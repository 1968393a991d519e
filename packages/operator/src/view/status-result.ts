import type { ClosedOperatorStatus } from '../status/status.js';
import type { AdminAddress } from './admin-address.js';
import type { CliError } from './cli-error.js';

export type StatusResult =
  | {
      readonly place: AdminAddress;
      readonly status: ClosedOperatorStatus;
      /** Lower and upper bound in ms on how far the node's clock is ahead of the local clock. The range is due to request latency. */
      readonly clock: { readonly least: number; readonly most: number };
    }
  | { readonly place: AdminAddress; readonly problem: CliError };
