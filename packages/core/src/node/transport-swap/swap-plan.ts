import type { Transport } from '../../transport/transport.js';
import type { TransportSwapStatus } from '../../transport/transport-swap-interface.js';

/** The old or the new transport. */
export type Side = 'from' | 'to';

/** The transports of a swap, and how one node uses them in its step. */
export interface SwapPlan extends Readonly<Record<Side, Transport>> {
  readonly step: TransportSwapStatus['step'];
  /** True if the swap has no steps: the node runs as at step 2, beside members that may have only one of the transports. */
  readonly isAutomatic?: boolean;
  readonly isClient: boolean;
  /** The transports that the node starts. It prefers to send on the first. */
  readonly sides: readonly [Side, ...Side[]];
}

/** A client starts only one transport: members answer it on that one, and each transport may give it a different name. */
export const sidesOf = (step: SwapPlan['step'], isClient: boolean): SwapPlan['sides'] => {
  if (step === 1) return isClient ? ['from'] : ['from', 'to'];
  return isClient || step === 3 ? ['to'] : ['to', 'from'];
};
