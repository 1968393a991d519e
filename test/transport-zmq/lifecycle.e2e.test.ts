import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { StoppedError, SynodError } from '@synod/core';
import { expect, test } from 'vitest';
import { bytes, directory, freeEndpoints, freePeers, probe, run, started } from './support.js';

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

test('a door in use is an error, and frees what was bound before it', async () => {
  const peers = await freePeers();
  const [door] = (await freeEndpoints(1)) as [string];
  await started('b', { bind: peers.b, peers, door });
  const a = probe('a', { bind: peers.a, peers, door });
  await expect(a.transport.start()).rejects.toMatchObject({ code: 'BIND_FAILED', message: expect.stringMatching(/^door: /) });
  await started('a', { bind: peers.a, peers });
});

test('binding to a non-local address fails with the reason', async () => {
  const peers = await freePeers();
  const a = probe('a', { bind: 'tcp://192.0.2.1:7101', peers });
  await expect(a.transport.start()).rejects.toMatchObject({ code: 'BIND_FAILED', message: expect.stringContaining('no such address') });
});

test('a path where a node listens, or where a file is, is not taken over', async () => {
  const at = await directory();
  const bind = `ipc://${join(at, 'a.sock')}`;
  const peers = { b: `ipc://${join(at, 'b.sock')}` };
  await started('a', { bind, peers }, ['a', 'b']);
  await expect(probe('a', { bind, peers }, ['a', 'b']).transport.start()).rejects.toMatchObject({ code: 'BIND_FAILED' });
  const file = join(at, 'precious');
  await writeFile(file, 'data');
  const over = probe('a', { bind: `ipc://${file}`, peers }, ['a', 'b']);
  await expect(over.transport.start()).rejects.toMatchObject({ message: expect.stringContaining('not a socket') });
});

test('a stale socket file of a process that was killed does not keep a node from starting', async () => {
  const at = await directory();
  const bind = `ipc://${join(at, 'a.sock')}`;
  const program = run(`
    import { Pull } from 'zeromq';
    const pull = new Pull();
    await pull.bind('${bind}');
    console.log('bound');
    setInterval(() => {}, 1000);
  `);
  await program.said('bound');
  program.process.kill('SIGKILL');
  await program.exited;
  await started('a', { bind, peers: { b: `ipc://${join(at, 'b.sock')}` } }, ['a', 'b']);
});

test('unwrap returns the ZeroMQ sockets only while the transport runs', async () => {
  const peers = await freePeers();
  const [door] = (await freeEndpoints(1)) as [string];
  const { transport } = probe('a', { bind: peers.a, peers, door });
  expect(() => transport.unwrap()).toThrow(StoppedError);
  await transport.start();
  const { pull, router, connections } = transport.unwrap();
  expect(pull?.lastEndpoint).toBe(peers.a);
  expect(router?.lastEndpoint).toBe(door);
  expect([...connections.keys()]).toEqual(['b', 'c']);
  await transport.stop();
  expect(() => transport.unwrap()).toThrow(StoppedError);
});
