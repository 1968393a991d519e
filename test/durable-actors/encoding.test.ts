import { MalformedError } from '@synod/core/consensus';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { encodedSize } from '../../packages/durable-actors/src/encoding/format.js';
import { commandCodec } from '../../packages/durable-actors/src/store/command-codec.js';
import type { Command, Commit, Operation } from '../../packages/durable-actors/src/store/commands.js';
import { encodePackets, packetCodec } from '../../packages/durable-actors/src/wire/packet-codec.js';
import type { Packet, PacketHeader, PacketItem } from '../../packages/durable-actors/src/wire/packets.js';

const LARGEST = Number.MAX_SAFE_INTEGER;
const BLOB_HEADER_BYTES = 4;
const STRINGS = {
  empty: '',
  JSON: '0:{"a":"\\"\\n"}',
  'control characters': '\0\n\x7f',
  'Latin-1': 'ÿ\x80é',
  'a byte order mark': '\ufeffx',
  'a surrogate pair': 'x😀',
  'lone surrogates': '\udc00 "😀" \ud800',
  'large ASCII': '"x"'.repeat(50_000),
  'large Unicode': '語é'.repeat(50_000),
};

/** Returns every kind of operation, both with and without its optional fields. */
const operationsWith = (s: string): Operation[] => {
  const least: Commit = { kind: 'commit', actor: s, base: { writer: 0, revision: 0 }, writer: LARGEST, outcome: s };
  const [call, message] = [
    { id: s, expiresAt: 1.8e12 },
    { key: s, id: s },
  ];
  const fence = { ...message, attempt: 2 };
  const outgoing = { ...message, actor: s, method: s, args: s, delayMs: undefined };
  const idempotency = { id: 'k1', argsDigest: 'd1', retentionMs: 60_000, maxBytes: 5000 };
  const history = { name: s, id: s, first: 0, next: 2, entries: [s, s] };
  return [
    least,
    { ...least, state: s, call },
    { ...least, histories: [], cancels: [], outgoing: [], retryInMs: 0, claim: 0 },
    {
      ...least,
      ...{ deletes: true, state: s, cancels: [s], call, fence, message, retryInMs: 750, claim: 7, isExclusive: true, releases: true },
      ...{ now: 7, idempotency, isRefusal: true },
      histories: [history, { ...history, maxAgeMs: LARGEST, entries: [] }],
      outgoing: [
        outgoing,
        { ...outgoing, delayMs: 0, dueAt: -1, maxAttempts: LARGEST, timeoutMs: 1, callbacks: { onResult: s, onError: undefined, args: s } },
        { ...outgoing, callbacks: { onResult: undefined, onError: s, args: s } },
      ],
    },
    { kind: 'claim', id: 1, actor: s, turns: [call, message, { ...call, idempotency }], crashes: 3 },
    { kind: 'release', actor: s, claim: 1 },
    { kind: 'join', node: s, code: s, leaseMs: 4000, replaces: s, acquits: undefined },
    { kind: 'startTask', actor: s, claim: 1, fence },
    { kind: 'pass', actor: s, message },
    { kind: 'bypass', session: s, commands: 5 },
    { kind: 'renew' },
  ];
};

const itemsWith = (s: string): PacketItem[] => {
  const request = { kind: 'request', id: 'c1', expiresAt: 1.8e12, attempt: 1, actor: s, method: s, args: s, timeoutMs: 0 } as const;
  const token = { writer: LARGEST, revision: 1 };
  const update = { kind: 'update', actor: s, appliedCommands: 9, token, record: undefined, histories: [], appends: [] } as const;
  return [
    { ...request, incarnation: undefined },
    { ...request, incarnation: 'ab', startBy: 0, canMove: true, fence: { key: s, id: 'm1', attempt: 1 } },
    { kind: 'reply', id: 'c1', attempt: 0, status: 'logged', outcome: s },
    { kind: 'reply', id: 'c1', attempt: 1, status: 'unknown', outcome: undefined },
    { kind: 'acknowledgement', caller: 'c', attempts: [3, 17] },
    update,
    { ...update, record: { state: undefined } },
    {
      ...update,
      record: { state: s },
      histories: [{ name: s, epoch: 'e', first: 0, next: 1 }],
      appends: [{ appliedCommands: 9, name: s, epoch: 'e', from: 0, entries: [s] }],
    },
    { kind: 'watch', actor: s, wantsState: true, seen: token },
    { kind: 'unwatch', actor: s },
    { kind: 'ping' },
  ];
};

const commandOf = (operations: Operation[]): Command => ({ maxInboxMessages: 10, maxStoredBytes: LARGEST, operations, session: 's1' });

const HEADER: PacketHeader = {
  incarnation: 'ab',
  isServing: true,
  time: 1.8e12,
  hosts: ['a', 'b'],
  code: 'cd',
  position: 3,
  appliedCommands: 2,
};
const packetOf = (items: PacketItem[]): Packet => ({ header: HEADER, items });

const expectRoundTrip = (s: string): void => {
  const [command, packet] = [commandOf(operationsWith(s)), packetOf(itemsWith(s))];
  expect(commandCodec.decode(commandCodec.encode(command))).toEqual(command);
  expect(packetCodec.decode(packetCodec.encode(packet))).toEqual(packet);
};

test.each(Object.entries(STRINGS))('commands and packets preserve strings: %s', (_, s) => expectRoundTrip(s));

test('commands and packets preserve any sequence of UTF-16 code units', async () => {
  const unit = fc.oneof(fc.nat(0xff), fc.nat(0xffff), fc.integer({ min: 0xd800, max: 0xdfff })).map((code) => String.fromCharCode(code));
  await fc.assert(fc.property(fc.string({ unit, maxLength: 80, size: 'max' }), expectRoundTrip), { numRuns: 50 });
});

test.each(Object.entries(STRINGS))('the limit on the size of a state also holds for bytes: %s', (_, s) => {
  const sizeWith = (state: string): number =>
    commandCodec.encode(commandOf([{ kind: 'commit', actor: '', base: { writer: 0, revision: 0 }, writer: 1, outcome: '', state }])).length;
  expect(sizeWith(s) - sizeWith('')).toBeLessThanOrEqual(encodedSize(s) + BLOB_HEADER_BYTES);
});

test('a state is not escaped in version 2, and a command without a session keeps the encoding of version 1', () => {
  const command = commandOf(operationsWith(STRINGS.JSON).slice(1, 2));
  expect(Buffer.from(commandCodec.encode(command)).includes(STRINGS.JSON)).toBe(true);
  const quoted = JSON.stringify(STRINGS.JSON);
  expect(String(commandCodec.encode({ ...command, session: undefined }))).toBe(
    `1[10,${LARGEST},[[${quoted},0,0,${LARGEST},${quoted},${quoted},${quoted},1800000000000]]]`,
  );
});

describe.each([
  ['a command', commandCodec.decode, commandCodec.encode(commandOf(operationsWith('語')))],
  ['a packet', packetCodec.decode, packetCodec.encode(packetOf(itemsWith('語')))],
])('%s', (_, decode, bytes) => {
  test('is refused if it is truncated, or has further bytes', () => {
    for (let length = 0; length < bytes.length; length++) expect(() => decode(bytes.subarray(0, length))).toThrow(MalformedError);
    expect(() => decode(Buffer.concat([bytes, Buffer.of(0)]))).toThrow('1 bytes too many');
  });

  test('causes no other error than MalformedError if a byte is wrong', () => {
    const errors = new Set<string>();
    for (let at = 1; at < bytes.length; at++)
      try {
        decode(bytes.with(at, 0xff));
      } catch (error) {
        errors.add((error as Error).name);
      }
    expect([...errors]).toEqual(['MalformedError']);
  });

  test('of a newer version is refused', () => {
    expect(() => decode(bytes.with(0, '5'.charCodeAt(0)))).toThrow(expect.objectContaining({ code: 'NEWER_FORMAT' }));
  });
});

test('a packet has as many items as fit', () => {
  const items = new Array<PacketItem>(14).fill({ kind: 'reply', id: 'c1', attempt: 1, status: 'logged', outcome: 'x'.repeat(10_000) });
  expect(encodePackets(packetOf(items), 128 * 1024).map((bytes) => packetCodec.decode(bytes).items.length)).toEqual([13, 1]);
});
