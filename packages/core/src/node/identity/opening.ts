import { ByteReader } from '../../encoding/bytes.js';
import { hash32 } from '../../encoding/hash32.js';
import type { HandshakeMessage } from '../../transport/cluster-id-handshake.js';
import { DIRECTORY_GROUP_ID, type Gossip, gossipWire } from '../directory/messages.js';
import { encodeField } from './bootstrap-set.js';

/** The group id of introductions in frames. No other group has it. */
const HEADER_GROUP_ID = hash32('@introduction/1');

/** A pseudo node name that no real node can have. Versions without introductions skip the address given for it. */
const PSEUDO_NODE = '@';

/** Encodes an introduction for a node that has introduced itself. */
export const openingOf = (introduction: Uint8Array): HandshakeMessage => ({ group: HEADER_GROUP_ID, bytes: introduction });

/**
 * Encodes an introduction for a node that may run an older version. Such a node would drop a message of an unknown group and log a warning
 * each time. So the introduction travels in a directory message, which it accepts from every node, as the address of a pseudo node.
 */
export const compatibleOpeningOf = (introduction: Uint8Array): HandshakeMessage => {
  const at = Array.from(introduction, (byte) => String.fromCharCode(byte)).join('');
  const gossip: Gossip = { kind: 'tell', ask: 'nothing', places: [{ node: PSEUDO_NODE, at, moves: 0 }], groups: [] };
  return { group: DIRECTORY_GROUP_ID, bytes: encodeField(gossipWire, gossip) };
};

/** Extracts the introduction from either encoding; returns undefined for any other message. Throws `MalformedError`. */
export const clusterIdHeaderIn = ({ group, bytes }: HandshakeMessage): Uint8Array | undefined => {
  if (group === HEADER_GROUP_ID) return bytes;
  if (group !== DIRECTORY_GROUP_ID) return undefined;
  const [place] = gossipWire.read(new ByteReader(bytes)).places;
  return place?.node === PSEUDO_NODE ? Uint8Array.from(place.at, (character) => character.charCodeAt(0)) : undefined;
};
