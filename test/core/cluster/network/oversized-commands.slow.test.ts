import type { Envelope, Message } from '@synod/core/consensus';
import { calm } from '@synod/core/simulation';
import { expect, test, vi } from 'vitest';
import { FrameCodec } from '../../../../packages/core/src/transport/frame-codec.js';
import { part } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';
import { PROTOCOLS } from './fuzzed-services.js';

const SPARE_BYTES = 8;
const { encode } = FrameCodec.prototype;

/** Appends `bytes` zeros to every byte array in `value`. */
const padded = (value: unknown, bytes: number): unknown => {
  if (value instanceof Uint8Array) return new Uint8Array(Buffer.concat([value], value.length + bytes));
  if (Array.isArray(value)) return value.map((item) => padded(item, bytes));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, padded(item, bytes)]));
};

/** Pads a message that has one byte array, so that it fills a frame. */
const fillingFrame = (codec: FrameCodec, envelope: Envelope, maxBytes: number): Envelope => {
  const paddedBy = (bytes: number): Envelope => ({ ...envelope, message: padded(envelope.message, bytes) as Message });
  const frameBytesOf = (each: Envelope): number => {
    const frames: Uint8Array[] = [];
    encode.call(
      codec,
      each.to.node,
      [each],
      maxBytes,
      (frame) => frames.push(frame),
      () => {},
    );
    return frames[0]?.length ?? 0;
  };
  const bytes = frameBytesOf(envelope);
  return frameBytesOf(paddedBy(1)) === bytes + 1 ? paddedBy(maxBytes - SPARE_BYTES - bytes) : envelope;
};

test.each(Object.entries(PROTOCOLS))('%s keeps serving after a faulty client fills a frame with a command', async (name, createService) => {
  const service = createService(() => part(() => {}));
  const cluster = new VirtualCluster({ parts: service.parts, network: calm }).startAll();
  const web = cluster.start('web');
  // Fast Paxos announces its fast path to a client that has written.
  if (!name.startsWith('single-decree')) for (const value of [5, 6]) await cluster.run(200).settle(service.write(web, 'key', value));
  let oversized = 0;
  const spy = vi.spyOn(FrameCodec.prototype, 'encode').mockImplementation(function (this: FrameCodec, to, envelopes, maxBytes, ...rest) {
    const sent = envelopes.map((envelope) => (envelope.from.node === 'web' ? fillingFrame(this, envelope, maxBytes) : envelope));
    oversized += sent.filter((envelope) => !envelopes.includes(envelope)).length;
    encode.call(this, to, sent, maxBytes, ...rest);
  });
  service.write(web, 'key', 7).catch(() => {});
  await cluster.settle(cluster.sleep(100)).finally(() => spy.mockRestore());
  cluster.crash('web').run(500);
  expect(oversized).toBeGreaterThan(0);

  // With c down, every quorum needs a and b.
  for (const down of [[], ['c']]) {
    cluster.crash(...down).run(3000);
    for (const member of ['a', 'b']) {
      const written = await cluster.settle(service.write(cluster.node(member), 'key', 11));
      expect(await cluster.settle(service.read(cluster.node(member), 'key'))).toEqual(written);
    }
  }
  expect(cluster.log.filter((line) => line.startsWith('message too large'))).toEqual([]);
});
