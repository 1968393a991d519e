/** A node or, with the argument `client`, a client. `POST /KEY/METHOD` calls an actor. `SecuredDeployment` sets the variables. */
import { createHash, randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { DurableActor, durableActors, remoteActors } from '@synod/durable-actors';
import { connect, runNode } from '@synod/run';

class Counter extends DurableActor {
  state = { count: 0, text: '' };

  add() {
    return ++this.state.count;
  }
  fill() {
    this.state.text = randomBytes(50_000).toString('hex');
    return this.digest();
  }
  digest() {
    return createHash('sha256').update(this.state.text).digest('hex');
  }
}

// The short log forces a node without data to fetch a snapshot.
const shop = durableActors({ actors: { Counter }, log: { snapshot: { bytes: 2 * 1024 * 1024 }, tail: 1 } });
const { TRANSPORT, TRANSPORT_OPTIONS, PORT } = process.env;

const loadTransport = async () =>
  TRANSPORT === 'nats' ? (await import('@synod/transport-nats')).natsTransport : (await import('@synod/transport-zmq')).zmqTransport;
const transport = async (addresses) => (await loadTransport())({ ...addresses, ...JSON.parse(TRANSPORT_OPTIONS) });

const serve = (actors) =>
  createServer(({ url, headers }, response) => {
    const [, key, method] = url.split('/');
    const counter = actors.Counter(key, { deadline: 120_000, idempotencyKey: headers['idempotency-key'] });
    counter[method]().then(
      (result) => response.end(JSON.stringify(result)),
      (error) => response.writeHead(500).end(`${error.code}: ${error.message}`),
    );
  }).listen(Number(PORT), '127.0.0.1');

if (process.argv[2] === 'client') {
  const remote = remoteActors();
  const client = await connect(TRANSPORT === 'tcp' ? [remote] : [remote, await transport()]);
  serve(client.of(remote)).on('listening', () => console.log('has started'));
} else if (TRANSPORT === 'tcp') await runNode([shop], (node) => serve(node.of(shop)));
else
  await runNode(
    async ({ listen, peers }) => [await transport(TRANSPORT === 'zmq' && { listen, peers }), shop],
    (node) => serve(node.of(shop)),
  );
