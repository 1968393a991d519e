import type { Address } from './address.js';

/** A message between actors: a union discriminated on `kind`. Immutable once emitted. */
export interface Message {
  readonly kind: string;
}

/** A message with its sender and recipient. */
export interface Envelope<M extends Message = Message> {
  readonly from: Address;
  readonly to: Address;
  readonly message: M;
}
