import type { Message } from '../actor/envelope.js';
import type { ByteReader, ByteWriter } from './byte-reader-writer.js';
import { blob, text } from './field-codecs.js';
import type { MessageCodec } from './message-codec.js';

/** A message kind that a rolling plug-in adds to a role. */
export interface PluginMessage {
  readonly plugin: string;
  readonly kind: string;
  readonly codec: MessageCodec;
}

interface Encoding extends PluginMessage {
  readonly layout: string;
  /** The plug-in's name, the kind and the layout, in UTF-8. */
  readonly header: readonly Uint8Array[];
}

/** The result of decoding a message that no plug-in of this node declares in that form. */
export const UNKNOWN_PLUGIN_MESSAGE: Message = { kind: 'unknown plug-in message' };

/**
 * Encodes all messages that rolling plug-ins add to one role. Nodes may run different plug-ins and versions, so a position in a list cannot
 * identify a message. Each one starts with the name of its plug-in, its kind, and the layout of its fields.
 */
export class PluginCodec implements MessageCodec {
  readonly #byKind = new Map<string, Encoding>();

  constructor(readonly messages: readonly PluginMessage[] = []) {
    for (const message of messages) {
      const { layout = 'custom' } = message.codec;
      const header = [message.plugin, message.kind, layout].map((field) => new TextEncoder().encode(field));
      this.#byKind.set(message.kind, { ...message, layout, header });
    }
  }

  has(kind: string): boolean {
    return this.#byKind.has(kind);
  }

  size(message: Message): number {
    const { header, codec } = this.#byKind.get(message.kind) as Encoding;
    return header.reduce((size, field) => size + blob.size(field), codec.size(message));
  }

  write(message: Message, writer: ByteWriter): void {
    const { header, codec } = this.#byKind.get(message.kind) as Encoding;
    for (const field of header) blob.write(field, writer);
    codec.write(message, writer);
  }

  read(reader: ByteReader): Message {
    const [plugin, kind, layout] = [text.read(reader), text.read(reader), text.read(reader)];
    const own = this.#byKind.get(kind);
    // One layout is a prefix of the other only if they differ in nothing but optional trailing fields (`withLater`).
    const isKnown = own?.plugin === plugin && (layout.startsWith(own.layout) || own.layout.startsWith(layout));
    return isKnown ? own.codec.read(reader) : UNKNOWN_PLUGIN_MESSAGE;
  }
}

/** The codec of a role to which no plug-in adds messages. */
export const NO_PLUGINS = new PluginCodec();
