import type { Message } from '../actor/envelope.js';
import { ConfigurationError, errorFrom } from '../errors.js';
import type { ByteReader, ByteWriter } from './byte-reader-writer.js';
import { checkValue } from './field-check.js';
import { blob, text } from './field-codecs.js';
import type { MessageCodec } from './message-codec.js';

/** A message kind that a plug-in adds to a role. */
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

/** Describes a value for the log. It omits the contents of strings and objects, which may be an application's data. */
const describe = (value: unknown): string => {
  if (typeof value === 'string') return `a string of length ${value.length}`;
  return value === undefined || value === null || typeof value === 'number' ? String(value) : `of type ${typeof value}`;
};

/**
 * Encodes all messages that plug-ins add to one role. Nodes may run different plug-ins and versions, so a position in a list cannot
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

  /**
   * Calls `onProblem` for each value that its field cannot carry, with a key for that field and a function that describes the problem.
   * Ignores a message that no plug-in declares.
   */
  check(message: Message, onProblem: (field: string, problem: () => string) => void): void {
    const encoding = this.#byKind.get(message.kind);
    if (encoding === undefined) return;
    checkValue(encoding.codec, message, '', (path, value, expected) => {
      const field = `plug-in ${encoding.plugin} sent a message ${encoding.kind} whose field ${path}`;
      onProblem(field, () => `${field} is ${describe(value)}, but must be ${expected}. Correct the value, or change the field's codec`);
    });
  }

  /** Throws `ConfigurationError` (`BAD_PART`) if the plug-in's codec throws, as `write` does. */
  size(message: Message): number {
    const { header, codec } = this.#byKind.get(message.kind) as Encoding;
    try {
      return header.reduce((size, field) => size + blob.size(field), codec.size(message));
    } catch (cause) {
      throw this.#encodingError(message, cause);
    }
  }

  write(message: Message, writer: ByteWriter): void {
    const { header, codec } = this.#byKind.get(message.kind) as Encoding;
    for (const field of header) blob.write(field, writer);
    try {
      codec.write(message, writer);
    } catch (cause) {
      throw this.#encodingError(message, cause);
    }
  }

  #encodingError(message: Message, cause: unknown): ConfigurationError {
    const problems = new Map<string, () => string>();
    this.check(message, (field, problem) => problems.set(field, problem));
    const { plugin, kind } = this.#byKind.get(message.kind) as Encoding;
    const text =
      [...problems.values()].map((problem) => problem()).join('; ') ||
      `plug-in ${plugin} sent a message ${kind} for which its codec throws: ${errorFrom(cause).message}. Correct the message or the codec`;
    return new ConfigurationError('BAD_PART', text, { cause });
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
