import { Awaited } from './awaited.js';

/** A listener that receives published messages in log order. */
export type Hearer = (channel: string, message: string) => void;

/** The blocked clients and pub/sub listeners that the local replica notifies. They are not part of the replicated state. */
export class Audience {
  /** The clients that are blocked on keys. */
  readonly awaited = new Awaited();
  readonly hearers = new Set<Hearer>();
}
