import { type Envelope, fields, type Message, type MessageCodec } from '@synod/core/consensus';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import { FrameCodec, senderOf } from '../../../packages/core/src/transport/frame-codec.js';
import { type Addressed, addressed, groupWire, WIRED } from './arbitraries.js';

const addresses = new AddressBook(['a', 'b']);
const codecOf = (self: string, cluster = 'synod', groups = [groupWire('counters')]) => new FrameCodec(self, cluster, addresses, groups);
const a = codecOf('a');
const b = codecOf('b');

const envelope = ({ to, from, message }: Addressed, node = 'b'): Envelope => ({
  from: addresses.of('a', 'counters', from),
  to: addresses.of(node, 'counters', to),
  message,
});

const framesOf = (envelopes: readonly Envelope[], maxBytes = 1 << 20, codec = a) => {
  const frames: Uint8Array[] = [];
  const tooLarge: Envelope[] = [];
  codec.encode(
    'b',
    envelopes,
    maxBytes,
    (frame) => frames.push(frame),
    (one) => tooLarge.push(one),
  );
  return { frames, tooLarge };
};

const read = (frame: Uint8Array, codec = b) => {
  const envelopes: Envelope[] = [];
  const refusals: { why: string; detail: string }[] = [];
  codec.decode(
    frame,
    (one) => envelopes.push(one),
    (why, detail) => refusals.push({ why, detail }),
  );
  return { envelopes, refusals };
};

const PREPARE: Addressed = {
  to: 'acceptor',
  from: 'leader',
  message: { kind: 'prepare', ballot: { round: 7, node: 'a' }, nonce: 1, from: 42 } as Message,
};
const one = (): Uint8Array => framesOf([envelope(PREPARE)]).frames[0] as Uint8Array;

describe('a frame', () => {
  test('identifies its sender, unlike other bytes', () => {
    expect(senderOf(one())).toBe('a');
    for (const bytes of [new Uint8Array(0), new Uint8Array(20), one().subarray(0, 8)]) expect(senderOf(bytes)).toBeUndefined();
  });

  test.each(WIRED)('carries $kind to the $role unchanged', async ({ role, arbitrary }) => {
    await fc.assert(
      fc.property(arbitrary, (message) => {
        const sent = envelope({ to: role, from: 'leader', message });
        const { frames } = framesOf([sent]);
        expect(frames).toHaveLength(1);
        expect(read(frames[0] as Uint8Array)).toEqual({ envelopes: [sent], refusals: [] });
      }),
      { numRuns: 40 },
    );
  });

  test('carries all messages of a turn in order, with interned addresses', async () => {
    await fc.assert(
      fc.property(fc.array(addressed, { minLength: 1, maxLength: 12 }), (messages) => {
        const sent = messages.map((message) => envelope(message));
        const { frames } = framesOf(sent);
        expect(frames).toHaveLength(1);
        const { envelopes } = read(frames[0] as Uint8Array);
        expect(envelopes).toEqual(sent);
        envelopes.forEach(({ from, to }, i) => {
          expect(from).toBe(sent[i]?.from);
          expect(to).toBe(sent[i]?.to);
        });
      }),
      { numRuns: 60 },
    );
  });

  test('is split at the size limit without loss, and messages that fit in no frame are reported', async () => {
    await fc.assert(
      fc.property(fc.array(addressed, { minLength: 1, maxLength: 20 }), fc.integer({ min: 20, max: 400 }), (messages, maxBytes) => {
        const sent = messages.map((message) => envelope(message));
        const { frames, tooLarge } = framesOf(sent, maxBytes);
        for (const frame of frames) expect(frame.length).toBeLessThanOrEqual(maxBytes);
        const fits = sent.filter((message) => !tooLarge.includes(message));
        expect(frames.flatMap((frame) => read(frame).envelopes)).toEqual(fits);
        for (const large of tooLarge) expect((framesOf([large]).frames[0] as Uint8Array).length).toBeGreaterThan(maxBytes);
      }),
      { numRuns: 100 },
    );
  });

  test('is not split if its messages fit', () => {
    const whole = framesOf([envelope(PREPARE), envelope(PREPARE), envelope(PREPARE)]).frames[0] as Uint8Array;
    expect(framesOf([envelope(PREPARE), envelope(PREPARE), envelope(PREPARE)], whole.length).frames).toEqual([whole]);
    expect(framesOf([envelope(PREPARE), envelope(PREPARE), envelope(PREPARE)], whole.length - 1).frames).toHaveLength(2);
  });

  test('cannot contain messages that are local to a node', () => {
    const local = { acceptor: 'synod:resumeLearnerFeed', leader: 'learnerState', learner: 'chosen', proposer: 'submit' } as const;
    for (const [to, kind] of Object.entries(local) as [keyof typeof local, string][])
      expect(() => framesOf([envelope({ to, from: 'leader', message: { kind } })])).toThrow(
        `${to} does not accept ${kind} from another node`,
      );
  });
});

describe('a node refuses', () => {
  test('a frame of another cluster', () => {
    const { frames } = framesOf([envelope(PREPARE)], 1 << 20, codecOf('a', 'another'));
    expect(read(frames[0] as Uint8Array)).toEqual({ envelopes: [], refusals: [{ why: 'cluster', detail: 'a frame of another cluster' }] });
  });

  test('a frame of another version', () => {
    const frame = one();
    frame[1] = 9;
    expect(read(frame)).toEqual({ envelopes: [], refusals: [{ why: 'version', detail: 'frame version 9, this node supports 1' }] });
  });

  test('a frame for another node', () => {
    expect(read(one(), codecOf('c')).refusals).toEqual([
      { why: 'destination', detail: 'a frame from a for node b arrived at c: check the addresses' },
    ]);
  });

  test('bytes that are not a frame', () => {
    for (const bytes of [new Uint8Array(0), Uint8Array.of(1, 2, 3), new TextEncoder().encode('GET / HTTP/1.1\r\n\r\n')])
      expect(read(bytes)).toMatchObject({ envelopes: [], refusals: [{ why: 'malformed' }] });
  });

  test('the messages of an unknown group, but not the rest of their frame', () => {
    const [counters, names] = [groupWire('counters'), groupWire('names')];
    const both = codecOf('a', 'synod', [counters, names]);
    const strange: Envelope = {
      ...envelope(PREPARE),
      to: addresses.of('b', 'names', 'acceptor'),
      from: addresses.of('a', 'names', 'leader'),
    };
    const { frames } = framesOf([envelope(PREPARE), strange, envelope(PREPARE)], 1 << 20, both);
    const { envelopes, refusals } = read(frames[0] as Uint8Array);
    expect(envelopes).toEqual([envelope(PREPARE), envelope(PREPARE)]);
    expect(refusals).toMatchObject([{ why: 'group' }]);
  });

  test('a message kind of a later release, but not the rest of its frame', () => {
    const { roles, ...group } = groupWire('counters');
    const before = {
      ...group,
      roles: roles.map(({ later = [], ...role }) => ({ ...role, later: later.filter(([, { since = 1 }]) => since < 2) })),
    };
    const askLease = { kind: 'synod:leaseRequest', ballot: { round: 7, node: 'a' }, asked: 1, lasts: 400 } as Message;
    const known = {
      kind: 'members',
      membership: { newest: { version: 1, era: 1, members: [] }, settled: { era: 0, floor: 0 } },
    } as Message;
    const sent = [PREPARE.message, known, askLease, PREPARE.message].map((message) => envelope({ ...PREPARE, message }));
    const { envelopes, refusals } = read(framesOf(sent).frames[0] as Uint8Array, codecOf('b', 'synod', [before]));
    expect(envelopes.map(({ message }) => message.kind)).toEqual(['prepare', 'members', 'prepare']);
    expect(refusals).toMatchObject([{ why: 'group' }]);
  });

  test('the messages of a group with other quorums', () => {
    const { frames } = framesOf([envelope(PREPARE)], 1 << 20, codecOf('a', 'synod', [groupWire('counters', 'other quorums')]));
    expect(read(frames[0] as Uint8Array)).toMatchObject({ envelopes: [], refusals: [{ why: 'group' }] });
  });
});

describe('a damaged frame', () => {
  const several = async (): Promise<Uint8Array> => {
    const messages = await fc.sample(addressed, { numRuns: 20, seed: 11 });
    return framesOf(messages.map((message) => envelope(message))).frames[0] as Uint8Array;
  };

  test('does not throw if truncated at any byte, and yields a prefix of its messages', async () => {
    const frame = await several();
    const whole = read(frame).envelopes;
    for (let length = 0; length < frame.length; length++) {
      const { envelopes, refusals } = read(frame.subarray(0, length));
      expect(envelopes).toEqual(whole.slice(0, envelopes.length));
      // Truncation between two messages looks like a shorter frame. Any other truncation is refused.
      if (refusals.length > 0) expect(refusals).toMatchObject([{ why: 'malformed' }]);
    }
  });

  test('is refused if truncated within its only message', () => {
    const frame = one();
    const header = frame.length - 11 - (8 + 2 + 4 + 8);
    for (let length = 0; length < frame.length; length++)
      if (length !== header) expect(read(frame.subarray(0, length))).toMatchObject({ envelopes: [], refusals: [{ why: 'malformed' }] });
  });

  test('loses only the invalid messages: one with a short body, and one of an unknown kind', () => {
    const { roles, ...group } = groupWire('counters');
    const short: MessageCodec = {
      size: () => 3,
      write: (_, writer) => [1, 2, 3].forEach((byte) => void writer.u8(byte)),
      read: () => ({ kind: '' }),
    };
    const wrong = (kinds: (typeof roles)[number]['kinds']) => [
      ...kinds.map(([kind, codec]) => [kind, kind === 'accept' ? short : codec] as const),
      ['unheard of', short] as const,
    ];
    const sender = codecOf('a', 'synod', [{ ...group, roles: roles.map((role) => ({ ...role, kinds: wrong(role.kinds) })) }]);
    const sent = ['prepare', 'accept', 'prepare', 'unheard of', 'prepare'].map((kind) =>
      envelope({ ...PREPARE, message: { ...PREPARE.message, kind } }),
    );
    const { envelopes, refusals } = read(framesOf(sent, 1 << 20, sender).frames[0] as Uint8Array);
    expect(envelopes).toEqual([envelope(PREPARE), envelope(PREPARE), envelope(PREPARE)]);
    expect(refusals).toEqual([
      { why: 'malformed', detail: expect.stringContaining('bytes expected') },
      { why: 'malformed', detail: 'no such role or message' },
    ]);
  });

  test('never throws, whichever bytes are changed, and yields only messages with a kind', async () => {
    const frame = await several();
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.nat(frame.length - 1), fc.nat(255)), { minLength: 1, maxLength: 8 }),
        fc.nat(frame.length),
        (changes, length) => {
          const damaged = frame.slice(0, Math.max(1, length));
          for (const [at, to] of changes) if (at < damaged.length) damaged[at] = to;
          const { envelopes } = read(damaged);

          for (const { message } of envelopes) expect(typeof message.kind).toBe('string');
        },
      ),
      { numRuns: 1500 },
    );
  });

  test('made of noise is refused', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (noise) => {
        // The right magic and version, so that the noise gets as far as it can.
        const frame = Uint8Array.of(0x53, 1, ...noise);
        const { envelopes, refusals } = read(frame);
        expect(envelopes).toEqual([]);
        expect(refusals).toHaveLength(1);
      }),
      { numRuns: 300 },
    );
  });

  test('announcing more items than it has bytes is refused before anything is allocated for them', () => {
    const frame = framesOf([
      envelope({
        to: 'leader',
        from: 'proposer',
        message: { kind: 'synod:readIndexRequest', origin: 'a', id: 1, hops: 0, queries: [] } as Message,
      }),
    ]).frames[0] as Uint8Array;
    new DataView(frame.buffer, frame.byteOffset).setUint32(frame.length - 4, 0xffff_ffff);
    expect(read(frame).refusals).toEqual([
      { why: 'malformed', detail: 'a synod:readIndexRequest from a: 4294967295 items announced, 0 bytes left' },
    ]);
  });
});

describe('a message with fields from a later release', () => {
  interface Note extends Message {
    readonly text: string;
    readonly author?: string | undefined;
    readonly pages?: number | undefined;
  }
  const first = fields.message<Pick<Note, 'kind' | 'text'>>('note', { text: fields.text });
  const second = fields.withLater<Pick<Note, 'kind' | 'text'>, Pick<Note, 'author'>>(first, { author: fields.ascii });
  const third = fields.withLater<Pick<Note, 'kind' | 'text'>, Pick<Note, 'author' | 'pages'>>(first, {
    author: fields.ascii,
    pages: fields.index,
  });
  const versionOf = (node: string, codec: MessageCodec<Note>) =>
    codecOf(node, 'synod', [
      { name: 'counters', fingerprint: 'notes/1', roles: [{ name: 'acceptor', kinds: [['note', codec as MessageCodec]] }] },
    ]);
  const note = (more: Partial<Note>): Envelope =>
    envelope({ to: 'acceptor', from: 'acceptor', message: { kind: 'note', text: 'x', ...more } as Message });
  const readBy = (codec: MessageCodec<Note>, ...sent: readonly Envelope[]) => {
    const { envelopes, refusals } = read(framesOf(sent, 1 << 20, versionOf('a', third)).frames[0] as Uint8Array, versionOf('b', codec));
    expect(refusals).toEqual([]);
    return envelopes.map(({ message }) => message);
  };

  test('is read by an older release without those fields, and so is the rest of its frame', () => {
    const sent = [note({ author: 'Ada', pages: 3 }), note({ pages: 4 }), note({})];
    expect(readBy(first, ...sent)).toEqual([
      { kind: 'note', text: 'x' },
      { kind: 'note', text: 'x' },
      { kind: 'note', text: 'x' },
    ]);
    expect(readBy(second, ...sent)).toEqual([
      { kind: 'note', text: 'x', author: 'Ada' },
      { kind: 'note', text: 'x' },
      { kind: 'note', text: 'x' },
    ]);
    expect(readBy(third, ...sent)).toEqual(sent.map(({ message }) => message));
  });
});
