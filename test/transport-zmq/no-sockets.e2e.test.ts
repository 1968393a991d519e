import { ControlFrames } from '@synod/core/transport';
import { expect, test } from 'vitest';
import { Push } from 'zeromq';
import { bytes, connected, freePeers, heard, insist, started, told } from './support.js';

test('a node that may open no more sockets goes on with those that it has, and opens the others later', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers, heartbeat: 100 }, ['a', 'b', 'c']);
  const b = await started('b', { bind: peers.b, peers });
  await connected(b, 'a');
  const others: Push[] = [];
  const { context } = a.transport.unwrap();
  expect(() => {
    for (;;) others.push(new Push({ context, linger: 0 }));
  }).toThrow('Too many open');

  const d = await started('d', { bind: 'tcp://127.0.0.1:*' }, ['d']);
  const at = d.transport.reachedAt as string;
  const endpoint = at.replace(' no door', '');
  a.transport.reach('d', at);
  expect(await told(a, 'disconnected', ({ node }) => node === 'd')).toMatchObject({ reason: expect.stringMatching(/^no socket is left/) });
  await expect(a.transport.whoIs(at)).rejects.toMatchObject({ code: 'NOBODY_ANSWERS' });
  // Somebody new asks who this is, and would have to be answered.
  b.transport.send('a', new ControlFrames('e', 'test').write('*', '', `1 ${endpoint}`));
  await insist(() => b.transport.send('a', bytes('still there')), heard(a, 'still there'));
  expect(a.transport.send('e', bytes('hello'))).toBe(false);

  for (const socket of others) socket.close();
  await insist(() => a.transport.send('d', bytes('at last')), heard(d, 'at last'));
});
