import { ControlFrames } from '@synod/core/transport';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import { FrameCodec } from '../../../packages/core/src/transport/frame.js';

const signals = (self: string, cluster = 'c') => new ControlFrames(self, cluster);

test('a signal is read by the node that it is for, and by no other', () => {
  const frame = signals('a').write('?', 'b');
  expect(signals('b').read(frame)).toEqual({ sign: '?', from: 'a' });
  expect(signals('c').read(frame)).toBeUndefined();
  expect(signals('b', 'another').read(frame)).toBeUndefined();
});

test('a signal may bring text, and may be for whoever gets it', () => {
  expect(signals('b').read(signals('a').write('@', 'b', 'tcp://10.0.0.1:7101 and more'))).toEqual({
    sign: '@',
    from: 'a',
    text: 'tcp://10.0.0.1:7101 and more',
  });
  for (const node of ['b', 'c']) expect(signals(node).read(signals('a').write('*', '', '1'))).toEqual({ sign: '*', from: 'a', text: '1' });
  expect(signals('b', 'another').read(signals('a').write('*', ''))).toBeUndefined();
});

test('no other bytes are a signal', () => {
  const frame = signals('a').write('?', 'b');
  expect(signals('b').read(new Uint8Array(0))).toBeUndefined();
  for (let i = 0; i < frame.length; i++) expect(signals('b').read(frame.subarray(0, i))).toBeUndefined();
  expect(signals('b').read(Uint8Array.from([...frame, 0]))).toBeUndefined();
});

test('a node that knows no signals finds no message in one, and nothing wrong', () => {
  const codec = new FrameCodec('b', 'c', new AddressBook(), []);
  const heard: unknown[] = [];
  codec.decode(
    signals('a').write('?', 'b', 'text'),
    (envelope) => heard.push(envelope),
    (why) => heard.push(why),
  );
  expect(heard).toEqual([]);
});
