import { ByteReader } from '../../encoding/byte-reader-writer.js';
import { hash32 } from '../../encoding/hash32.js';
import type { HandshakeMessage } from '../../transport/cluster-handshake-interface.js';
import { DIRECTORY_GROUP_ID, type Gossip, gossipWire } from '../messages/directory.js';
import { encodeField } from './founding-nodes.js';

/** The group id that marks a message in a frame as the cluster-id header. No other group has it. */
const HEADER_GROUP_ID = hash32('@introduction/1');

/**
 * A name that no real node can have. For older releases, the cluster-id header is disguised as the gossiped address of this node, which
 * they skip.
 */
const PSEUDO_NODE = '@';

/** Wraps a cluster-id header as the first message of a frame, for a node that is known to support such headers. */
export const openingOf = (header: Uint8Array): HandshakeMessage => ({ group: HEADER_GROUP_ID, bytes: header });

/**
 * Wraps a cluster-id header for a node that may run an older release. Such a node would drop a message of an unknown group and log a
 * warning each time. So the header travels in a gossip message, which it accepts from every node, as the address of a pseudo node.
 */
export const compatibleOpeningOf = (header: Uint8Array): HandshakeMessage => {
  const at = Array.from(header, (byte) => String.fromCharCode(byte)).join('');
  const gossip: Gossip = { kind: 'gossip', ask: 'nothing', places: [{ node: PSEUDO_NODE, at, moves: 0 }], groups: [] };
  return { group: DIRECTORY_GROUP_ID, bytes: encodeField(gossipWire, gossip) };
};

/**
 * Extracts the cluster-id header from a message, in the compact or the backward-compatible encoding. Returns undefined for any other
 * message. Throws `MalformedError`.
 */
export const clusterIdHeaderIn = ({ group, bytes }: HandshakeMessage): Uint8Array | undefined => {
  if (group === HEADER_GROUP_ID) return bytes;
  if (group !== DIRECTORY_GROUP_ID) return undefined;
  const [address] = gossipWire.read(new ByteReader(bytes)).places;
  return address?.node === PSEUDO_NODE ? Uint8Array.from(address.at, (character) => character.charCodeAt(0)) : undefined;
};
