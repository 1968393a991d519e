// A program with one actor class and an HTTP server. Its argument selects a variant.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { MemoryStorage, memoryStorage, replicated, service } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { runNode } from '@synod/run';

// Only Windows has SIGBREAK, so the tests send another signal in its place.
process.on('SIGUSR2', () => process.emit('SIGBREAK', 'SIGBREAK'));

const [variant] = process.argv.slice(2);
const port = Number(process.env.PORT ?? 0);

class Cart extends DurableActor {
  state = { items: [] };

  add(item) {
    this.state.items.push(item);
    return this.state.items;
  }
}
const shop = durableActors({ actors: { Cart } });
const disk = new MemoryStorage();

const visits = replicated({ name: 'visits', initial: { n: 0 }, commands: { add: (value) => ++value.n } });
const database = variant === 'presence' ? (await import('@synod/sqlite')).sqliteDatabase() : undefined;

const PARTS = {
  presence: () => [visits, database],
  failsToStart: () => service(() => ({ start: () => Promise.reject(new Error('broken part')), stop: async () => {} })),
  fails: () => memoryStorage(disk),
  zmq: async ({ listen, peers }) => (await import('@synod/transport-zmq')).zmqTransport({ bind: listen, peers }),
  nats: async () => (await import('@synod/transport-nats')).natsTransport({ servers: process.env.NATS_URL }),
  encrypted: async ({ directory }) => {
    const [{ encrypted }, { fileStorage }] = await Promise.all([import('@synod/encryption'), import('@synod/storage-file')]);
    return encrypted(fileStorage({ directory }), { current: 'one', keys: { one: Buffer.alloc(32, 7) } });
  },
};

/** Sends events until its response closes, even if the response has ended. */
const stream = (response) => {
  response.writeHead(200, { 'Content-Type': 'text/event-stream' });
  const timer = setInterval(() => response.write('data: tick\n\n'), 1);
  response.once('close', () => clearInterval(timer));
};

const handlerOf = (node, stopping) => async (request, response) => {
  const [, action, item] = request.url.split('/');
  if (action === 'stream') return stream(response);
  console.log(`received ${action}`);
  if (action === 'hang') return;
  // The test ends the wait, after it has seen the stop begin.
  if (action === 'slow') await Promise.all([once(stopping, 'abort'), once(process, 'SIGHUP')]);
  response.end(JSON.stringify(await node.of(shop).Cart('ada').add(item)));
};

const SERVE = {
  http: (node, stopping) =>
    createServer(handlerOf(node, stopping))
      .on('upgrade', (_, socket) => socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: test\r\n\r\n'))
      .listen(port, '127.0.0.1'),
  fastify: async (node, stopping) => {
    const app = (await import('fastify')).default();
    app.get('/*', (request, reply) => void handlerOf(node, stopping)(request.raw, reply.hijack().raw));
    app.addHook('onClose', async () => console.log(`closed while the node is ${node.status().state}`));
    await app.listen({ port, host: '127.0.0.1' });
    return app;
  },
  presence: (node, stopping) =>
    SERVE.http(node, stopping).on('upgrade', (_, socket) =>
      socket.on('close', async () => {
        for (let i = 0; i < 20; i++) await node.of(visits).add();
        await node.of(database).execute('CREATE TABLE departures (name)');
        await node.of(database).execute("INSERT INTO departures VALUES ('ada')", [], { timeout: 30_000 });
        const { values } = await node.of(database).execute('SELECT * FROM departures', [], { timeout: 30_000 });
        console.log(`left: ${await node.of(shop).Cart('ada').add(values.join())}`);
      }),
    ),
  worker: (node) => async () => console.log(`last call: ${await node.of(shop).Cart('ada').add('last')}`),
  fails: (node) => {
    disk.append = () => Promise.reject(new Error('broken part'));
    node.of(shop).Cart('ada').add('tea');
  },
  throws: () => {
    throw new Error('no database');
  },
  address: () => 'http://127.0.0.1:8080',
};

await runNode(
  variant in PARTS ? async (settings) => [await PARTS[variant](settings), shop].flat() : [shop],
  SERVE[variant] ?? SERVE.http,
  { impatient: { closeTimeout: 400 }, presence: { closeTimeout: 60_000 }, misspelled: { closeTimout: 400 } }[variant] ?? {
    closeTimeout: undefined,
  },
);
