import { ByteReader } from '../../encoding/byte-reader-writer.js';
import { hash32 } from '../../encoding/hash32.js';
import type { HandshakeMessage } from '../../transport/cluster-handshake-interface.js';
import { DIRECTORY_GROUP_ID, gossipWire } from '../messages/directory.js';

/** The group id that marks a message in a frame as the cluster-id header. No other group has it. */
const HEADER_GROUP_ID = hash32('@introduction/1');

/** Until it has received a header from a peer, 0.13 disguises its own as the gossiped address of this pseudo node. */
const PSEUDO_NODE = '@';

/** Wraps a cluster-id header as the first message of a frame. */
export const openingOf = (header: Uint8Array): HandshakeMessage => ({ group: HEADER_GROUP_ID, bytes: header });

/** Extracts the cluster-id header from a message, in either encoding. Returns undefined for any other message. Throws `MalformedError`. */
export const clusterIdHeaderIn = ({ group, bytes }: HandshakeMessage): Uint8Array | undefined => {
  if (group === HEADER_GROUP_ID) return bytes;
  if (group !== DIRECTORY_GROUP_ID) return undefined;
  const [address] = gossipWire.read(new ByteReader(bytes)).places;
  return address?.node === PSEUDO_NODE ? Uint8Array.from(address.at, (character) => character.charCodeAt(0)) : undefined;
};
