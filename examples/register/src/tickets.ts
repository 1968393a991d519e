import { group, type RegisterClient, type Rejected, register, reject } from 'synod';

/** The value stored under the name of an evening. */
export interface Evening {
  readonly left: number;
  readonly price: number;
}

export const tickets = group('tickets', register<Evening>());

export type Tickets = RegisterClient<Evening>;

/** A change is a function of the current value. It runs on the caller's node, and may be retried. */
export const sell =
  (count: number) =>
  (evening: Evening | undefined): Evening | Rejected => {
    if (evening === undefined) return reject('there is no such evening');
    if (evening.left < count) return reject('sold out');
    return { ...evening, left: evening.left - count };
  };
