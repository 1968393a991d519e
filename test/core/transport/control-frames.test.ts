import { ControlFrames } from '@synod/core/transport';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import { FrameCodec } from '../../../packages/core/src/transport/frame-codec.js';

const signals = (self: string, cluster = 'c') => new ControlFrames(self, cluster);

test('a control frame is read only by its recipient', () => {
  const frame = signals('a').write('?', 'b');
  expect(signals('b').read(frame)).toEqual({ sign: '?', from: 'a' });
  expect(signals('c').read(frame)).toBeUndefined();
  expect(signals('b', 'another').read(frame)).toBeUndefined();
});

test('a control frame may carry text, and may be addressed to any node', () => {
  expect(signals('b').read(signals('a').write('@', 'b', 'tcp://10.0.0.1:7101 and more'))).toEqual({
    sign: '@',
    from: 'a',
    text: 'tcp://10.0.0.1:7101 and more',
  });
  for (const node of ['b', 'c']) expect(signals(node).read(signals('a').write('*', '', '1'))).toEqual({ sign: '*', from: 'a', text: '1' });
  expect(signals('b', 'another').read(signals('a').write('*', ''))).toBeUndefined();
});

test('truncated or overlong bytes are not a control frame', () => {
  const frame = signals('a').write('?', 'b');
  expect(signals('b').read(new Uint8Array(0))).toBeUndefined();
  for (let i = 0; i < frame.length; i++) expect(signals('b').read(frame.subarray(0, i))).toBeUndefined();
  expect(signals('b').read(Uint8Array.from([...frame, 0]))).toBeUndefined();
});

test('a release without control frames ignores them without an error', () => {
  const codec = new FrameCodec('b', 'c', new AddressBook(), []);
  const received: unknown[] = [];
  codec.decode(
    signals('a').write('?', 'b', 'text'),
    (envelope) => received.push(envelope),
    (why) => received.push(why),
  );
  expect(received).toEqual([]);
});
