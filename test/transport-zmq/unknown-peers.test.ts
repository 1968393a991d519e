import { expect, test } from 'vitest';
import type { Connection } from '../../packages/transport-zmq/src/connection.js';
import { UnknownPeers } from '../../packages/transport-zmq/src/unknown-peers.js';

const FRAME = new Uint8Array(1);

/** Callers over connections that are nothing but noted. */
const noting = () => {
  const open: string[] = [];
  const callers = new UnknownPeers((node, endpoint) => {
    const name = `${node} at ${endpoint}`;
    open.push(name);
    const connection = { outbox: { send: () => true }, beat: () => {}, close: () => open.splice(open.indexOf(name), 1) && [FRAME] };
    return connection as unknown as Connection;
  });
  return { open, callers };
};

test('a caller is connected to when it is answered, and no more once nothing was sent for a while', () => {
  const { open, callers } = noting();
  expect(callers.send('d', FRAME)).toBeUndefined();
  callers.register('d', 'here');
  expect(open).toEqual([]);
  expect(callers.send('d', FRAME)).toBe(true);
  for (let i = 0; i < 10; i++) callers.beat();
  callers.send('d', FRAME);
  for (let i = 0; i < 12; i++) callers.beat();
  expect(open).toEqual(['d at here']);
  callers.beat();
  expect(open).toEqual([]);
  expect(callers.send('d', FRAME)).toBe(true);
  expect(open).toEqual(['d at here']);
});

test('a caller that comes from elsewhere is answered there', () => {
  const { open, callers } = noting();
  for (const endpoint of ['here', 'there']) {
    callers.register('d', endpoint);
    callers.send('d', FRAME);
    callers.register('d', endpoint);
    callers.send('d', FRAME);
  }
  expect(open).toEqual(['d at there']);
  expect(callers.forget('d')).toEqual([FRAME]);
  expect(open).toEqual([]);
});

test('of many callers the least recently heard are forgotten, and no connection to them is left', () => {
  const { open, callers } = noting();
  for (let i = 0; i < 100; i++) {
    callers.register(`d${i}`, 'here');
    callers.register('d0', 'here');
    callers.send(`d${i}`, FRAME);
  }
  expect(open).toHaveLength(64);
  expect(open).toContain('d0 at here');
  expect(open).not.toContain('d1 at here');
  callers.close();
  expect(open).toEqual([]);
});
