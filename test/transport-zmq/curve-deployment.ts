import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { newCurveKeys, type ZmqOptions, type ZmqServerCurve } from '@synod/transport-zmq';
import { onTestFinished } from 'vitest';
import { Dealer, Push, type SocketOptions } from 'zeromq';
import { bytes, freeEndpoints, freePeers, type Probe, received, resendUntil } from './support.js';

/** Key pairs of the nodes, the client, and a peer that is not listed. */
export const keys = { a: newCurveKeys(), b: newCurveKeys(), c: newCurveKeys(), shop: newCurveKeys(), stranger: newCurveKeys() };

export const nodes = { a: keys.a.publicKey, b: keys.b.publicKey, c: keys.c.publicKey };

export const clients = [keys.shop.publicKey];

export const endpoints = async () => {
  const peers = await freePeers();
  const [door] = (await freeEndpoints(1)) as [string];
  return { peers, door };
};

export type Endpoints = Awaited<ReturnType<typeof endpoints>>;

export const optionsOfA = ({ peers, door }: Endpoints, curve: Partial<ZmqServerCurve> = {}): ZmqOptions => ({
  bind: peers.a,
  peers,
  clientBind: door,
  curve: { secretKey: keys.a.secretKey, nodes, clients, ...curve },
});

export const optionsOfB = ({ peers }: Endpoints, curve: Partial<ZmqServerCurve> = {}): ZmqOptions => ({
  bind: peers.b,
  peers,
  curve: { secretKey: keys.b.secretKey, nodes, ...curve },
});

export const optionsOfClient = ({ door }: Endpoints, secretKey = keys.shop.secretKey): ZmqOptions => ({
  servers: { a: door },
  curve: { secretKey, nodes },
});

export const deliverToA = (client: Probe, server: Probe, text: string) =>
  resendUntil(() => client.transport.send('a', bytes(text)), received(server, text));

/** Returns the options with which a raw socket connects to node a over CURVE. */
export const withKeys = ({ publicKey, secretKey }: typeof keys.a, server = keys.a.publicKey) => ({
  curvePublicKey: publicKey,
  curveSecretKey: secretKey,
  curveServerKey: server,
});

/** Connects a raw socket, and queues a message that the node must not deliver. */
const connectAndSend = (socket: Push | Dealer, endpoint: string): void => {
  socket.connect(endpoint);
  onTestFinished(() => socket.close());
  socket.send('let me in').catch(() => {});
};

/** Performs a ZMTP handshake with the NULL mechanism, and sends a message if the handshake succeeds. */
export const connectWithoutCurve = (endpoint: string, type: 'PUSH' | 'DEALER'): void => {
  const socket = connect(Number(endpoint.split(':').at(-1)), '127.0.0.1').on('error', () => {});
  onTestFinished(() => void socket.destroy());
  const greeting = Buffer.alloc(64);
  greeting.set([0xff, 0, 0, 0, 0, 0, 0, 0, 1, 0x7f, 3, 0]);
  greeting.write('NULL', 12);
  const property = (name: string, value: string) => {
    const size = Buffer.alloc(4);
    size.writeUInt32BE(value.length);
    return Buffer.concat([Buffer.from([name.length]), Buffer.from(name), size, Buffer.from(value)]);
  };
  const ready = Buffer.concat([Buffer.from('\x05READY'), property('Socket-Type', type), property('Identity', 'shop')]);
  const text = Buffer.from('let me in');
  socket.write(Buffer.concat([greeting, Buffer.from([4, ready.length]), ready]));
  socket.on('data', (answer) => answer.includes('READY') && socket.write(Buffer.concat([Buffer.from([0, text.length]), text])));
};

export const connectAsNode = (at: Endpoints, options: SocketOptions<Push>): void =>
  connectAndSend(new Push({ linger: 0, immediate: true, ...options }), at.peers.a);
export const connectAsClient = (at: Endpoints, options: SocketOptions<Dealer>): void =>
  connectAndSend(new Dealer({ linger: 0, immediate: true, routingId: 'shop', ...options }), at.door);

/** Starts a proxy to `endpoint`. Its `change` flips one bit in the next chunk in the given direction. */
export const corruptingProxy = async (endpoint: string) => {
  const due = new Set<'requests' | 'answers'>();
  const pass = (what: 'requests' | 'answers', from: Socket, to: Socket) => {
    from.on('data', (data: Buffer) => {
      if (due.delete(what)) data[data.length - 1]! ^= 1;
      to.write(data);
    });
    from.on('close', () => to.destroy()).on('error', () => {});
  };
  const server = createServer((near) => {
    const far = connect(Number(endpoint.split(':').at(-1)), '127.0.0.1');
    pass('requests', near, far);
    pass('answers', far, near);
  });
  onTestFinished(() => void server.close());
  const port = await new Promise((done) => server.listen(0, '127.0.0.1', () => done((server.address() as AddressInfo).port)));
  return { endpoint: `tcp://127.0.0.1:${port}`, change: (what: 'requests' | 'answers') => void due.add(what) };
};
