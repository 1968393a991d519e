import type { Transport } from './transport.js';
import { SWAP } from './transport-swap-interface.js';

/** A node's address on one transport. Either string is empty if the transport does not report it. */
type KindAndAddress = readonly [kind: string, at: string];

/**
 * The addresses of a node that listens on two transports during a swap, the old one first. They are gossiped and stored as one string, so a
 * node finds its peers on whichever transport it restarts with.
 */
export type DualAddress = readonly KindAndAddress[];

const PREFIX = 'dual:';

export const formatDualAddress = (address: DualAddress): string => PREFIX + JSON.stringify(address);

const isPair = (value: unknown): value is readonly unknown[] => Array.isArray(value) && value.length === 2;

/** Returns undefined for any other string, such as the address of a single transport. */
export const parseDualAddress = (at: string): DualAddress | undefined => {
  if (!String(at).startsWith(PREFIX) || !at.endsWith(']')) return undefined;
  try {
    const parsed: unknown = JSON.parse(at.slice(PREFIX.length));
    const isValid = isPair(parsed) && parsed.every((each) => isPair(each) && each.every((text) => typeof text === 'string'));
    return isValid ? (parsed as DualAddress) : undefined;
  } catch {
    return undefined;
  }
};

/** Returns the addresses in `at` that may belong to a transport of this kind. There are two in a swap between transports of one kind. */
export const addressesOfKind = (at: string, kind = ''): readonly string[] =>
  parseDualAddress(at)?.flatMap(([each, address]) => (each === kind && address !== '' ? [address] : [])) ?? [at];

/** Converts an advertised address to the candidates that may be passed to `transport`. */
export const addressesFor = ({ kind, [SWAP]: swap }: Pick<Transport, 'kind' | typeof SWAP>, at: string): readonly string[] =>
  swap?.listensOnBoth ? [at] : addressesOfKind(at, kind);
