import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Push } from 'zeromq';
import { bytes, connected, directory, frames, freePeers, heard, insist, started, texts, told } from './support.js';

const pair = async (options = {}) => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers, ...options });
  const b = await started('b', { bind: peers.b, peers, ...options });
  await connected(a, 'b');
  return { a, b, peers };
};

/** A foreign ZeroMQ socket that connects to `endpoint`. */
const stranger = (endpoint: string): Push => {
  const push = new Push({ linger: 0 });
  push.connect(endpoint);
  onTestFinished(() => push.close());
  return push;
};

test('a frame for an unknown node is dropped and counted', async () => {
  const { a } = await pair();
  expect(a.transport.send('z', bytes('lost'))).toBe(false);
  expect(await told(a, 'dropped')).toMatchObject({ node: 'z', count: 1, reason: 'unknown node' });
});

test('an inbound frame over the limit is dropped and reported, and later frames arrive', async () => {
  const { a, b, peers } = await pair({ maxFrameBytes: 2048 });
  const push = stranger(peers.b);
  await push.send(Buffer.alloc(2048, 1));
  await push.send(Buffer.alloc(2049, 2));
  await push.send('from the same');
  await heard(b, 'from the same');
  a.transport.send('b', bytes('from another'));
  await heard(b, 'from another');
  expect((await frames(b, 3)).map(({ length }) => length)).toEqual([2048, 13, 12]);
  expect((await told(b, 'refused')).reason).toBe('a frame of more than 2048 bytes; give all nodes the same maxFrameBytes');
});

test('a message of several parts is refused, and the next frame arrives', async () => {
  const { b, peers } = await pair();
  const push = stranger(peers.b);
  await push.send(['two', 'parts']);
  await push.send('one part');
  expect(await texts(b)).toEqual(['one part']);
  expect((await told(b, 'refused')).reason).toContain('multipart');
});

test('nodes connect over UNIX domain sockets', async () => {
  const at = await directory();
  const peers = { a: `ipc://${join(at, 'a.sock')}`, b: `ipc://${join(at, 'b.sock')}` };
  const a = await started('a', { bind: peers.a, peers }, ['a', 'b']);
  const b = await started('b', { bind: peers.b, peers }, ['a', 'b']);
  await insist(() => a.transport.send('b', bytes('over ipc')), heard(b, 'over ipc'));
  await insist(() => b.transport.send('a', bytes('and back')), heard(a, 'and back'));
});

test('a node that listens on every address reports its endpoint', async () => {
  const { b, c } = await freePeers();
  const a = await started('a', { bind: 'tcp://*:*', peers: { b, c } });
  expect((await told(a, 'listening')).at).toMatch(/^tcp:\/\/0\.0\.0\.0:\d+$/);
});
