import type { Unsubscribable } from 'rxjs';

/** A node's progress in a swap of transports. */
export interface TransportSwapStatus {
  readonly step: 1 | 2 | 3;
  /** True if the swap takes a single restart. `step` is then 2. */
  readonly isAutomatic?: boolean;
  /** The kind of the old transport. */
  readonly from: string;
  /** The kind of the new transport. */
  readonly to: string;
  /** The members that are running, but do not answer this node on the new transport. */
  readonly membersOnlyOnOld: readonly string[];
  /** The clients that have used the old transport within the last 40 seconds. */
  readonly clientsOnOld: readonly string[];
  /** Why the node is not ready: it has taken its step too early, or has not ruled that out yet. */
  readonly waiting?: string;
}

/** The key of a transport's `TransportSwap`. It is a symbol, because a user's transport may have a member of any name. */
export const SWAP: unique symbol = Symbol.for('@synod/core/transport-swap');

/** The node's view of a transport that `swapTransport` has created. */
export interface TransportSwap<Transport = unknown> {
  /** The transports that the node opens at its step. */
  readonly transports: readonly Transport[];
  readonly listensOnBoth: boolean;
  readonly isAutomatic: boolean;
  /** Starts probing the members on each transport. */
  watch(members: () => readonly string[]): Unsubscribable;
  status(): TransportSwapStatus;
}
