import { expect, test } from 'vitest';
import { LocalClient } from '../support/local-client.js';
import { RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';

/** Returns the calls that the store receives for a pipeline that arrives at once. */
const sentFor = async (...lines: readonly string[]): Promise<readonly string[]> => {
  const store = new LocalClient();
  const client = await RawClient.to(await startServer({}, store));
  client.send(`${lines.join('\r\n')}\r\nQUIT\r\n`);
  await client.closed;
  return store.sent;
};

test('small reads are batched with writes, so an alternating pipeline is one log entry', async () => {
  expect(await sentFor('SET a 1', 'GET a', 'SET b 2', 'GET b')).toEqual(['write SET GET SET GET']);
  expect(await sentFor('GET a', 'GET b', 'SET b 2')).toEqual(['write GET GET SET']);
});

test('reads become a query if there is no write, if many precede a write, or if their replies may be large or differ between replicas', async () => {
  expect(await sentFor('GET a', 'GET b')).toEqual(['read GET GET']);
  const many = Array.from({ length: 60 }, () => 'GET a');
  expect((await sentFor(...many, 'SET a 1')).map((sent) => sent.slice(0, 9))).toEqual(['read GET ', 'write SET']);
  expect(await sentFor('SET a 1', 'SCAN 0', 'SET a 2')).toEqual(['write SET', 'read SCAN', 'write SET']);
});
