import { batchesOf } from '../encoding/batches.js';
import { type StoreVersion, versionOf } from '../encoding/format.js';
import { itemField, jsonPacketCodec, packetCodec } from './packet-codec.js';
import { checkPacket } from './packet-validation.js';
import { type Packet, sizeOfItem } from './packets.js';

const MAX_BINARY_PEERS = 1_000;

/**
 * Chooses the encoding for each peer from its last packet. Release 0.6 reads only JSON. A member may return to it until the store has
 * version 2, and a client node at any time. A client node has no replica, and learns the version from the packets that it receives.
 */
export class PacketEncoder {
  readonly #binaryPeers = new Set<string>();

  /** Returns packets whose items take at most `maxBytes`, unless a single item is larger. */
  encode(to: string, { header, items }: Packet, maxBytes: number): Uint8Array[] {
    const isBinary = this.#binaryPeers.has(to);
    const codec = isBinary ? packetCodec : jsonPacketCodec;
    return Array.from(batchesOf(items, isBinary ? itemField.size : sizeOfItem, maxBytes), (batch) =>
      codec.encode({ header, items: batch }),
    );
  }

  /** `storeVersion` is that of this node's replica. Throws if the bytes are not a packet. */
  decode(from: string, bytes: Uint8Array, storeVersion: StoreVersion): Packet {
    const packet = packetCodec.decode(bytes);
    checkPacket(packet);
    // Client nodes come and go. Those that are forgotten get JSON until their next packet.
    if (this.#binaryPeers.size >= MAX_BINARY_PEERS) this.#binaryPeers.clear();
    if (packet.header.code !== undefined && (storeVersion > 1 || versionOf(bytes) > 1)) this.#binaryPeers.add(from);
    else this.#binaryPeers.delete(from);
    return packet;
  }
}
