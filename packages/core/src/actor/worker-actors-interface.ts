import type { RoleGauges } from '../status/role-gauges.js';
import type { Address } from './address.js';
import type { Envelope } from './envelope.js';

export interface WorkerActors {
  /** Number of messages that the actors in worker threads have handled, as last reported. */
  readonly handled: number;
  /** Number of messages that the actors in worker threads have yet to handle, as last reported. */
  readonly queued: number;
  has(address: Address): boolean;
  /** Returns the actor's gauges, as last reported. */
  gauges(address: Address): Readonly<RoleGauges>;
  /** Forwards a message to its worker, reliably and in order. */
  send(envelope: Envelope): void;
  /**
   * True if the worker thread that runs the actor at `address` has so many queued messages that new ones from clients or other nodes should
   * be refused.
   */
  isFull(address: Address): boolean;
}
