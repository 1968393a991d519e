import { type AddressBook, EVERY_NODE } from '../actor/address.js';
import type { Envelope, Message } from '../actor/envelope.js';
import { ByteReader, ByteWriter, sizeOfAscii } from '../encoding/bytes.js';
import { ChunkWriter, MIN_ZERO_COPY_BYTES } from '../encoding/chunk-writer.js';
import { hash32 } from '../encoding/hash32.js';
import type { MessageCodec } from '../encoding/message-codec.js';
import { errorFrom } from '../errors.js';
import { type ClusterIdHandshake, type HandshakeMessage, type HandshakeRejection, NO_HANDSHAKE } from './cluster-id-handshake.js';
import { type GroupNumbers, numbersOf } from './group-numbers.js';

/**
 * Wire format. One frame carries all messages that a node sends to one peer in a turn:
 *
 *   u8 magic, u8 version, u32 cluster, ascii from, ascii to,
 *   then messages to the end: u32 group, u8 role (to), u8 role (from), u8 kind, u32 length, body
 *
 * `to` is `*` in a broadcast frame. The first message identifies the sender's cluster (`ClusterIdHandshake`).
 *
 * Message kinds that were added to a protocol after its release use a separate group number. A node that does not know that number drops
 * these messages and accepts the rest of the frame.
 *
 * A body may be longer than its reader expects: a newer version has then appended fields, which are skipped.
 */
const MAGIC = 0x53;
const VERSION = 1;
/** Size in bytes of the header fields before the two node names. */
export const FIXED_HEADER_BYTES = 6;
const MESSAGE_HEADER_BYTES = 11;
/** Size in bytes at which a frame is closed, so that the receiver can process it while the next frame is still being written. */
const TARGET_FRAME_BYTES = 64 * 1024;

/** The wire description of a group. Frames identify roles and message kinds by their positions in these lists. */
export interface GroupWire {
  readonly name: string;
  /** Identifies the protocol, its version and every other setting that all nodes must agree on. */
  readonly fingerprint: string;
  readonly roles: readonly RoleWire[];
}

/** The message kinds that a role accepts from other nodes. `later` lists the kinds added after the protocol's release. */
interface RoleWire {
  readonly name: string;
  readonly kinds: Kinds;
  readonly later?: Kinds;
}

type Kinds = readonly (readonly [kind: string, codec: MessageCodec])[];

/** The reason why a frame, or a message in it, was dropped. `introduction` means that the sender does not yet know its cluster id. */
export type FrameRefusal = 'malformed' | 'version' | 'cluster' | 'destination' | 'group' | 'introduction';

const sizeOfOpening = (opening: HandshakeMessage | undefined): number =>
  opening === undefined ? 0 : MESSAGE_HEADER_BYTES + opening.bytes.length;

export const headerSize = (from: string, to: string): number => FIXED_HEADER_BYTES + sizeOfAscii(from) + sizeOfAscii(to);

export const writeHeader = (writer: ByteWriter, cluster: number, from: string, to: string): void => {
  writer.u8(MAGIC);
  writer.u8(VERSION);
  writer.u32(cluster);
  writer.ascii(from);
  writer.ascii(to);
};

/** For transports: returns the sender named in a frame's header, or undefined if the frame has no valid header. */
export const senderOf = (frame: Uint8Array): string | undefined => {
  const begin = FIXED_HEADER_BYTES + 1;
  const end = begin + (frame[FIXED_HEADER_BYTES] ?? 0);
  return frame[0] === MAGIC && frame[1] === VERSION && end < frame.length ? String.fromCharCode(...frame.subarray(begin, end)) : undefined;
};

/** The wire number and the codec of one message kind. */
interface KindEncoding {
  readonly id: number;
  readonly codec: MessageCodec;
}

interface Target {
  readonly role: number;
  readonly kinds: ReadonlyMap<string, KindEncoding>;
  readonly later: ReadonlyMap<string, KindEncoding>;
}

/** Encoding tables by role name, shared by all groups that have the same roles. */
type Targets = ReadonlyMap<string, Target>;

interface Receivers extends GroupNumbers {
  readonly targets: Targets;
}

/** A message that is ready to be written into a frame. */
interface PreparedMessage extends KindEncoding {
  readonly group: number;
  readonly role: number;
  readonly from: number;
  readonly envelope: Envelope;
  readonly size: number;
}

/** Decodes a message body, or returns the error. Bodies are length-prefixed, so a malformed one does not affect the rest of the frame. */
const readMessage = (codec: MessageCodec, body: Uint8Array): Message | Error => {
  try {
    return codec.read(new ByteReader(body));
  } catch (error) {
    return errorFrom(error);
  }
};

const toldOf = (kinds: Kinds): ReadonlyMap<string, KindEncoding> => new Map(kinds.map(([kind, codec], id) => [kind, { id, codec }]));

const targetsOf = (roles: readonly RoleWire[]): Targets =>
  new Map(roles.map(({ name, kinds, later = [] }, role) => [name, { role, kinds: toldOf(kinds), later: toldOf(later) }]));

/** Lookup tables derived from a list of roles. */
interface RoleTables {
  readonly targets: Targets;
  readonly laterRoles: readonly RoleWire[];
  /** The distinct `MessageCodec.since` values of the kinds added after release. */
  readonly versions: readonly number[];
}

const madeOf = (roles: readonly RoleWire[]): RoleTables => {
  const laterRoles = roles.map(({ name, later = [] }) => ({ name, kinds: later }));
  const versions = new Set(laterRoles.flatMap(({ kinds }) => kinds.map(([, { since = 1 }]) => since)));
  return { targets: targetsOf(roles), laterRoles, versions: [...versions] };
};

/**
 * Forwards an encoded message, including its header, from node `from` to a role that runs in another thread. Returns false if the role runs
 * in this thread.
 */
export type ForwardToThread = (from: string, group: string, role: string, message: Uint8Array) => boolean;

/** Encodes messages into wire frames and decodes incoming frames. */
export class FrameCodec {
  readonly #cluster: number;
  readonly #groups = new Map<number, { readonly name: string; readonly roles: readonly RoleWire[] }>();
  readonly #receivers = new Map<string, Receivers>();

  /**
   * Groups with the same `roles` list share their lookup tables. Without `introductions`, the codec sends no cluster id and accepts every
   * sender. Throws `ConfigurationError` (`SAME_GROUP_NUMBER`).
   */
  constructor(
    private readonly self: string,
    cluster: string,
    private readonly addresses: AddressBook,
    groups: readonly GroupWire[],
    private readonly introductions: ClusterIdHandshake = NO_HANDSHAKE,
    private readonly forwardToThread?: ForwardToThread,
  ) {
    this.#cluster = hash32(cluster);
    const made = new Map<readonly RoleWire[], RoleTables>();
    for (const { roles } of groups) if (!made.has(roles)) made.set(roles, madeOf(roles));
    const madeFor = ({ roles }: GroupWire): RoleTables => made.get(roles) as RoleTables;
    const numbers = numbersOf(groups.map((group) => ({ ...group, versions: madeFor(group).versions })));
    for (const group of groups) {
      const { name, roles } = group;
      const { id, later } = numbers.get(name) as GroupNumbers;
      const { targets, laterRoles } = madeFor(group);
      this.#groups.set(id, { name, roles });
      const laterGroup = { name, roles: laterRoles };
      for (const number of later.values()) this.#groups.set(number, laterGroup);
      this.#receivers.set(name, { targets, id, later });
    }
  }

  /**
   * Packs messages for one node into frames of at most `maxBytes`, closing each frame at about 64 KiB. Calls `send` with each frame and the
   * messages in it, and `tooLarge` with any message that exceeds `maxBytes` by itself. If `sendPieces` is given, each large message goes to
   * it instead, in a frame of its own whose chunks are shared with other frames. Throws if a message has no codec, because the protocol did
   * not declare it.
   */
  encode(
    to: string,
    envelopes: readonly Envelope[],
    maxBytes: number,
    send: (frame: Uint8Array, parts: readonly { readonly envelope: Envelope }[]) => void,
    tooLarge: (envelope: Envelope) => void,
    sendPieces?: (pieces: readonly Uint8Array[], parts: readonly { readonly envelope: Envelope }[]) => void,
  ): void {
    const opening = this.introductions.to(to);
    const header = headerSize(this.self, to) + sizeOfOpening(opening);
    let parts: PreparedMessage[] = [];
    let size = header;
    for (const envelope of envelopes) {
      const part = this.#part(envelope);
      const whole = MESSAGE_HEADER_BYTES + part.size;
      if (header + whole > maxBytes) {
        tooLarge(envelope);
        continue;
      }
      if (whole > MIN_ZERO_COPY_BYTES && sendPieces !== undefined) {
        if (parts.length > 0) send(this.#frame(to, opening, parts, size), parts);
        parts = [];
        size = header;
        const writer = new ChunkWriter();
        this.#write(writer, to, opening, [part]);
        sendPieces(writer.pieces, [part]);
        continue;
      }
      if (size + whole > maxBytes || size > TARGET_FRAME_BYTES) {
        send(this.#frame(to, opening, parts, size), parts);
        parts = [];
        size = header;
      }
      parts.push(part);
      size += whole;
    }
    if (parts.length > 0) send(this.#frame(to, opening, parts, size), parts);
  }

  /** Builds a frame that contains only this node's cluster id header, for the peer that claims the name `to`. */
  introduction(to: string): Uint8Array {
    const opening = this.introductions.to(to);
    return this.#frame(to, opening, [], headerSize(this.self, to) + sizeOfOpening(opening));
  }

  /** Inserts this node's cluster id header into a frame that another thread encoded without one. */
  introduced(to: string, frame: Uint8Array): Uint8Array {
    const opening = this.introductions.to(to);
    if (opening === undefined) return frame;
    const header = headerSize(this.self, to);
    const whole = this.#frame(to, opening, [], frame.length + sizeOfOpening(opening));
    whole.set(frame.subarray(header), header + sizeOfOpening(opening));
    return whole;
  }

  /** Builds a frame from messages that were passed to `forwardToThread`, for the thread that runs their roles. */
  handedOn(from: string, messages: readonly Uint8Array[]): Uint8Array {
    const header = headerSize(from, this.self);
    const writer = new ByteWriter(messages.reduce((size, { length }) => size + length, header));
    writeHeader(writer, this.#cluster, from, this.self);
    let at = header;
    for (const message of messages) {
      writer.bytes.set(message, at);
      at += message.length;
    }
    return writer.bytes;
  }

  /** Returns true if the message can be sent in a frame. Some message kinds never leave their node. */
  carries({ to, message }: Envelope): boolean {
    const target = this.#receivers.get(to.group)?.targets.get(to.role);
    return target !== undefined && (target.kinds.has(message.kind) || target.later.has(message.kind));
  }

  /**
   * Decodes a frame and delivers each of its messages. Never throws: calls `refuse` for a frame or message that this node cannot accept.
   * `unaware` is then the sender's name, if the sender should be informed of which cluster it has reached.
   */
  decode(
    frame: Uint8Array,
    deliver: (envelope: Envelope) => void,
    refuse: (why: FrameRefusal, detail: string, unaware?: string) => void,
  ): void {
    try {
      // Use a plain Uint8Array: views of Node's Buffer cost several times as much, and every payload is a view.
      const reader = new ByteReader(new Uint8Array(frame.buffer, frame.byteOffset, frame.byteLength));
      if (reader.u8() !== MAGIC) return refuse('malformed', 'not a frame of this protocol');
      const version = reader.u8();
      if (version !== VERSION) return refuse('version', `frame version ${version}, this node speaks ${VERSION}`);
      if (reader.u32() !== this.#cluster) return refuse('cluster', 'a frame of another cluster');
      const from = reader.ascii();
      const to = reader.ascii();
      if (to !== this.self && to !== EVERY_NODE)
        return refuse('destination', `a frame from ${from} for node ${to} came to ${this.self}: check the addresses`);
      let handshakeRejection: HandshakeRejection | undefined;
      for (let isFirst = true; reader.remaining > 0; isFirst = false) {
        const begin = frame.length - reader.remaining;
        const number = reader.u32();
        const group = this.#groups.get(number);
        const toId = reader.u8();
        const fromId = reader.u8();
        const toRole = group?.roles[toId];
        const fromRole = group?.roles[fromId];
        const kind = reader.u8();
        const bytes = reader.blob();
        if (isFirst) {
          const introduction = toId + fromId + kind === 0 ? this.introductions.in({ group: number, bytes }) : undefined;
          handshakeRejection = this.introductions.heard(from, introduction);
          if (introduction !== undefined) {
            // Do not answer a frame that holds only an introduction, or nodes of two clusters would answer each other forever.
            if (handshakeRejection !== undefined)
              refuse(handshakeRejection.why, handshakeRejection.detail, reader.remaining === 0 ? undefined : from);
            continue;
          }
          // A node that only asks where it can join sends no introduction, and must still get an answer.
          if (handshakeRejection !== undefined && toRole?.kinds[kind]?.[1].forStrangers !== true)
            refuse(handshakeRejection.why, handshakeRejection.detail, from);
        }
        if (group === undefined) {
          refuse(
            'group',
            `a message from ${from} for a group that this node does not have, or has with another protocol or other shared options`,
          );
          continue;
        }
        const codec = toRole?.kinds[kind]?.[1];
        if (toRole === undefined || fromRole === undefined || codec === undefined) {
          refuse('malformed', 'no such role or message');
          continue;
        }
        if (handshakeRejection !== undefined && !codec.forStrangers) continue;
        if (this.forwardToThread?.(from, group.name, toRole.name, frame.subarray(begin, frame.length - reader.remaining))) continue;
        const message = readMessage(codec, bytes);
        if (message instanceof Error) {
          refuse('malformed', message.message);
          continue;
        }
        deliver({
          from: this.addresses.of(from, group.name, fromRole.name),
          to: this.addresses.of(this.self, group.name, toRole.name),
          message,
        });
      }
    } catch (error) {
      refuse('malformed', (error as Error).message);
    }
  }

  #frame(to: string, opening: HandshakeMessage | undefined, parts: readonly PreparedMessage[], size: number): Uint8Array {
    const writer = new ByteWriter(size);
    this.#write(writer, to, opening, parts);
    return writer.bytes;
  }

  #write(writer: ByteWriter, to: string, opening: HandshakeMessage | undefined, parts: readonly PreparedMessage[]): void {
    writeHeader(writer, this.#cluster, this.self, to);
    if (opening !== undefined) {
      writer.u32(opening.group);
      for (let i = 0; i < 3; i++) writer.u8(0);
      writer.blob(opening.bytes);
    }
    for (const { group, role, from, id, codec, envelope, size } of parts) {
      const { message } = envelope;
      writer.u32(group);
      writer.u8(role);
      writer.u8(from);
      writer.u8(id);
      writer.u32(size);
      const before = writer.length;
      codec.write(message, writer);
      if (writer.length !== before + size)
        throw new Error(`the codec of ${message.kind} sized ${size} bytes and wrote ${writer.length - before}`);
    }
  }

  #part(envelope: Envelope): PreparedMessage {
    const { from, to, message } = envelope;
    const receivers = this.#receivers.get(to.group);
    const target = receivers?.targets.get(to.role);
    const named = target?.later.get(message.kind);
    const newest = named?.codec.newest?.(message);
    const later = newest === undefined ? named : target?.later.get(newest);
    const isLater = later !== undefined && (later.codec.needed?.(message) ?? true);
    const told = isLater ? later : target?.kinds.get(message.kind);
    if (receivers === undefined || target === undefined || told === undefined)
      throw new Error(`${to.role} takes no ${message.kind} from another node: its protocol has no codec for it there`);
    const { id, codec } = told;
    const group = isLater ? (receivers.later.get(codec.since ?? 1) as number) : receivers.id;
    // Messages to other nodes stay within one group, so the sender's role is in the recipient's table.
    const { role = 0 } = receivers.targets.get(from.role) ?? {};
    return { group, role: target.role, from: role, id, codec, envelope, size: codec.size(message) };
  }
}
