import { expect, test } from 'vitest';
import { endpointIn, ownAddress } from '../../packages/transport-zmq/src/address.js';

test('a node that binds tcp://*:* advertises its host option with the ports that it got', () => {
  const options = { bind: 'tcp://*:*', clientBind: 'tcp://*:*', host: 'localhost' };
  expect(ownAddress(options, 'a')).toBeUndefined();
  const bound = { bind: 'tcp://0.0.0.0:7101', door: 'tcp://0.0.0.0:7201' };
  expect(ownAddress(options, 'a', bound)).toBe('tcp://localhost:7101 door tcp://localhost:7201');
});

test.each(['10.0.0.1:7201', 'shop-a:7201', '[::1]:7201'])('the address %s means a TCP endpoint', (address) => {
  expect([endpointIn(address, 'node'), endpointIn(address, 'client')]).toEqual([`tcp://${address}`, `tcp://${address}`]);
});

test.each(['shop-a', '*:7201', 'shop-a:0', 'udp://shop-a:7201'])('the address %s is refused', (address) => {
  expect(() => endpointIn(address, 'node')).toThrow(expect.objectContaining({ code: 'BAD_ADDRESS' }));
});
