import { type TransportUnderTest, transportSuite } from '@synod/core/testing';
import { describe, expect, it, test } from 'vitest';
import { udpTransports } from './udp.js';

transportSuite({ describe, it }, udpTransports('UDP'));

const testHungPeer = (subject: TransportUnderTest): Promise<void> => {
  const bodies: (() => Promise<void>)[] = [];
  transportSuite({ describe: (_, body) => body(), it: (name, body) => name.includes('reads nothing') && bodies.push(body) }, subject);
  expect(bodies).toHaveLength(1);
  return bodies[0]!();
};

test('a driver of another kind may declare datagrams', async () => {
  await expect(testHungPeer(udpTransports('DTLS', { datagrams: true }))).resolves.toBeUndefined();
});

test.each([
  ['DTLS', {}],
  ['UDP', { datagrams: false }],
])('a driver of kind %s with the options %j is still tested with a hung peer', async (kind, options) => {
  await expect(testHungPeer(udpTransports(kind, options))).rejects.toThrow('must return `stallNode`');
});
