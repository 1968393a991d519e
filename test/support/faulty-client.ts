import type { Envelope, Message } from '@synod/core/consensus';
import { onTestFinished, vi } from 'vitest';
import { FrameCodec } from '../../packages/core/src/transport/frame-codec.js';

/** Replaces each message of a kind that `node` sends with the result of `edit`, until the returned function is called or the test ends. */
export const editMessagesOf = <M extends Message>(node: string, kind: M['kind'], edit: (message: M) => M): (() => void) => {
  const { encode } = FrameCodec.prototype;
  const edited = (envelope: Envelope): Envelope =>
    envelope.from.node.startsWith(node) && envelope.message.kind === kind
      ? { ...envelope, message: edit(envelope.message as M) }
      : envelope;
  const spy = vi.spyOn(FrameCodec.prototype, 'encode').mockImplementation(function (this: FrameCodec, to, envelopes, ...rest) {
    return encode.call(this, to, envelopes.map(edited), ...rest);
  });
  const stop = (): void => spy.mockRestore();
  onTestFinished(stop);
  return stop;
};
