import { EVERY_NODE } from '../../actor/address.js';
import { ByteWriter, sameBytes } from '../../encoding/byte-reader-writer.js';
import { hash32 } from '../../encoding/hash32.js';
import { headerSize, writeHeader } from '../../transport/frame-codec.js';

/**
 * A signal is a frame without messages, whose type is in the place of the recipient. Nodes without `swapTransport` ignore it.
 * `ControlFrames` cannot serve, because transports consume those, and TLS rejects their sender.
 */
const RECIPIENTS = {
  probe: EVERY_NODE,
  reply: `${EVERY_NODE}r`,
  /** The reply of a node at step 1 on the new transport. */
  standbyReply: `${EVERY_NODE}s`,
};

export type SwapSignal = keyof typeof RECIPIENTS;

const SIGNALS = Object.keys(RECIPIENTS) as readonly SwapSignal[];

export const encodeSignal = (signal: SwapSignal, sender: string, cluster: string): Uint8Array => {
  const writer = new ByteWriter(headerSize(sender, RECIPIENTS[signal]), true);
  writeHeader(writer, hash32(cluster), sender, RECIPIENTS[signal]);
  return writer.bytes;
};

/** Returns undefined for an ordinary frame. */
export const decodeSignal = (frame: Uint8Array, sender: string, cluster: string): SwapSignal | undefined =>
  frame.length > headerSize(sender, RECIPIENTS.reply)
    ? undefined
    : SIGNALS.find((signal) => sameBytes(frame, encodeSignal(signal, sender, cluster)));
