import type { RoleGauges } from './actor.js';
import type { Address } from './address.js';
import type { Envelope } from './envelope.js';

/** The actors of this node that run in worker threads. */
export interface WorkerActors {
  /** Messages that the worker actors have handled (`handled`) and have yet to handle (`queued`), as last reported. */
  readonly handled: number;
  readonly queued: number;
  has(address: Address): boolean;
  /** Returns the actor's gauges, as last reported. */
  gauges(address: Address): Readonly<RoleGauges>;
  /** Forwards a message to its worker, reliably and in order. */
  send(envelope: Envelope): void;
  /** True if the worker's backlog is so large that no external message should be added. */
  isFull(address: Address): boolean;
}
