import { type AddressInfo, createServer } from 'node:net';
import { StoppedError, SynodError } from '@synod/core';
import { connect } from 'nats';
import { expect, onTestFinished, test } from 'vitest';
import { bytes, freePorts, heard, probe, run, runningNatsServer, started, told, within } from './support.js';

test('a transport that waits for its server stops at once', async () => {
  const [port] = (await freePorts(1)) as [number];
  const a = probe('a', { servers: `nats://127.0.0.1:${port}` });
  const starting = a.transport.start();
  await told(a, 'unreachable');
  await within(1_000, a.transport.stop());
  await starting;
});

test('a server that stalls within its first line is given up, and no connection to it stays open', async () => {
  const stalling = createServer((socket) => void socket.on('error', () => {}).write('INFO {"server_id"'));
  await new Promise<void>((done) => stalling.listen(0, '127.0.0.1', done));
  onTestFinished(() => void stalling.close());
  const { port } = stalling.address() as AddressInfo;
  const a = probe('a', { servers: `nats://127.0.0.1:${port}` });
  const starting = a.transport.start();
  expect((await told(a, 'unreachable')).reason).toContain('no answer within');
  await within(1_000, a.transport.stop());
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
  await heard(b, 'the first');
  b.transport.send('a', bytes('and back'));
  await heard(a, 'and back');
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

const life = (url: string, text: string) => `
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
  const first = run(life(server.url, 'one'));
  await heard(b, 'one');
  first.process.kill('SIGKILL');
  await first.exited;
  const second = run(life(server.url, 'two'));
  await heard(b, 'two');
  b.transport.send('a', bytes('you are back'));
  await second.said('you are back');
});

test('a suspended process does not keep its id forever', async () => {
  const server = await runningNatsServer();
  const b = await started('b', { servers: server.url });
  const first = run(life(server.url, 'one'));
  await heard(b, 'one');
  first.process.kill('SIGSTOP');
  const a = await started('a', { servers: server.url });
  b.transport.send('a', bytes('hello'));
  await heard(a, 'hello');
});

test('frames sent just before stop arrive', async () => {
  const server = await runningNatsServer();
  const a = await started('a', { servers: server.url });
  const b = await started('b', { servers: server.url });
  for (let i = 0; i < 100; i++) a.transport.send('b', Buffer.alloc(50_000));
  a.transport.send('b', bytes('the last'));
  await a.transport.stop();
  await heard(b, 'the last');
});

test('a max_payload below maxFrameBytes is an error that includes the remedy', async () => {
  const server = await runningNatsServer('max_payload: 4096');
  const a = probe('a', { servers: server.url, maxFrameBytes: 8192 });
  await expect(a.transport.start()).rejects.toMatchObject({
    code: 'MAX_PAYLOAD',
    message: expect.stringMatching(/up to 4096 bytes, but maxFrameBytes is 8192\. Raise max_payload/),
  });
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

test('the server shows whose connection it is', async () => {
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
  // Another that answers to the id, whatever it is: two that start are kept from it.
  nats.subscribe('synod.test.a.here', { callback: (_, message) => void (message.reply && message.respond()) });
  await nats.flush();
  await a.transport.unwrap().close();
  expect((await told(a, 'refused')).reason).toBe('another node a: both use the same id');
});
