import type { Envelope } from '@synod/core/consensus';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import { FrameCodec } from '../../../packages/core/src/transport/frame-codec.js';
import { groupWire } from '../transport/arbitraries.js';

const codecs = new Map<string, FrameCodec>();

const codecOf = (node: string, group: string): FrameCodec => {
  const key = `${node} ${group}`;
  const known = codecs.get(key);
  if (known !== undefined) return known;
  const codec = new FrameCodec(node, 'synod', new AddressBook(), [groupWire(group)]);
  codecs.set(key, codec);
  return codec;
};

/** Throws if the receiver's codec would reject this Multi-Paxos message, for example because an integer field holds a fraction. */
export const expectDecodable = (envelope: Envelope): void => {
  const { from, to, message } = envelope;
  const refusals: string[] = [];
  const refuse = (why: string, detail: string): void => void refusals.push(`${why}: ${detail}`);
  const receiver = codecOf(to.node, to.group);
  codecOf(from.node, to.group).encode(
    to.node,
    [envelope],
    Number.POSITIVE_INFINITY,
    (frame) => receiver.decode(frame, () => {}, refuse),
    () => {},
  );
  if (refusals.length > 0) throw new Error(`${to.node} would refuse ${message.kind} of ${from.node}: ${refusals.join('; ')}`);
};
