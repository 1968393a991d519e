import { expect, onTestFinished, test, vi } from 'vitest';
import { COMMANDS } from '../../../packages/redis-store/src/server/commands.js';
import type { ServerSettings } from '../../../packages/redis-store/src/server/settings.js';
import { LocalClient } from '../support/local-client.js';
import { bulk, RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';

const USERS = { default: 'secret', shop: 'shop-secret' };
const NOAUTH = '-NOAUTH Authentication required.';
const WRONGPASS = '-WRONGPASS invalid username-password pair or user is disabled.';

/** Connects, and returns a function that sends a command and asserts its reply. */
const connect = async (port: number) => {
  const client = await RawClient.to(port);
  onTestFinished(() => void client.socket.destroy());
  return (words: readonly string[], reply: string): Promise<void> => {
    client.send(bulk(...words));
    return client.expect(`${reply}\r\n`);
  };
};

const connectTo = async (settings: Partial<ServerSettings>) => connect(await startServer(settings));

test('before authentication, every command except AUTH, HELLO, RESET and QUIT is refused', async () => {
  const store = new LocalClient();
  const send = await connect(await startServer({ users: USERS }, store));
  for (const { name, arity } of COMMANDS.values())
    if (!['AUTH', 'HELLO', 'RESET', 'QUIT'].includes(name)) await send([name, ...Array(Math.abs(arity) - 1).fill('1')], NOAUTH);
  expect(store.sent).toEqual([]);
});

test.each([
  ['a prefix of the password', ['secre']],
  ['the password with a suffix', ['secret1']],
  ['the password in upper case', ['SECRET']],
  ['the password with a trailing space', ['secret ']],
  ['an empty password', ['']],
  ['the password of a named user for the default user', ['shop-secret']],
  ['the password of the default user for a named user', ['shop', 'secret']],
  ['the user name in upper case', ['SHOP', 'shop-secret']],
  ['an unknown user with an empty password', ['unknown', '']],
])('AUTH and HELLO refuse %s, and leave the client unauthenticated', async (_, credentials) => {
  const send = await connectTo({ users: USERS });
  await send(['AUTH', ...credentials], WRONGPASS);
  await send(['PING'], NOAUTH);
  await send(['HELLO', '2', 'AUTH', ...['default', ...credentials].slice(-2)], WRONGPASS);
  await send(['PING'], NOAUTH);
});

test('if only named users have passwords, the default user is refused', async () => {
  const send = await connectTo({ users: { shop: USERS.shop } });
  await send(['PING'], NOAUTH);
  for (const password of ['', 'anything', USERS.shop]) await send(['AUTH', 'default', password], WRONGPASS);
  await send(['AUTH', 'shop', USERS.shop], '+OK');
  await send(['PING'], '+PONG');
});

test('a HELLO that fails after valid credentials does not authenticate the client', async () => {
  const send = await connectTo({ users: USERS });
  const hello = ['HELLO', '2', 'AUTH', 'default', USERS.default];
  await send([...hello, 'SETNAME', 'a b'], '-ERR Client names cannot contain spaces, newlines or special characters.');
  await send([...hello, 'AUTH', 'shop', 'wrong'], WRONGPASS);
  await send(['PING'], NOAUTH);
});

test('authentication applies to one connection, and survives a later wrong password', async () => {
  const port = await startServer({ users: USERS });
  const [first, earlier] = [await connect(port), await connect(port)];
  await first(['AUTH', USERS.default], '+OK');
  await earlier(['PING'], NOAUTH);
  await (await connect(port))(['PING'], NOAUTH);
  await first(['AUTH', 'wrong'], WRONGPASS);
  await first(['PING'], '+PONG');
});

test('commands that are pipelined after a wrong password or after RESET are refused', async () => {
  const store = new LocalClient();
  const client = await RawClient.to(await startServer({ users: USERS }, store));
  client.send('AUTH wrong\r\nSET a 1\r\nAUTH secret\r\nSET b 1\r\nRESET\r\nSET c 1\r\nQUIT\r\n');
  expect(await client.rest()).toBe([WRONGPASS, NOAUTH, '+OK', '+OK', '+RESET', NOAUTH, '+OK', ''].join('\r\n'));
  expect(store.replica.ask('KEYS', '*')).toEqual(['b']);
});

test('at the connection limit, a new client does not evict an authenticated one', async () => {
  const port = await startServer({ users: USERS, maxclients: 1 });
  const send = await connect(port);
  await send(['AUTH', USERS.default], '+OK');
  const now = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 10_000);
  onTestFinished(() => void now.mockRestore());
  await (await RawClient.to(port)).expect('-ERR max number of clients reached\r\n');
  await send(['PING'], '+PONG');
});
