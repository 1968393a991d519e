import type { Address, AddressBook } from '../actor/address.js';
import type { Envelope, Message } from '../actor/envelope.js';
import { foundersOf } from '../cluster/messages/directory.js';
import { ConfigurationError, RefusedError, StorageError, SynodError } from '../errors.js';
import { ApplyError } from '../replication/apply-errors.js';
import type { NodeIdentity } from '../wiring/injection-tokens.js';
import { topologyOf, UNKNOWN_TOPOLOGY } from '../wiring/topology.js';
import type { CloneableError, CloneableNodeIdentity, CrossThreadMessage, PlainAddress } from './messages.js';

// Cloneable forms of values that threads cannot pass as they are: addresses (which are compared by identity), errors, and the topology.

export const plainAddress = ({ node, group, role }: Address): PlainAddress => [node, group, role];

export const plainMessage = ({ from, to, message }: Envelope): CrossThreadMessage => ({
  from: plainAddress(from),
  to: plainAddress(to),
  message,
});

export const envelopeOf = (addresses: AddressBook, { from, to, message }: CrossThreadMessage): Envelope => ({
  from: addresses.of(...from),
  to: addresses.of(...to),
  message: message as Message,
});

export const plainIdentity = (identity: NodeIdentity): CloneableNodeIdentity => {
  const { self, cluster, topology, joins = false, quorumsAtFirst, changed, lostGroups, addedGroups, timeouts } = identity;
  return { self, cluster, nodes: foundersOf(topology), joins, quorumsAtFirst, changed, lostGroups, addedGroups, timeouts };
};

export const identityOf = ({ nodes, quorumsAtFirst, changed, ...identity }: CloneableNodeIdentity): NodeIdentity => ({
  ...identity,
  topology: nodes.length === 0 ? UNKNOWN_TOPOLOGY : topologyOf(nodes),
  ...(quorumsAtFirst !== undefined && { quorumsAtFirst }),
  ...(changed !== undefined && { changed }),
});

/** Converts the details of a log line to a form that `postMessage` accepts. */
export const plainDetails = (details: object | undefined): object | undefined => {
  try {
    return structuredClone(details);
  } catch {
    return Object.fromEntries(Object.entries(details ?? {}).map(([name, value]) => [name, cloneOrText(value)]));
  }
};

const cloneOrText = (value: unknown): unknown => {
  try {
    return structuredClone(value);
  } catch {
    return `[${typeof value} in a worker thread]`;
  }
};

/** Max depth of an error's `cause` chain that is passed between threads. */
const MAX_CAUSE_DEPTH = 5;

export const plainError = (error: Error, depthLeft = MAX_CAUSE_DEPTH): CloneableError => ({
  name: error.name,
  code: error instanceof SynodError ? error.code : undefined,
  message: error.message,
  stack: error.stack,
  cause: error.cause instanceof Error && depthLeft > 0 ? plainError(error.cause, depthLeft - 1) : undefined,
});

const ERROR_CLASSES = [ConfigurationError, RefusedError, StorageError, ApplyError];

/** Rebuilds an error from its cloneable form, with its original class if that is one of the classes that a node fails with. */
export const errorOf = ({ name, code, message, stack, cause }: CloneableError): Error => {
  const options = cause && { cause: errorOf(cause) };
  const ErrorClass = ERROR_CLASSES.find((each) => each.name === name) ?? SynodError;
  const error = code === undefined ? new Error(message, options) : new ErrorClass(code, message, options);
  if (error.name !== name) Object.defineProperty(error, 'name', { value: name });
  if (stack !== undefined) error.stack = stack;
  return error;
};
