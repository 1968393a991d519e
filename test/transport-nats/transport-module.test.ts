import { group, memoryStorage, multiPaxos, startNode, state } from '@synod/core';
import { type NatsConnection, natsTransport } from '@synod/transport-nats';
import { expect, test } from 'vitest';
import { cluster } from '../support/counters.js';
import { expectReplication } from '../support/transport-smoke.js';

type Callback = Parameters<NatsConnection['subscribe']>[1]['callback'];

/** Returns a connection that routes messages in memory, because `npm test` needs no `nats-server`. */
const memoryConnection = (): NatsConnection => {
  const subscribers = new Map<string, Callback>();
  return {
    info: { max_payload: 1024 * 1024 },
    publish: (subject, payload) => {
      const data = Uint8Array.from(payload);
      setImmediate(() => subscribers.get(subject)?.(null, { data }));
    },
    subscribe: (subject, { callback }) => {
      subscribers.set(subject, callback);
      const unsubscribe = (): void => void subscribers.delete(subject);
      return { unsubscribe, drain: async () => unsubscribe() };
    },
    request: (subject) =>
      subscribers.has(subject) ? Promise.resolve({ data: new Uint8Array() }) : Promise.reject(new Error('no responders')),
    flush: async () => {},
    async *status() {},
    closed: () => new Promise(() => {}),
    isClosed: () => false,
    getServer: () => '127.0.0.1:4222',
    drain: async () => {},
    close: async () => {},
  };
};

test('three nodes and a client replicate commands over an application-supplied connection', async () => {
  const connection = memoryConnection();
  await expectReplication(() => natsTransport({ connection }), natsTransport({ connection }));
});

test('a node does not start if its protocol needs larger frames than the transport carries', async () => {
  const large = group(
    'counters',
    multiPaxos({ resultBytes: 1024 * 1024 }),
    state({ initial: {}, apply: () => undefined, read: () => undefined }),
  );
  const node = startNode({ self: 'a', cluster }, natsTransport({ connection: memoryConnection() }), memoryStorage(), large);
  await expect(node).rejects.toMatchObject({
    name: 'ConfigurationError',
    message: expect.stringContaining('the transport carries at most 1048576'),
  });
});
