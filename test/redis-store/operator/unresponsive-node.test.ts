import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { connectToStore } from '../../../packages/redis-store/src/cluster/connect.js';
import { changeMembers } from '../../../packages/redis-store/src/operator/change-members.js';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  return () => vi.useRealTimers();
});

/** Starts a server with this behavior, and resolves with its port. */
const program = async (talks: (socket: Socket) => void): Promise<{ readonly host: string; readonly port: number }> => {
  const server = createServer((socket) => talks(socket.on('error', () => {}))).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
};

/** Resolves with the error message of a call, however long it takes to fail. */
const failureOf = async (waiting: Promise<unknown>): Promise<string> => {
  let message: string | undefined;
  waiting.then(
    () => (message = 'did not fail'),
    (error: Error) => (message = error.message),
  );
  while (message === undefined) {
    await new Promise(setImmediate);
    await vi.advanceTimersByTimeAsync(1_000);
  }
  return message;
};

test('connecting to a program that never responds times out with an explanation', async () => {
  const at = await program(() => {});
  expect(await failureOf(connectToStore(at, {}))).toContain(`127.0.0.1:${at.port}: a program listens there, but does not answer`);
});

test('a membership change fails when the node stops responding', async () => {
  // The server answers all earlier commands.
  const at = await program((socket) =>
    socket.on('data', (asked) => {
      if (!asked.includes('remove')) for (const _ of asked.toString().matchAll(/^\*/gm)) socket.write('$9\r\nloading:0\r\n');
    }),
  );
  const redis = await connectToStore(at, {});
  expect(await failureOf(changeMembers(redis, 'remove', ['b']))).toContain(
    'A change that has started continues: send the same command to another node',
  );
});
