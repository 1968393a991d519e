import type { Protocol } from '../wiring/protocol.js';

/** Copies a protocol with `changes`. A spread would lose the members that a wrapper inherits, as those of durable actors and locks do. */
export const copyProtocol = (protocol: Protocol, changes: Partial<Protocol>): Protocol =>
  Object.assign(Object.create(Object.getPrototypeOf(protocol)), protocol, changes);
