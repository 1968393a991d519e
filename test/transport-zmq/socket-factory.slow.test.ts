import { StoppedError, SynodError } from '@synod/core';
import { expect, test } from 'vitest';
import { bytes, freeEndpoints, freePeers, probe, started } from './support.js';

test('a port in use is an error that includes the endpoint and the remedy', async () => {
  const peers = await freePeers();
  await started('a', { bind: peers.a, peers });
  const second = probe('a', { bind: peers.a, peers });
  const error = await second.transport.start().catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(SynodError);
  expect(error).toMatchObject({ code: 'BIND_FAILED', message: expect.stringMatching(/^bind: .*in use; stop the other process/) });
  expect((error as Error).message).toContain(peers.a);
  expect(second.transport.send('b', bytes('x'))).toBe(false);
});

test('start fails if the client endpoint is in use, and releases the node endpoint', async () => {
  const peers = await freePeers();
  const [door] = (await freeEndpoints(1)) as [string];
  await started('b', { bind: peers.b, peers, clientBind: door });
  const a = probe('a', { bind: peers.a, peers, clientBind: door });
  await expect(a.transport.start()).rejects.toMatchObject({ code: 'BIND_FAILED', message: expect.stringMatching(/^door: /) });
  await started('a', { bind: peers.a, peers });
});

test('binding to a non-local address fails with the reason', async () => {
  const peers = await freePeers();
  const a = probe('a', { bind: 'tcp://192.0.2.1:7101', peers });
  await expect(a.transport.start()).rejects.toMatchObject({ code: 'BIND_FAILED', message: expect.stringContaining('no such address') });
});

test('unwrap returns the ZeroMQ sockets only while the transport runs', async () => {
  const peers = await freePeers();
  const [door] = (await freeEndpoints(1)) as [string];
  const { transport } = probe('a', { bind: peers.a, peers, clientBind: door });
  expect(() => transport.unwrap()).toThrow(StoppedError);
  await transport.start();
  const { pull, router, connections } = transport.unwrap();
  expect(pull?.lastEndpoint).toBe(peers.a);
  expect(router?.lastEndpoint).toBe(door);
  expect([...connections.keys()]).toEqual(['b', 'c']);
  await transport.stop();
  expect(() => transport.unwrap()).toThrow(StoppedError);
});

test('ZeroMQ’s own heartbeats are off on every socket, and TCP keepalive detects dead peers', async () => {
  const peers = await freePeers();
  const [door] = (await freeEndpoints(1)) as [string];
  const a = await started('a', { bind: peers.a, peers, clientBind: door });
  const shop = await started('shop', { servers: { a: door } });
  const { pull, router, connections } = a.transport.unwrap();
  for (const socket of [pull, router, ...connections.values(), ...shop.transport.unwrap().connections.values()])
    expect(socket).toMatchObject({
      heartbeatInterval: 0,
      heartbeatTimeToLive: 0,
      tcpKeepalive: 1,
      tcpKeepaliveIdle: 1,
      tcpMaxRetransmitTimeout: 5_000,
    });
});
