import { expect, test } from 'vitest';
import { KeyValueMachine } from '../../../packages/redis-store/src/store/key-value-machine.js';
import { LocalListeners } from '../../../packages/redis-store/src/store/local-listeners.js';
import { RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';

test('a replica is observed while any client is connected, because even PUBLISH takes its reply from it', async () => {
  const listeners = new LocalListeners();
  const machine = new KeyValueMachine(listeners);
  const port = await startServer({}, undefined, { listeners });
  expect(machine.isObserved()).toBe(false);
  const client = await RawClient.to(port);
  client.send('PING\r\n');
  await client.expect('+PONG\r\n');
  expect(machine.isObserved()).toBe(true);
});
