import type { Message } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import type { ClusterIdHandshake, HandshakeMessage } from '../../../packages/core/src/transport/cluster-handshake-interface.js';
import { FrameCodec } from '../../../packages/core/src/transport/frame-codec.js';
import { groupWire } from './arbitraries.js';

const HEADER_GROUP = 0x0a0b_0c0d;
const PREPARE = { kind: 'prepare', ballot: { round: 7, node: 'a' }, nonce: 1, from: 42 } as Message;
const addresses = new AddressBook();
const headerOf = (id: number): HandshakeMessage => ({ group: HEADER_GROUP, bytes: Uint8Array.of(id, 9) });

const nodeOf = (self: string) => {
  const identity = { header: headerOf(5) };
  const handshake: ClusterIdHandshake = {
    headerMessageFor: () => identity.header,
    headerIn: ({ group, bytes }) => (group === HEADER_GROUP ? bytes : undefined),
    checkHeader: (_, id) => (id?.[0] === identity.header.bytes[0] ? undefined : { why: 'cluster', detail: `id ${id?.[0]}` }),
  };
  const codec = new FrameCodec(self, 'synod', addresses, [groupWire('counters')], handshake);
  const frameTo = (to: string): Uint8Array => {
    const frames: Uint8Array[] = [];
    const envelope = { from: addresses.of(self, 'counters', 'leader'), to: addresses.of(to, 'counters', 'acceptor'), message: PREPARE };
    codec.encode(to, [envelope], 1024, (frame) => frames.push(frame), expect.unreachable as () => never);
    return frames[0] as Uint8Array;
  };
  const read = (frame: Uint8Array): string[] => {
    const events: string[] = [];
    codec.decode(
      frame,
      ({ from, message }) => events.push(`${message.kind} from ${from.node}`),
      (why, detail, sender) => events.push(`${why}: ${detail}, notify ${sender}`),
    );
    return events;
  };
  return { identity, codec, frameTo, read };
};

test('a receiver that knows a prefix reads every damaged or truncated frame like one that does not', () => {
  const frame = nodeOf('a').frameTo('b');
  for (let at = 0; at < frame.length; at++)
    for (const changed of [frame.with(at, (frame[at] as number) ^ 3), frame.subarray(0, at)]) {
      const b = nodeOf('b');
      expect(b.read(frame)).toEqual(['prepare from a']);
      expect(b.read(changed)).toEqual(nodeOf('b').read(changed));
    }
});

test('the cluster id is checked in every frame, and either side may change it', () => {
  const [a, b] = [nodeOf('a'), nodeOf('b')];
  expect(b.read(a.frameTo('b'))).toEqual(['prepare from a']);
  b.identity.header = headerOf(6);
  expect(b.read(a.frameTo('b'))).toEqual(['cluster: id 5, notify a']);
  expect(b.read(a.codec.clusterIdFrame('b'))).toEqual(['cluster: id 5, notify undefined']);
  a.identity.header = headerOf(6);
  expect(b.read(a.frameTo('b'))).toEqual(['prepare from a']);
});

test('a transport may reuse the buffer of a frame', () => {
  const [a, b] = [nodeOf('a'), nodeOf('b')];
  const buffer = Buffer.from(a.frameTo('b'));
  expect(b.read(buffer)).toEqual(['prepare from a']);
  a.identity.header = headerOf(6);
  buffer.set(a.frameTo('b'));
  expect(b.read(buffer)).toEqual(['cluster: id 6, notify a']);
});

test('senders whose names have the same hash are not confused', () => {
  const b = nodeOf('b');
  for (const sender of ['aA', 'BB', 'aA', 'aA']) expect(b.read(nodeOf(sender).frameTo('b'))).toEqual([`prepare from ${sender}`]);
});
