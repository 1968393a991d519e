import { expect, test } from 'vitest';
import type { Connection } from '../../packages/transport-zmq/src/connection.js';
import { UnknownPeers } from '../../packages/transport-zmq/src/unknown-peers.js';

const FRAME = new Uint8Array(1);

/** Returns `UnknownPeers` over stub connections, and the list of open ones. */
const withStubs = () => {
  const open: string[] = [];
  const peers = new UnknownPeers((node, endpoint) => {
    const name = `${node} at ${endpoint}`;
    open.push(name);
    const connection = { outbox: { send: () => true }, heartbeat: () => {}, close: () => open.splice(open.indexOf(name), 1) && [FRAME] };
    return connection as unknown as Connection;
  });
  return { open, peers };
};

test('the connection to an unknown peer opens with the first reply, and closes when it is idle', () => {
  const { open, peers } = withStubs();
  expect(peers.send('d', FRAME)).toBeUndefined();
  peers.register('d', 'here');
  expect(open).toEqual([]);
  expect(peers.send('d', FRAME)).toBe(true);
  for (let i = 0; i < 10; i++) peers.heartbeat();
  peers.send('d', FRAME);
  for (let i = 0; i < 12; i++) peers.heartbeat();
  expect(open).toEqual(['d at here']);
  peers.heartbeat();
  expect(open).toEqual([]);
  expect(peers.send('d', FRAME)).toBe(true);
  expect(open).toEqual(['d at here']);
});

test('replies go to the endpoint that an unknown peer announced last', () => {
  const { open, peers } = withStubs();
  for (const endpoint of ['here', 'there']) {
    peers.register('d', endpoint);
    peers.send('d', FRAME);
    peers.register('d', endpoint);
    peers.send('d', FRAME);
  }
  expect(open).toEqual(['d at there']);
  expect(peers.forget('d')).toEqual([FRAME]);
  expect(open).toEqual([]);
});

test('above 64 unknown peers, the least recently seen are evicted and their connections closed', () => {
  const { open, peers } = withStubs();
  for (let i = 0; i < 100; i++) {
    peers.register(`d${i}`, 'here');
    peers.register('d0', 'here');
    peers.send(`d${i}`, FRAME);
  }
  expect(open).toHaveLength(64);
  expect(open).toContain('d0 at here');
  expect(open).not.toContain('d1 at here');
  peers.close();
  expect(open).toEqual([]);
});
