import { expect, test } from 'vitest';
import { ownAddress } from '../../packages/transport-zmq/src/address.js';

test('a node that binds tcp://*:* advertises its host option with the ports that it got', () => {
  const options = { bind: 'tcp://*:*', door: 'tcp://*:*', host: 'localhost' };
  expect(ownAddress(options, 'a')).toBeUndefined();
  const bound = { bind: 'tcp://0.0.0.0:7101', door: 'tcp://0.0.0.0:7201' };
  expect(ownAddress(options, 'a', bound)).toBe('tcp://localhost:7101 door tcp://localhost:7201');
});
