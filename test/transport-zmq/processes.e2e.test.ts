import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ControlFrames } from '@synod/core/transport';
import { expect, test } from 'vitest';
import { Push } from 'zeromq';
import { bytes, connected, directory, freeEndpoints, freePeers, probe, received, reported, resendUntil, run, started } from './support.js';

/** Returns a program that starts a transport `node` with a short heartbeat interval, and then runs `then`. */
const program = (self: string, options: object, then: string): string => `
  import { colocated } from '@synod/core';
  import { ZmqTransport } from '@synod/transport-zmq';
  const topology = colocated(['a', 'b', 'c']);
  const node = new ZmqTransport({ self: '${self}', cluster: 'test', topology }, { heartbeat: 100, ...${JSON.stringify(options)} });
  await node.start();
  ${then}
`;

/** Returns code that sends fast enough to fill the buffers of a receiver that stops reading. */
const floods = (node: string): string => `
  setInterval(() => { for (let i = 0; i < 100; i++) node.send('${node}', new Uint8Array(1_000)); }, 1);
`;

test('a process survives if a peer is killed while its event loop is blocked', async () => {
  const peers = await freePeers();
  const busy = run(
    program(
      'a',
      { bind: peers.a, peers },
      `let count = 0;
      node.inbound$.subscribe(() => {
        if (++count !== 1_000) return;
        console.log('busy');
        for (const end = performance.now() + 1_500; performance.now() < end; );
        node.status$.subscribe((event) => { if (event.status === 'connected') console.log('reconnected'); });
      });`,
    ),
  );
  const killed = run(program('b', { bind: peers.b, peers }, floods('a')));
  await busy.printed('busy');
  killed.process.kill('SIGKILL');
  await killed.exited;
  await started('b', { bind: peers.b, peers });
  await busy.printed('reconnected');
});

test('a node survives if the older of two clients with the same name is killed', async () => {
  const peers = await freePeers();
  const [door] = (await freeEndpoints(1)) as [string];
  const a = run(program('a', { bind: peers.a, peers, clientBind: door }, `node.inbound$.subscribe((frame) => node.send('shop', frame));`));
  const client = { servers: { a: door } };
  // With a long heartbeat interval, the older client does not notice that it was replaced, and does not reconnect.
  const older = run(
    program('shop', { ...client, heartbeat: 60_000 }, `node.inbound$.subscribe(() => console.log('answered')); ${floods('a')}`),
  );
  await older.printed('answered');
  const newer = await started('shop', client);
  await resendUntil(() => newer.transport.send('a', bytes('hello')), received(newer, 'hello'));
  older.process.kill('SIGKILL');
  await older.exited;
  for (let i = 0; i < 10; i++) await resendUntil(() => newer.transport.send('a', bytes(`${i}`)), received(newer, `${i}`));
  expect(a.process.exitCode).toBeNull();
});

test('a client process that is killed and restarted gets replies again', async () => {
  const [door] = (await freeEndpoints(1)) as [string];
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers, clientBind: door });
  a.transport.inbound$.subscribe((frame) => a.transport.send('shop', bytes(`echo of ${Buffer.from(frame)}`)));
  const clientProgram = (text: string) => `
    import { colocated } from '@synod/core';
    import { ZmqTransport } from '@synod/transport-zmq';
    const shop = new ZmqTransport({ self: 'shop', cluster: 'test', topology: colocated(['a', 'b', 'c']) }, { servers: { a: '${door}' } });
    shop.inbound$.subscribe((frame) => console.log(Buffer.from(frame).toString()));
    await shop.start();
    shop.send('a', Buffer.from('${text}'));
  `;
  const first = run(clientProgram('one'));
  await first.printed('echo of one');
  first.process.kill('SIGKILL');
  await first.exited;
  await run(clientProgram('two')).printed('echo of two');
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
  await program.printed('bound');
  program.process.kill('SIGKILL');
  await program.exited;
  await started('a', { bind, peers: { b: `ipc://${join(at, 'b.sock')}` } }, ['a', 'b']);
});

/** Returns a program that binds a PULL socket and never reads. */
const neverReads = (endpoint: string): string => `
  import { Pull } from 'zeromq';
  const pull = new Pull({ receiveHighWaterMark: 16 });
  await pull.bind('${endpoint}');
  console.log('bound');
  // Keep a reference, or the socket would be garbage-collected.
  setInterval(() => pull.closed, 1000);
`;

test('a suspended peer is disconnected after a few missed heartbeats, and does not block other peers', async () => {
  const peers = await freePeers();
  const program = run(neverReads(peers.b));
  await program.printed('bound');
  const a = await started('a', { bind: peers.a, peers, heartbeat: 100 });
  const c = await started('c', { bind: peers.c, peers });
  await Promise.all([connected(a, 'b'), connected(a, 'c')]);
  program.process.kill('SIGSTOP');
  for (let i = 0; i < 5_000; i++) a.transport.send('b', Buffer.alloc(16 * 1024));
  a.transport.send('c', bytes('past the stopped one'));
  await received(c, 'past the stopped one');
  await reported(a, 'disconnected', ({ node }) => node === 'b');
  program.process.kill('SIGCONT');
});

test('a node at the socket limit keeps its connections, and opens the missing ones once sockets are free', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers, heartbeat: 100 }, ['a', 'b', 'c']);
  const b = await started('b', { bind: peers.b, peers });
  await connected(b, 'a');
  const others: Push[] = [];
  const { context } = a.transport.unwrap();
  expect(() => {
    for (;;) others.push(new Push({ context, linger: 0 }));
  }).toThrow('Too many open');

  const d = await started('d', { bind: 'tcp://127.0.0.1:*' }, ['d']);
  const at = d.transport.reachedAt as string;
  const endpoint = at.replace(' no door', '');
  a.transport.reach('d', at);
  expect(await reported(a, 'disconnected', ({ node }) => node === 'd')).toMatchObject({
    reason: expect.stringMatching(/^no socket is left/),
  });
  await expect(a.transport.identify(at)).rejects.toMatchObject({ code: 'NOBODY_ANSWERS' });
  // An unknown node sends an identity probe, whose reply would need a new socket.
  b.transport.send('a', new ControlFrames('e', 'test').write('*', '', `1 ${endpoint}`));
  await resendUntil(() => b.transport.send('a', bytes('still there')), received(a, 'still there'));
  expect(a.transport.send('e', bytes('hello'))).toBe(false);

  for (const socket of others) socket.close();
  await resendUntil(() => a.transport.send('d', bytes('at last')), received(d, 'at last'));
});

// Tests with UNIX domain sockets need their own process: after `lstat` of a socket, Node's next import does not resolve symbolic links.

test('nodes connect over UNIX domain sockets', async () => {
  const at = await directory();
  const peers = { a: `ipc://${join(at, 'a.sock')}`, b: `ipc://${join(at, 'b.sock')}` };
  const a = await started('a', { bind: peers.a, peers }, ['a', 'b']);
  const b = await started('b', { bind: peers.b, peers }, ['a', 'b']);
  await resendUntil(() => a.transport.send('b', bytes('over ipc')), received(b, 'over ipc'));
  await resendUntil(() => b.transport.send('a', bytes('and back')), received(a, 'and back'));
});

test('an ipc path is not replaced if a node listens there or it is a regular file', async () => {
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
