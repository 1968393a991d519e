import type { Transport } from '@synod/core/transport';
import { filter, map } from 'rxjs';
import type { Fault } from './faulty-network.js';

/** Returns a copy of the frame, modified by `change`. */
const changed = (frame: Uint8Array, change: (copy: Uint8Array) => void): Uint8Array => {
  const copy = frame.slice();
  change(copy);
  return copy;
};

/** A planted bug, and the titles of the conformance cases that must detect it. */
export type TransportBug = readonly [bug: string, fault: Fault, cases: readonly string[]];

/** Planted bugs in the delivery of frames. */
export const frameBugs: readonly TransportBug[] = [
  [
    'declares a capability that it lacks',
    ({ capabilities }) => ({ capabilities: { ...capabilities, tellsPeers: true } }),
    ['reports the capabilities that its subject declares, and a frame size limit'],
  ],
  [
    'delivers frames that a node sends to itself',
    (sound, self, { inbound, running }) => ({
      send: (node, frame) => {
        if (node === self && running.has(self)) inbound.get(self)?.at(-1)?.next(frame);
        return sound.send(node, frame);
      },
    }),
    ['never delivers frames that a node sends to itself'],
  ],
  [
    'reorders bytes of frames of 64 KiB',
    (sound) => ({
      send: (node, frame) => sound.send(node, frame.length === 65_536 ? changed(frame, (copy) => copy.reverse()) : frame),
    }),
    ['carries frames of one byte up to its limit, whole and unchanged'],
  ],
  [
    'truncates the largest frames',
    (sound) => ({
      send: (node, frame) => sound.send(node, frame.length === sound.capabilities.maxFrameBytes ? frame.subarray(1) : frame),
    }),
    ['carries frames of one byte up to its limit, whole and unchanged'],
  ],
  [
    'decodes a frame as text',
    (sound) => ({
      send: (node, frame) =>
        sound.send(node, frame.every((byte) => byte === 255) && frame.length > 1 ? new TextEncoder().encode('\uFFFD') : frame),
    }),
    ['carries any bytes, and only the frame if it is a view of a larger buffer'],
  ],
  [
    'delivers frames over its limit',
    (sound) => ({
      send: (node, frame) => (frame.length > sound.capabilities.maxFrameBytes ? (sound.unwrap() as Transport) : sound).send(node, frame),
    }),
    ['drops a frame over its limit at once, reports that, and carries the next'],
  ],
  [
    'does not report dropped frames',
    (sound) => ({ status$: sound.status$.pipe(filter(({ status }) => status !== 'dropped')) }),
    [
      'drops a frame over its limit at once, reports that, and carries the next',
      'keeps a bounded queue for a peer that reads nothing, and delays no other peer',
    ],
  ],
  [
    'reuses a buffer',
    (sound) => {
      const buffer = new Uint8Array(sound.capabilities.maxFrameBytes);
      return {
        inbound$: sound.inbound$.pipe(
          map((frame) => {
            // Only one case sends frames of this size, so the other cases still pass.
            if (frame.length !== 10_000) return frame;
            buffer.set(frame);
            return buffer.subarray(0, frame.length);
          }),
        ),
      };
    },
    ['never changes or reuses a frame that it delivered'],
  ],
  [
    'throws in send for an unknown node',
    (sound, _, { nodes, clients }) => ({
      send: (node, frame) => {
        if (![...nodes, ...clients].includes(node)) throw new Error(`no node ${node}`);
        return sound.send(node, frame);
      },
    }),
    [
      'tolerates a frame for an unknown node, and delivers it to no other',
      'accepts no frame before start and after stop',
      'answers an unknown node',
      'accepts addresses before it starts',
      'identifies the node at an address, or reports why there is no response',
      'reaches nodes that have moved, several at once, with frames in flight',
      'sends nothing to a node that it forgot, and reports no status for it',
    ],
  ],
  [
    'supports only five nodes',
    (sound, self, { nodes }) => ({ send: (node, frame) => nodes.indexOf(self) < 5 && sound.send(node, frame) }),
    ['connects many nodes in a full mesh'],
  ],
];
