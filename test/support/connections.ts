import type { Socket } from 'node:net';
import type { Transport } from '@synod/core/transport';
import { filter, firstValueFrom, lastValueFrom, take, toArray } from 'rxjs';
import { expect, test } from 'vitest';
import { bytes, connected, heard, insist, type Probe, told, within } from './probe.js';
import { closed, dial, dropped, freePeers, HEARTBEAT, listen, refused, textOf, turn } from './sockets.js';

/** A transport over TCP whose frames have their length in front. */
export interface Wire {
  started(self: string, options: WireOptions): Promise<SocketProbe>;
  probe(self: string, options: WireOptions): SocketProbe;
  /** What node b writes first. */
  readonly helloOfB: Buffer;
}

interface WireOptions {
  readonly listen?: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly heartbeat?: number;
  readonly maxFrameBytes?: number;
  readonly maxConnections?: number;
  readonly queueFrames?: number;
  readonly queueBytes?: number;
}

interface SocketTransport extends Transport {
  stop(): Promise<void>;
  unwrap(): { readonly connections: readonly Socket[] };
}

type SocketProbe = Probe<SocketTransport>;

/** What holds of every such transport. */
export const testConnections = ({ started, probe, helloOfB }: Wire): void => {
  test('frames go both ways, and none to oneself', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers });
    const b = await started('b', { listen: peers.b, peers });
    expect(a.transport.send('a', bytes('to myself'))).toBe(false);
    a.transport.send('b', bytes('from a'));
    b.transport.send('a', bytes('from b'));
    await Promise.all([heard(b, 'from a'), heard(a, 'from b')]);
  });

  test('a client that is gone is forgotten', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers });
    const shop = await started('shop', { peers });
    await insist(() => shop.transport.send('a', bytes('hello')), heard(a, 'hello'));
    await shop.transport.stop();
    while (a.transport.send('shop', bytes('anybody there?'))) await turn();
    await dropped(a, 'shop', 'unknown node');
  });

  test('a node that is away gets the newest frames when it comes, and when it comes again', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers });
    for (const life of ['first', 'second']) {
      for (let i = 0; i < 100; i++) expect(a.transport.send('b', bytes(`${life} ${i}`))).toBe(true);
      const b = await started('b', { listen: peers.b, peers });
      await heard(b, `${life} 99`);
      const disconnected = firstValueFrom(
        a.transport.status$.pipe(filter((event) => event.status === 'disconnected' && event.node === 'b')),
      );
      await b.transport.stop();
      await disconnected;
      const frames = await lastValueFrom(b.frames$.pipe(toArray()));
      expect(frames.map(textOf)).toEqual(Array.from({ length: 64 }, (_, i) => `${life} ${i + 36}`));
    }
    await dropped(a, 'b', 'not connected');
  });

  test('a burst fills the socket and then the queue, and all accepted frames arrive', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers, queueFrames: 100 });
    const b = await started('b', { listen: peers.b, peers });
    await connected(a, 'b');
    const accepted: Buffer[] = [];
    for (let frame = Buffer.alloc(10_000); a.transport.send('b', frame); frame = Buffer.alloc(10_000, accepted.length))
      accepted.push(frame);
    expect(accepted.length).toBeGreaterThan(100);
    // Far below `queueBytes`, so the number of frames was the limit.
    expect(accepted.length).toBeLessThan(5_000);
    const arrived = await firstValueFrom(b.frames$.pipe(take(accepted.length), toArray()));
    expect(Buffer.concat(arrived).equals(Buffer.concat(accepted))).toBe(true);
  });

  test('a node that takes nothing holds a bounded queue, is given up, and holds up no other', async () => {
    const peers = await freePeers();
    await listen(peers.b, (socket) => socket.pause().write(helloOfB));
    const a = await started('a', { listen: peers.a, peers, maxFrameBytes: 100_000, queueBytes: 2_000_000, heartbeat: 100 });
    const c = await started('c', { listen: peers.c, peers, heartbeat: 100 });
    await connected(a, 'b');
    const frame = new Uint8Array(100_000);
    let most = 0;
    while (a.transport.send('b', frame)) {
      await turn();
      most = Math.max(most, ...a.transport.unwrap().connections.map(({ writableLength }) => writableLength));
    }
    expect(most).toBeLessThan(2_000_000);
    a.transport.send('c', bytes('you too?'));
    await heard(c, 'you too?');
    await dropped(a, 'b', 'queue full');
    await told(a, 'disconnected', ({ node }) => node === 'b');
    await dropped(a, 'b', 'connection lost');
  });

  test('a connection that says nothing, or no hello, is closed after five heartbeats, and one that is idle is not', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers, heartbeat: 20 });
    const b = await started('b', { listen: peers.b, peers, heartbeat: 20 });
    await connected(a, 'b');
    const silent = await dial(peers.a);
    silent.write(helloOfB);
    const mute = await dial(peers.a);
    const heartbeats = setInterval(() => mute.write(HEARTBEAT), 5);
    await Promise.all([closed(silent), closed(mute)]);
    clearInterval(heartbeats);
    a.transport.send('b', bytes('still here'));
    await heard(b, 'still here');
    await a.transport.stop();
    const statuses = await lastValueFrom(a.status$.pipe(toArray()));
    expect(statuses.filter(({ status }) => status === 'connected')).toHaveLength(1);
  });

  test('a node that accepts and never says hello is dialled again, as one that is not there', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers, heartbeat: 20 });
    let attempts = 0;
    await new Promise<void>((again) => {
      void listen(peers.b, (socket) => {
        socket.resume();
        attempts++;
        if (attempts === 2) again();
      });
    });
    expect(a.transport.send('b', bytes('for later'))).toBe(true);
    await a.transport.stop();
    const statuses = await lastValueFrom(a.status$.pipe(toArray()));
    // Like any absent peer, b is reported as disconnected after a while.
    expect(statuses.filter(({ status }) => status !== 'listening' && status !== 'disconnected')).toEqual([]);
  });

  test('it says where it listens, also where any free port was asked for', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: '127.0.0.1:0', peers });
    const { at } = await told(a, 'listening');
    expect(at).toMatch(/^127\.0\.0\.1:[1-9]\d*$/);
    await dial(at);
  });

  test('connections beyond the bound are refused', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers, maxConnections: 1 });
    await dial(peers.a);
    await closed(await dial(peers.a));
    await refused(a, /above the limit of 1 \(maxConnections\)/);
  });

  test('a port in use is an error that says so, and whoever has it goes on', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers });
    const b = await started('b', { listen: peers.b, peers });
    const second = probe('a', { listen: peers.a, peers });
    await expect(second.transport.start()).rejects.toMatchObject({
      name: 'SynodError',
      code: 'BIND_FAILED',
      message: expect.stringMatching(/^listen: cannot listen at 127\.0\.0\.1:\d+: the port is in use; stop the other process/),
    });
    expect(second.transport.send('b', bytes('x'))).toBe(false);
    b.transport.send('a', bytes('to the first'));
    await heard(a, 'to the first');
  });

  test('stop, called on hearing a frame, lets no other of the same chunk through', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers });
    const b = await started('b', { listen: peers.b, peers });
    await connected(a, 'b');
    b.transport.inbound$.subscribe(() => void b.transport.stop());
    for (let i = 0; i < 10; i++) a.transport.send('b', bytes(`frame ${i}`));
    expect((await lastValueFrom(b.frames$.pipe(toArray()))).map(textOf)).toEqual(['frame 0']);
  });

  test('stop is quick under load, leaves nothing open and frees the port', async () => {
    const peers = await freePeers();
    const a = await started('a', { listen: peers.a, peers });
    await started('b', { listen: peers.b, peers });
    await connected(a, 'b');
    for (let i = 0; i < 1_000; i++) for (const node of ['b', 'c']) a.transport.send(node, new Uint8Array(10_000));
    await within(1_500, a.transport.stop());
    expect(a.transport.unwrap().connections).toEqual([]);
    await started('a', { listen: peers.a, peers });
  });
};
