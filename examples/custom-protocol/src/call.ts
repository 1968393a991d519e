import type { Tagged } from './messages.ts';

/** The outcome of a call. */
export type Outcome =
  | { readonly outcome: 'done'; readonly held: Tagged }
  /** The call had no effect, and never will. */
  | { readonly outcome: 'refused' | 'overloaded' }
  /** The value was sent to acceptors, but no quorum has acknowledged it. */
  | { readonly outcome: 'unknown'; readonly sent: Tagged };

/** A pending call. The client creates it, and the coordinator returns it with its outcome. It never leaves its node. */
export interface Call {
  readonly request: { readonly read: true } | { readonly write: Uint8Array } | { readonly retry: Tagged };
  /** The deadline on this node's clock, in ms. */
  readonly deadline: number;
  settle(outcome: Outcome): void;
  /** Called when the node stops before the call has an outcome. */
  stopped(): void;
}
