import type { Part } from '@synod/core';
import { PROTOCOL } from '@synod/core/consensus';
import type { SeededRandom } from '@synod/core/simulation';
import { TRANSPORT, type Transport } from '@synod/core/transport';
import { vi } from 'vitest';
import type { Envelope, Message } from '../../../../packages/core/src/actor/envelope.js';
import { NODES_WIRE } from '../../../../packages/core/src/cluster/messages/directory.js';
import { HEARTBEAT_WIRE } from '../../../../packages/core/src/cluster/messages/heartbeat.js';
import { ByteReader } from '../../../../packages/core/src/encoding/byte-reader-writer.js';
import { RETIRED } from '../../../../packages/core/src/encoding/field-codecs.js';
import type { MessageCodec } from '../../../../packages/core/src/encoding/message-codec.js';
import { ACTORS_WIRE, contentOf, type Delivery, deliveryOf } from '../../../../packages/core/src/node/user-actors/messages.js';
import { FrameCodec, kindsOf } from '../../../../packages/core/src/transport/frame-codec.js';
import type { Protocol } from '../../../../packages/core/src/wiring/protocol.js';
import { packetCodec } from '../../../../packages/durable-actors/src/wire/packet-codec.js';
import type { Packet } from '../../../../packages/durable-actors/src/wire/packets.js';
import { part } from '../../../support/part.js';

const MAX_U32 = 2 ** 32 - 1;
const INDEXES = [0, 1, 2, 3, 7, 255, 70_000, 2 ** 31, MAX_U32, 2 ** 40, Number.MAX_SAFE_INTEGER];
const NUMBERS = [...INDEXES, -1, 0.5, 1e300, Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
/** No name of a member: a message in a member's name is forged, and the transports that can detect this refuse it. */
const TEXTS = [
  '',
  'web',
  'web.0a1b2c3d',
  'ghost',
  '*',
  '@router',
  '@reply-1',
  '__proto__',
  'a b\n',
  '\0key:',
  'x/',
  '/',
  '~',
  '{',
  'ÿ'.repeat(255),
];
const VALUES = [...NUMBERS, ...TEXTS, null, undefined, true, [], [null], {}, { kind: 'unheard-of' }];
const MAX_ATTEMPTS = 20;
const RECENT_MESSAGES = 4;

/** Yields odd values instead of reading bytes, so that any codec decodes a well-formed message from it. */
class OddReader extends ByteReader {
  constructor(
    private readonly random: SeededRandom,
    private readonly isSmall: boolean,
  ) {
    super(new Uint8Array(0));
  }

  override get remaining(): number {
    return this.random.below(2);
  }

  override u8 = (): number => (this.random.chance(800) ? this.random.below(2) : this.random.pick([2, 3, 4, 0x12, 0x13, 0x14, 0x15, 0x16]));
  override u32 = (): number => Math.min(MAX_U32, this.index());
  override index = (): number => (this.isSmall || this.random.chance(500) ? this.random.below(40) : this.random.pick(INDEXES));
  override f64 = (): number => this.random.pick(NUMBERS);
  override ascii = (): string => (this.random.chance(500) ? 'web' : this.random.pick(TEXTS));
  override count = (): number => this.random.below(4);
  override blob = (): Uint8Array =>
    this.random.chance(500)
      ? new TextEncoder().encode(this.ascii())
      : Uint8Array.from({ length: this.random.below(12) }, () => this.random.pick([0, 0, 0, 1, this.random.below(256)]));
}

/** One kind of message from one role to another. */
export interface Route {
  readonly group: string;
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  readonly codec: MessageCodec;
  /** True if the message is valid, and only members have the sending role. Paxos does not tolerate a member that lies. */
  readonly isForgery: boolean;
}

/**
 * Sends faulty messages in the name of a real client: copies of its traffic with damaged bytes or odd fields, and generated messages of
 * every kind from every role. Start the client with `nodePart`, and give `groupPart` to its groups.
 */
export class MessageFuzzer {
  /** Describes the latest messages, for the report of a failure. */
  readonly recent: unknown[] = [];
  readonly #recorded: Envelope[] = [];
  readonly #protocols = new Map<string, Protocol>();
  #codec: FrameCodec | undefined;
  #transport: Transport | undefined;

  readonly nodePart: Part = part(({ onActivation }) => onActivation(TRANSPORT, (_, transport) => (this.#transport = transport)));

  constructor(
    private readonly members: readonly string[],
    private readonly random: SeededRandom,
  ) {}

  get #self(): string {
    return this.#transport?.self ?? '';
  }

  groupPart(group: string): Part {
    return part(({ onActivation }) =>
      onActivation(PROTOCOL, (_, protocol) => {
        this.#protocols.set(group, protocol);
        return protocol;
      }),
    );
  }

  /** Records the messages that the client sends during `traffic`. */
  async record(traffic: () => Promise<unknown>): Promise<void> {
    const spy = vi.spyOn(FrameCodec.prototype, 'encode');
    try {
      await traffic();
      for (const [i, [, envelopes]] of spy.mock.calls.entries()) {
        if (envelopes[0]?.from.node !== this.#self) continue;
        this.#codec = spy.mock.contexts[i] as FrameCodec;
        this.#recorded.push(...envelopes);
      }
    } finally {
      spy.mockRestore();
    }
  }

  /** The routes of the groups that have `groupPart`, and of the node's own actors. */
  get routes(): readonly Route[] {
    const builtIn = [NODES_WIRE, HEARTBEAT_WIRE, ACTORS_WIRE].map(({ name, roles }) => ({
      name,
      roles: roles.map(({ name, kinds, later = [] }) => ({ name, kinds: [...kinds, ...later], onClients: true })),
    }));
    const groups = [...this.#protocols].map(([name, { roles }]) => ({
      name,
      roles: roles.map(({ name, messages, later = {}, senders, onClients }) => ({
        name,
        kinds: [...kindsOf(messages, senders), ...kindsOf(later, senders)].filter(([, { read }]) => read !== RETIRED.read),
        onClients,
      })),
    }));
    return [...builtIn, ...groups].flatMap(({ name: group, roles }) =>
      roles.flatMap(({ name: to, kinds }) =>
        kinds.flatMap(([kind, codec, senders]) =>
          roles.map(({ name: from, onClients }) => ({
            group,
            from,
            to,
            kind,
            codec,
            isForgery: !onClients && senders?.includes(from) !== false,
          })),
        ),
      ),
    );
  }

  /** Sends a well-formed message with odd fields to every member. */
  sendGenerated(route: Route, integers?: 'small'): void {
    const message = this.#attempt(() => route.codec.read(new OddReader(this.random, integers === 'small')));
    if (message !== undefined) this.send(route, message);
  }

  /** Sends a message to every member. */
  send({ group, from, to }: Pick<Route, 'group' | 'from' | 'to'>, message: Message): void {
    for (const node of this.members) this.#send({ from: { node: this.#self, group, role: from }, to: { node, group, role: to }, message });
  }

  /** Sends a recorded message with a few bytes of its frame changed or cut off. */
  sendDamaged(): void {
    this.#send(this.#pickRecorded(), (frame) => this.#damaged(frame));
  }

  /** Sends a recorded message with an odd value in one field, which may be inside a user actor's message or a packet. */
  sendMutated(): void {
    const envelope = this.#pickRecorded();
    const message = this.#attempt(() => this.#mutatedMessage(envelope.message));
    const nodes = this.random.chance(500) ? [envelope.to.node] : this.members;
    if (message !== undefined) for (const node of nodes) this.#send({ ...envelope, to: { ...envelope.to, node }, message });
  }

  /**
   * Mutates about half of the messages that the client sends during `traffic`. Unlike recorded ones, these have current sessions, slots and
   * call ids, so members execute them. All recipients of a message get the same mutation.
   */
  async tamper(traffic: () => Promise<unknown>): Promise<void> {
    const codec = this.#codec as FrameCodec;
    const encode = codec.encode.bind(codec);
    const mutations = new WeakMap<Message, Message>();
    const tampered = (envelope: Envelope): Envelope => {
      const { message } = envelope;
      if (!mutations.has(message))
        mutations.set(message, (this.random.chance(500) && this.#attempt(() => this.#mutatedMessage(message))) || message);
      const result = { ...envelope, message: mutations.get(message) as Message };
      if (result.message !== message) this.#remember(result);
      return result;
    };
    codec.encode = (to, envelopes, ...rest) => encode(to, envelopes.map(tampered), ...rest);
    await traffic().finally(() => Reflect.deleteProperty(codec, 'encode'));
  }

  #remember(sent: unknown): void {
    if (this.recent.push(sent) > RECENT_MESSAGES) this.recent.shift();
  }

  /** Picks the kind first, so that heartbeats do not crowd out the rare kinds. */
  #pickRecorded(): Envelope {
    const keyOf = ({ to, message }: Envelope): string => `${to.group} ${message.kind}`;
    const key = this.random.pick([...new Set(this.#recorded.map(keyOf))]);
    return this.random.pick(this.#recorded.filter((envelope) => keyOf(envelope) === key));
  }

  #mutatedMessage(message: Message): Message {
    if (message.kind !== 'delivery' || this.random.chance(200)) return this.#mutated(message, false) as Message;
    const { fromNode: node, fromRole: role, toRole } = message as Delivery;
    let content = contentOf(message as Delivery);
    if (content.kind === 'packet' && this.random.chance(900)) {
      const packet = packetCodec.decode((content as Message & { bytes: Uint8Array }).bytes);
      const bytes = packetCodec.encode(this.#mutated(packet, false) as Packet);
      content = { ...content, bytes } as Message;
    } else content = this.#mutated(content, true) as Message;
    return deliveryOf({ node, role }, toRole, content, Number.POSITIVE_INFINITY);
  }

  /** Replaces one value at any depth. With `anyType`, the new value may have another type. */
  #mutated(value: unknown, anyType: boolean): unknown {
    const { random } = this;
    if (anyType && random.chance(250)) return random.pick(VALUES);
    if (value instanceof Uint8Array) return this.#damaged(value);
    if (typeof value === 'number') return random.pick(NUMBERS);
    if (typeof value === 'boolean') return !value;
    if (typeof value === 'string')
      return random.chance(500) ? random.pick(TEXTS) : Buffer.from(this.#damaged(Buffer.from(value, 'latin1'))).toString('latin1');
    if (typeof value !== 'object' || value === null) return anyType ? random.pick(VALUES) : value;
    const keys = Object.keys(value).filter((key) => anyType || key !== 'kind');
    if (keys.length === 0) return anyType && Array.isArray(value) ? [random.pick(VALUES)] : value;
    const key = random.pick(keys);
    return Object.assign(Array.isArray(value) ? [...value] : { ...value }, { [key]: this.#mutated(Reflect.get(value, key), anyType) });
  }

  #damaged(bytes: Uint8Array): Uint8Array {
    const { random } = this;
    if (bytes.length === 0) return Uint8Array.of(random.below(256));
    if (random.chance(200)) return bytes.slice(0, random.below(bytes.length));
    const copy = Uint8Array.from(bytes);
    for (let i = random.below(3); i >= 0; i--) copy[random.below(copy.length)] = random.below(random.chance(500) ? 8 : 256);
    return copy;
  }

  #send(envelope: Envelope, change = (frame: Uint8Array): Uint8Array => frame): void {
    const [codec, transport, { node }] = [this.#codec, this.#transport, envelope.to];
    if (codec === undefined || transport === undefined) throw new Error('no traffic was recorded');
    const frames: Uint8Array[] = [];
    const keep = (frame: Uint8Array): void => void frames.push(change(frame));
    // A codec may be unable to write an odd value.
    this.#attempt(() => codec.encode(node, [envelope], transport.capabilities.maxFrameBytes, keep, () => {}), 1);
    for (const frame of frames) {
      this.#remember({ ...envelope, frame: Buffer.from(frame).toString('hex') });
      if (node === '*') transport.broadcast?.(frame);
      else transport.send(node, frame);
    }
  }

  #attempt<T>(create: () => T, attempts = MAX_ATTEMPTS): T | undefined {
    for (let i = 0; i < attempts; i++)
      try {
        return create();
      } catch {}
    return undefined;
  }
}
