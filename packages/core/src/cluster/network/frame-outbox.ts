import { EVERY_NODE } from '../../actor/address.js';
import type { Envelope } from '../../actor/envelope.js';
import type { Outbox } from '../../actor/system-dependencies.js';
import { FLUSH } from '../../transport/flush-key.js';
import type { FrameCodec } from '../../transport/frame-codec.js';
import type { Transport } from '../../transport/transport.js';

type FrameParts = readonly { readonly envelope: Envelope }[];

/**
 * Collects the messages that actors send while the node handles one batch of input, and passes them to the transport as one frame per peer.
 */
export class FrameOutbox implements Outbox {
  readonly #peers = new Map<string, Envelope[]>();
  /** The peer whose frames are being sent. It is a field so that a flush creates no closures. */
  #to = '';

  /**
   * `onDropped` is called with the messages of a frame that the transport rejected. `onTooLarge` is called with a message that exceeds the max
   * frame size.
   */
  constructor(
    private readonly transport: Pick<Transport, 'capabilities' | 'send' | 'sendPieces' | 'broadcast' | 'clientInstance' | typeof FLUSH>,
    private readonly codec: FrameCodec,
    private readonly onDropped: (frameParts: FrameParts) => void,
    private readonly onTooLarge: (envelope: Envelope) => void,
    private readonly onMisaddressed?: (envelope: Envelope) => void,
  ) {}

  push(envelope: Envelope): void {
    const { node } = envelope.to;
    const waiting = this.#peers.get(node);
    if (waiting === undefined) this.#peers.set(node, [envelope]);
    else waiting.push(envelope);
  }

  flush(): void {
    this.#peers.forEach(this.#flushPeer);
    this.#peers.clear();
    this.transport[FLUSH]?.();
  }

  readonly #flushPeer = (envelopes: readonly Envelope[], node: string): void => {
    this.#to = node;
    const { maxFrameBytes } = this.transport.capabilities;
    const acceptsChunks = node !== EVERY_NODE && this.transport.sendPieces !== undefined;
    const { clientInstance } = this.transport;
    const outgoing =
      clientInstance === undefined || clientInstance.usesOwnName(node)
        ? envelopes
        : envelopes.map((envelope) => ({ ...envelope, message: clientInstance.withSharedName(envelope.message) }));
    const sendChunks = acceptsChunks ? this.#sendChunks : undefined;
    this.codec.encode(node, outgoing, maxFrameBytes, this.#send, this.onTooLarge, sendChunks, this.onMisaddressed);
  };

  readonly #send = (frame: Uint8Array, frameParts: FrameParts): void => {
    const accepted = this.#to === EVERY_NODE ? this.transport.broadcast?.(frame) : this.transport.send(this.#to, frame);
    if (!accepted) this.onDropped(frameParts);
  };

  readonly #sendChunks = (chunks: readonly Uint8Array[], frameParts: FrameParts): void => {
    if (!this.transport.sendPieces?.(this.#to, chunks)) this.onDropped(frameParts);
  };
}

/** Describes a message that fits in no frame, such as one with a command that was stored while the frames were larger. */
export const oversizedMessageText = ({ to, message }: Envelope, maxFrameBytes: number): string =>
  `a ${message.kind} to ${to.node} exceeds ${maxFrameBytes} bytes. Raise the transport's maxFrameBytes on all nodes, and with NATS the servers' max_payload`;
