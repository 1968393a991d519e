import { StorageError } from '@synod/core';
import { ByteReader, MalformedError, type Message, type MessageCodec } from '@synod/core/consensus';
import * as fc from 'fast-check';
import {
  acceptorWire,
  laterWire,
  leaderWire,
  learnerWire,
  proposerWire,
} from '../../../packages/core/src/consensus/multi-paxos/messages.js';
import { RETIRED } from '../../../packages/core/src/encoding/field-codecs.js';
import type { GroupWire } from '../../../packages/core/src/transport/frame-codec.js';

const ROLES = ['proposer', 'leader', 'acceptor', 'learner'] as const;
export type RoleName = (typeof ROLES)[number];

const FIRST: Record<RoleName, object> = { proposer: proposerWire, leader: leaderWire, acceptor: acceptorWire, learner: learnerWire };
const codecsOf = (wire: object) => Object.entries(wire) as [string, MessageCodec][];

/** JSON that is valid both as quorums and as a membership. */
const JSON_TEXT = '{"name":"counts","given":{"phase1":2},"newest":{"version":1,"era":1,"members":[]},"settled":{"era":0,"floor":0}}';

/** A reader that returns random values, so that each codec generates every form of its message. */
class RandomReader extends ByteReader {
  constructor(private state: number) {
    super(new Uint8Array(0));
  }

  #below(end: number): number {
    // One step of a Lehmer RNG.
    this.state = (this.state * 48_271) % 0x7fff_ffff;
    return Math.floor((this.state / 0x7fff_ffff) * end);
  }

  #oneOf<T>(...values: readonly T[]): T {
    return values[this.#below(values.length)] as T;
  }

  override get remaining(): number {
    return this.#below(4);
  }

  override u8(): number {
    return this.#oneOf(0, 1, this.#below(7), 16 + this.#below(7), this.#below(256));
  }

  override u32(): number {
    return this.#oneOf(0, this.#below(9), this.#below(2 ** 32));
  }

  override f64(): number {
    return this.#oneOf(Number.POSITIVE_INFINITY, this.#below(9), this.#below(2 ** 45));
  }

  override index(): number {
    return this.#oneOf(0, this.#below(9), this.#below(2 ** 45), Number.MAX_SAFE_INTEGER);
  }

  override ascii(): string {
    return this.#oneOf('', 'a', 'node-17', '0123456789abcdef0123456789abcdef');
  }

  override blob(): Uint8Array {
    return new TextEncoder().encode(this.#oneOf('', JSON_TEXT, 'any text'.repeat(this.#below(6))));
  }

  override count(): number {
    return this.#below(4);
  }
}

/** Returns the message that a codec reads from this seed, or from the next seed that gives a valid one. */
const madeBy = (codec: MessageCodec, seed: number): Message => {
  for (let next = seed; ; next++)
    try {
      return codec.read(new RandomReader(1 + (next % 0x7fff_fffe)));
    } catch (error) {
      if (!(error instanceof MalformedError || error instanceof StorageError) || next > seed + 1000) throw error;
    }
};

/** A "late" status is only sent together with the log time. */
const isSent = ({ status, time }: Message & { readonly status?: string; readonly time?: number }): boolean =>
  status !== 'late' || time !== undefined;

const messagesOf = (codec: MessageCodec): fc.Arbitrary<Message> =>
  fc
    .nat(0x7fff_0000)
    .map((seed) => madeBy(codec, seed))
    .filter(isSent);

/** Every message kind on the wire, with its receiving role and a generator of all its forms. */
export const WIRED = ROLES.flatMap((role) =>
  [...codecsOf(FIRST[role]), ...codecsOf(laterWire[role])]
    .filter(([, { read }]) => read !== RETIRED.read)
    .map(([kind, codec]) => ({ role, kind, arbitrary: messagesOf(codec) })),
);

export interface Addressed {
  readonly to: RoleName;
  readonly from: RoleName;
  readonly message: Message;
}

export const addressed: fc.Arbitrary<Addressed> = fc
  .constantFrom(...WIRED)
  .chain(({ role, arbitrary }) => fc.record({ to: fc.constant(role), from: fc.constantFrom(...ROLES), message: arbitrary }));

export const groupWire = (group: string, fingerprint = 'multi-paxos/2'): GroupWire => ({
  name: group,
  fingerprint,
  roles: ROLES.map((name) => ({ name, kinds: codecsOf(FIRST[name]), later: codecsOf(laterWire[name]) })),
});
