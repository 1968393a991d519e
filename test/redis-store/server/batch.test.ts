import { expect, test } from 'vitest';
import { LocalClient } from '../support/local-client.js';
import { RawClient } from '../support/raw-client.js';
import { openDoor } from '../support/server.js';

/** What goes to the store of a pipeline that comes in at once. */
const sentFor = async (...lines: readonly string[]): Promise<readonly string[]> => {
  const store = new LocalClient();
  const client = await RawClient.to(await openDoor({}, store));
  client.send(`${lines.join('\r\n')}\r\nQUIT\r\n`);
  await client.closed;
  return store.sent;
};

test('small reads go along with writes, and a pipeline in which they take turns is one command of the log', async () => {
  expect(await sentFor('SET a 1', 'GET a', 'SET b 2', 'GET b')).toEqual(['write SET GET SET GET']);
  expect(await sentFor('GET a', 'GET b', 'SET b 2')).toEqual(['write GET GET SET']);
});

test('reads alone, and many before a write, are a query; replies that may be large or differ from replica to replica, too', async () => {
  expect(await sentFor('GET a', 'GET b')).toEqual(['read GET GET']);
  const many = Array.from({ length: 60 }, () => 'GET a');
  expect((await sentFor(...many, 'SET a 1')).map((sent) => sent.slice(0, 9))).toEqual(['read GET ', 'write SET']);
  expect(await sentFor('SET a 1', 'SCAN 0', 'SET a 2')).toEqual(['write SET', 'read SCAN', 'write SET']);
});
