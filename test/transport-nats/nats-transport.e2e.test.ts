import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { connect, headers } from '@nats-io/transport-node';
import { memoryStorage, type RunningNode, StoppedError, SynodError, silentLogger, startNode } from '@synod/core';
import { natsTransport } from '@synod/transport-nats';
import { firstValueFrom, Subject, skip, timeout, toArray } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { cluster, counters } from '../support/counters.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { expectReplication } from '../support/transport-smoke.js';
import {
  bytes,
  frames,
  freePorts,
  freezeTimers,
  type NatsServer,
  probe,
  received,
  reported,
  resendUntil,
  run,
  runningNatsCluster,
  runningNatsServer,
  started,
  texts,
  WAIT_TIMEOUT_MS,
} from './support.js';

const pair = async (options = {}, configuration?: string) => {
  const server = await runningNatsServer(configuration);
  const a = await started('a', { servers: server.url, ...options });
  const b = await started('b', { servers: server.url, ...options });
  return { a, b, server };
};

/** Connects a plain NATS client to the server. */
const plainClient = async ({ url }: NatsServer) => {
  const connection = await connect({ servers: url });
  onTestFinished(() => connection.close());
  return connection;
};

test('a frame for an invalid node id is dropped', async () => {
  const { a } = await pair();
  for (const node of ['', '*', '>', 'b.here', 'b 0\r\nPUB x', 'x'.repeat(65)]) expect(a.transport.send(node, bytes('lost'))).toBe(false);
  expect(await reported(a, 'dropped')).toMatchObject({ count: 1, reason: 'unknown node' });
});

test('clusters on the same server do not receive each other’s frames', async () => {
  const { a, b, server } = await pair();
  const names = ['test.a', 'other', 'te*t', 'test.>', 'Test', 'test%2Ea', 'über'];
  const others = await Promise.all(names.map((cluster) => started('b', { servers: server.url }, { cluster })));
  for (const other of others) other.transport.send('a', bytes('from another cluster'));
  a.transport.send('b', bytes('to b'));
  b.transport.send('a', bytes('from b'));
  expect(await texts(a)).toEqual(['from b']);
  for (const other of others) {
    await other.transport.stop();
    expect(await firstValueFrom(other.frames$.pipe(toArray()))).toEqual([]);
  }
});

test('a foreign message that is not a frame is refused and counted, and the next frame arrives', async () => {
  const { a, b, server } = await pair({ maxFrameBytes: 2048 });
  const nats = await plainClient(server);
  const own = headers();
  own.set('kind', 'request');
  nats.publish('synod.test.b', bytes('with a reply subject'), { reply: 'synod.test.a' });
  nats.publish('synod.test.b', bytes('with headers'), { headers: own });
  nats.publish('synod.test.b', new Uint8Array(2049));
  nats.publish('synod.test.b.here', bytes('who is there?'), { reply: 'synod.test.a' });
  nats.publish('synod.test.b.here', bytes('who is there?'));
  await nats.flush();
  a.transport.send('b', bytes('a frame'));
  expect(await texts(b)).toEqual(['a frame']);
  expect((await reported(b, 'refused')).reason).toMatch(/reply subject or headers.*\(2 times\)/);
  expect((await reported(b, 'refused', ({ reason }) => reason.includes('2048'))).reason).toBe('a frame of more than 2048 bytes');
  b.transport.send('a', bytes('last'));
  expect(await texts(a)).toEqual(['last']);
});

test('no frame is lost when all nodes send concurrently', async () => {
  const { a, b, server } = await pair();
  const nodes = [a, b, await started('c', { servers: server.url })];
  for (let i = 0; i < 300; i++) {
    for (const node of nodes) for (const other of ['a', 'b', 'c']) node.transport.send(other, Buffer.alloc(100 + i, i));
    if (i % 20 === 0) await new Promise((done) => setImmediate(done));
  }
  for (const node of nodes) expect(await frames(node, 600)).toHaveLength(600);
});

test('a transport that waits for its server stops without waiting for a timeout', async () => {
  const [port] = (await freePorts(1)) as [number];
  const a = probe('a', { servers: `nats://127.0.0.1:${port}` });
  const starting = a.transport.start();
  await reported(a, 'unreachable');
  freezeTimers();
  await a.transport.stop();
  await starting;
});

test('an attempt times out if the server stalls within its first line, and stop leaves no connection open', async () => {
  const stalling = createServer((socket) => void socket.on('error', () => {}).write('INFO {"server_id"'));
  await new Promise<void>((done) => stalling.listen(0, '127.0.0.1', done));
  onTestFinished(() => void stalling.close());
  const { port } = stalling.address() as AddressInfo;
  const a = probe('a', { servers: `nats://127.0.0.1:${port}` });
  const starting = a.transport.start();
  expect((await reported(a, 'unreachable')).reason).toContain('no answer within');
  freezeTimers();
  // The next attempt can no longer time out, so only stop can end it.
  await once(stalling, 'connection');
  await a.transport.stop();
  vi.useRealTimers();
  await starting;
  await expect.poll(() => new Promise((done) => stalling.getConnections((_, count) => done(count)))).toBe(0);
});

test('a second node with the id of a running node fails with DUPLICATE_NODE, and the first keeps working', async () => {
  const server = await runningNatsServer();
  const a = await started('a', { servers: server.url });
  const b = await started('b', { servers: server.url });
  const second = probe('a', { servers: server.url });
  const error = await second.transport.start().catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(SynodError);
  expect(error).toMatchObject({
    code: 'DUPLICATE_NODE',
    message: expect.stringMatching(/^a node "a" is already connected.*Stop it first/),
  });
  expect(second.transport.send('b', bytes('x'))).toBe(false);
  a.transport.send('b', bytes('the first'));
  await received(b, 'the first');
  b.transport.send('a', bytes('and back'));
  await received(a, 'and back');
});

test('exactly one of several nodes that start concurrently with the same id succeeds', async () => {
  const server = await runningNatsServer();
  for (let round = 0; round < 5; round++) {
    const all = Array.from({ length: 4 }, () => probe('a', { servers: server.url }));
    const outcomes = await Promise.allSettled(all.map(({ transport }) => transport.start()));
    const up = outcomes.filter(({ status }) => status === 'fulfilled');
    expect(up).toHaveLength(1);
    for (const { transport } of all) await transport.stop();
  }
});

test('a starting node yields its id to a lower incarnation that starts later and never answers', async () => {
  const server = await runningNatsServer();
  const rival = await connect({ servers: server.url, noEcho: true });
  onTestFinished(() => rival.close());
  // The rival subscribed too late to answer the node's request. It sends its own while the node is waiting for an answer.
  const incarnation = '0'.repeat(32);
  const sendRequest = (): void => rival.publish('synod.test.a.here', bytes(incarnation), { reply: `synod.test.a.here.${incarnation}` });
  rival.subscribe('synod.test.a.here', { callback: sendRequest });
  await rival.flush();
  await expect(probe('a', { servers: server.url }).transport.start()).rejects.toMatchObject({ code: 'DUPLICATE_NODE' });
});

const nodeProgram = (url: string, text: string) => `
  import { colocated } from '@synod/core';
  import { NatsTransport } from '@synod/transport-nats';
  const a = new NatsTransport({ self: 'a', cluster: 'test', topology: colocated(['a', 'b', 'c']) }, { servers: '${url}' });
  a.inbound$.subscribe((frame) => console.log(Buffer.from(frame).toString()));
  await a.start();
  a.send('b', Buffer.from('${text}'));
`;

test('a killed process leaves its id free', async () => {
  const server = await runningNatsServer();
  const b = await started('b', { servers: server.url });
  const first = run(nodeProgram(server.url, 'one'));
  await received(b, 'one');
  first.process.kill('SIGKILL');
  await first.exited;
  const second = run(nodeProgram(server.url, 'two'));
  await received(b, 'two');
  b.transport.send('a', bytes('you are back'));
  await second.printed('you are back');
});

test('a suspended process does not keep its id forever', async () => {
  const server = await runningNatsServer();
  const b = await started('b', { servers: server.url });
  const first = run(nodeProgram(server.url, 'one'));
  await received(b, 'one');
  first.process.kill('SIGSTOP');
  const a = await started('a', { servers: server.url });
  b.transport.send('a', bytes('hello'));
  await received(a, 'hello');
});

test('frames sent just before stop arrive', async () => {
  const server = await runningNatsServer();
  const a = await started('a', { servers: server.url });
  const b = await started('b', { servers: server.url });
  for (let i = 0; i < 100; i++) a.transport.send('b', Buffer.alloc(50_000));
  a.transport.send('b', bytes('the last'));
  await a.transport.stop();
  await received(b, 'the last');
});

test('a node starts on a server whose max_payload is below maxFrameBytes, and splits frames without a warning', async () => {
  const options = { servers: (await runningNatsServer('max_payload: 4096')).url, maxFrameBytes: 8192 };
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void (message.includes('max_payload') && warnings.push(message)) };
  const [a, b] = [await started('a', options, { logger }), await started('b', options)];
  for (const text of ['x'.repeat(8192), 'y'.repeat(5000)]) {
    a.transport.send('b', bytes(text));
    await received(b, text);
  }
  expect(warnings).toEqual([]);
});

test('unwrap returns the NATS connection only while the transport runs', async () => {
  const server = await runningNatsServer();
  const a = probe('a', { servers: server.url });
  expect(() => a.transport.unwrap()).toThrow(StoppedError);
  await a.transport.start();
  expect(`nats://${a.transport.unwrap().getServer()}`).toBe(server.url);
  await a.transport.stop();
  expect(() => a.transport.unwrap()).toThrow(StoppedError);
});

test('the server lists the connection under the names of the cluster and the node', async () => {
  const [monitor] = (await freePorts(1)) as [number];
  const server = await runningNatsServer(`http: "127.0.0.1:${monitor}"`);
  await started('a', { servers: server.url }, { cluster: 'shop' });
  const names = async (): Promise<string[]> => {
    const { connections } = (await (await fetch(`http://127.0.0.1:${monitor}/connz`)).json()) as { connections: { name: string }[] };
    return connections.map(({ name }) => name);
  };
  // The server lists the transport's unnamed probe connection until it notices that it is closed.
  await expect.poll(names).toEqual(['synod shop a']);
});

test('a node reports a duplicate of its id after an outage', async () => {
  const server = await runningNatsServer();
  const a = await started('a', { servers: server.url });
  const nats = await connect({ servers: server.url });
  onTestFinished(() => nats.close());
  // A plain client plays the duplicate, because a second transport with this id would not start.
  nats.subscribe('synod.test.a.here', { callback: (_, message) => void (message.reply && message.respond()) });
  await nats.flush();
  await a.transport.unwrap().close();
  expect((await reported(a, 'refused')).reason).toBe('another node a: both use the same id');
});

const why = (error: { code: string; message: string }): string => `${error.code}: ${error.message}`;

test('a new node needs a user of its own, and no other node’s permissions change', async () => {
  const user = (node: string): string =>
    `{ user: ${node}, password: x, permissions: { publish: "synod.test.>", subscribe: ["synod.test.${node}", "synod.test.${node}.>"] } }`;
  const { url: servers } = await runningNatsServer(`authorization { users: [ ${['a', 'd'].map(user).join(', ')} ] }`);
  const [a, d] = await Promise.all([started('a', { servers, user: 'a', pass: 'x' }), started('d', { servers, user: 'd', pass: 'x' })]);
  expect(await d.transport.identify('a')).toBe('a');
  await resendUntil(() => d.transport.send('a', bytes('from d')), received(a, 'from d'));
  await resendUntil(() => a.transport.send('d', bytes('to d')), received(d, 'to d'));
});

test('identify reports why a node does not answer', async () => {
  const server = await runningNatsServer();
  const d = await started('d', { servers: server.url });
  const stranger = await connect({ servers: server.url });
  onTestFinished(() => stranger.close());
  stranger.subscribe('synod.test.old.here');
  await stranger.flush();
  const [absent, silent, address] = await Promise.all(['a', 'old', server.url].map((at) => d.transport.identify(at).catch(why)));
  expect(absent).toMatch(/^NOBODY_ANSWERS: cannot identify the node at a: no node a of this cluster is connected to the NATS servers: /);
  expect(silent).toMatch(/^NOBODY_ANSWERS: .*the node is connected to NATS but does not answer/);
  expect(address).toMatch(/^BAD_ADDRESS: "nats:.*expected the name of a node; NATS servers belong in the option servers/);
  expect(() => d.transport.reach('a', 'b')).toThrow(/"b" is not a node address; expected "a": over NATS a node is reached by its name/);
  const asked = d.transport.identify('old').catch(why);
  await d.transport.stop();
  expect(await asked).toMatch(/^NOBODY_ANSWERS: /);
  expect(await d.transport.identify('a').catch(why)).toMatch(/^NOT_RUNNING/);
});

test('a node answers identity probes only on the reply subjects of its cluster', async () => {
  const { url: servers } = await runningNatsServer();
  await started('a', { servers });
  const stranger = await connect({ servers });
  onTestFinished(() => stranger.close());
  const question = '0'.repeat(32);
  const answered: string[] = [];
  for (const place of ['other', 'synod.other.d.here', 'synod.test.d.x.here', 'synod.test.d.here']) {
    const reply = `${place}.${question}`;
    stranger.subscribe(reply, { callback: () => void answered.push(place) });
    stranger.publish('synod.test.a.here', bytes(question), { reply });
  }
  // A request id must be 32 hexadecimal digits.
  stranger.subscribe('synod.test.d.here.other.subject', { callback: () => void answered.push('invalid request id') });
  stranger.publish('synod.test.a.here', bytes('other.subject'), { reply: 'synod.test.d.here.other.subject' });
  await stranger.flush();
  const d = await started('d', { servers });
  expect(await d.transport.identify('a')).toBe('a');
  await stranger.flush();
  expect(answered).toEqual(['synod.test.d.here']);
});

const start = async (self: string, servers: string | readonly string[]): Promise<RunningNode> => {
  const storage = cluster.nodes.includes(self) ? [memoryStorage()] : [];
  const node = await startNode({ self, cluster }, natsTransport({ servers, heartbeat: 200 }), ...storage, counters);
  onTestFinished(() => node.stop());
  return node;
};

test('three nodes and a client replicate commands through a NATS server', async () => {
  const { url } = await runningNatsServer();
  await expectReplication(() => natsTransport({ servers: url }), natsTransport({ servers: url }));
});

test('a node fails once the connection that the application supplied is closed', async () => {
  const server = await runningNatsServer();
  const connection = await connect({ servers: server.url, maxReconnectAttempts: 1, reconnectTimeWait: 10 });
  const node = await startNode({ self: 'web', cluster }, natsTransport({ connection }), counters);
  onTestFinished(() => node.stop());
  await server.kill();
  expect(await firstValueFrom(node.failure$)).toMatchObject({
    code: 'CONNECT_FAILED',
    message: expect.stringContaining('maxReconnectAttempts: -1'),
  });
});

/** Submits increments on every node in a loop, and ignores failures. */
const load = (nodes: readonly RunningNode[]) => {
  const acknowledged$ = new Subject<void>();
  let running = true;
  let acknowledged = 0;
  const add = async (node: RunningNode): Promise<void> => {
    while (running) {
      try {
        await node.of(counters).submit({ add: 1 }, { deadline: 1_000 });
        acknowledged++;
        acknowledged$.next();
      } catch {}
    }
  };
  const done = Promise.all(nodes.map(add));
  return {
    acknowledged: () => acknowledged,
    /** Completes when `count` more commands are acknowledged. */
    further: (count: number) => firstValueFrom(acknowledged$.pipe(skip(count - 1), timeout(WAIT_TIMEOUT_MS))),
    stop: async () => {
      running = false;
      await done;
    },
  };
};

test('a deployment commits again when one of its three NATS servers is killed under load, and then another', async () => {
  const servers = (await runningNatsCluster(3)) as [NatsServer, NatsServer, NatsServer];
  const urls = servers.map(({ url }) => url);
  const nodes = await Promise.all(['a', 'b', 'c'].map((self) => start(self, urls)));
  const running = load(nodes);
  await running.further(100);
  for (const server of servers.slice(0, 2)) {
    await server.kill();
    await running.further(100);
  }
  await running.stop();
  // Every acknowledged command was applied, and commands with an unknown outcome may have been.
  expect(await nodes[0]!.of(counters).query('total', LONG_DEADLINE)).toBeGreaterThanOrEqual(running.acknowledged());
});

test('a deployment commits again when its only NATS server was restarted under load', async () => {
  const server = await runningNatsServer();
  const nodes = await Promise.all(['a', 'b', 'c'].map((self) => start(self, server.url)));
  const running = load(nodes);
  for (let restart = 0; restart < 2; restart++) {
    await running.further(100);
    await server.kill();
    await server.start();
  }
  await running.further(100);
  await running.stop();
  expect(await nodes[1]!.of(counters).query('total', LONG_DEADLINE)).toBeGreaterThanOrEqual(running.acknowledged());
});
