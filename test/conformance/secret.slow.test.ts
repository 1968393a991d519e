import { colocated, type Logger, silentLogger } from '@synod/core';
import { OPEN_ACCESS, SECRETS } from '@synod/core/internal';
import { ClusterSecret } from '@synod/core/internal/text';
import type { AccessOptions } from '@synod/core/text';
import type { Transport } from '@synod/core/transport';
import { ZmqTransport } from '@synod/transport-zmq';
import { filter, firstValueFrom } from 'rxjs';
import { describe, expect, test, vi } from 'vitest';
import { TcpTransport } from '../../packages/transport-tcp/src/tcp-transport.js';
import { freePorts } from '../support/machine.js';
import { bytes, type Probe, probing, received, resendUntil, WAIT_TIMEOUT_MS } from '../support/probe.js';

const [OLD, NEW] = ['0123456789abcdef'.repeat(2), 'fedcba9876543210'.repeat(2)];

interface Party extends Probe<TcpTransport | ZmqTransport> {
  readonly log: string[];
}

describe.each(['TCP', 'ZeroMQ'] as const)('%s', (kind) => {
  /** Returns a function that starts node a or b, or a client of a. */
  const network = async () => {
    const [a = '', b = '', forClients = ''] = (await freePorts(3)).map((port) => `tcp://127.0.0.1:${port}`);
    const peers = { a, b };
    const start = async (self: 'a' | 'b' | 'web', access: AccessOptions): Promise<Party> => {
      const log: string[] = [];
      const warn: Logger['warn'] = (message, details) => log.push(`${message} ${JSON.stringify(details)}`);
      const logger = { ...silentLogger, warn, error: warn };
      const identity = { self, cluster: 'test', topology: colocated(['a', 'b']) };
      const zmq =
        self === 'web' ? { servers: { a: forClients } } : { bind: peers[self], peers, ...(self === 'a' && { clientBind: forClients }) };
      const transport =
        kind === 'TCP'
          ? new TcpTransport(identity, { ...access, ...(self === 'web' ? { peers: { a } } : { listen: peers[self], peers }) }, logger, {})
          : new ZmqTransport(identity, { ...access, ...zmq }, logger, {});
      const party = { ...probing(transport), log };
      await transport.start();
      return party;
    };
    return { start, clientAddress: kind === 'TCP' ? a : forClients };
  };

  let exchanges = 0;
  const exchange = async (one: Party, other: Party): Promise<void> => {
    const text = `frame ${++exchanges}`;
    for (const [from, to] of [
      [one, other],
      [other, one],
    ] as const)
      await resendUntil(() => from.transport.send(to.transport.self, bytes(text)), received(to, text));
  };
  const logs = ({ log }: Party, pattern: RegExp) => vi.waitFor(() => expect(log.join('\n')).toMatch(pattern), WAIT_TIMEOUT_MS);
  const openAccessOf = ({ transport }: { readonly transport: Transport }) => transport[OPEN_ACCESS]?.();

  test.each<[string, AccessOptions, AccessOptions]>([
    ['the same secret', { secret: OLD }, { secret: OLD }],
    ['a secret, which the node has as its alternate', { secret: NEW, alternateSecret: OLD }, { secret: OLD }],
    ["the node's secret as their alternate", { secret: OLD }, { secret: NEW, alternateSecret: OLD }],
    ['the same two secrets in the other order', { secret: OLD, alternateSecret: NEW }, { secret: NEW, alternateSecret: OLD }],
    ['no secret, while the node adopts one', { secret: OLD, insecure: true }, {}],
    ['a secret, while the node adopts it', { secret: OLD, insecure: true }, { secret: OLD }],
    ['a secret that they adopt, while the node has none', {}, { secret: OLD, insecure: true }],
    ['two secrets that they adopt, while the node has none', {}, { secret: OLD, alternateSecret: NEW, insecure: true }],
  ])('a node serves a member and a client with %s', async (_, ofNode, ofPeers) => {
    const { start, clientAddress } = await network();
    const [a, b, web] = [await start('a', ofNode), await start('b', ofPeers), await start('web', ofPeers)];
    await exchange(a, b);
    await exchange(web, a);
    expect(await web.transport.identify(clientAddress)).toBe('a');
  });

  test('a rotation in three steps logs nothing', async () => {
    const { start } = await network();
    const steps = [{ secret: OLD }, { secret: OLD, alternateSecret: NEW }, { secret: NEW, alternateSecret: OLD }, { secret: NEW }];
    let [a, b] = [await start('a', steps[0]!), await start('b', steps[0]!)];
    const all = [a, b];
    await exchange(a, b);
    for (const step of steps.slice(1)) {
      await a.transport.stop();
      await exchange((a = await start('a', step)), b);
      await b.transport.stop();
      await exchange(a, (b = await start('b', step)));
      all.push(a, b);
    }
    expect(all.flatMap(({ log }) => log)).toEqual([]);
  });

  test.each<[string, AccessOptions, AccessOptions]>([
    ['no secret', { secret: OLD }, {}],
    ['no secret during a rotation', { secret: OLD, alternateSecret: NEW }, {}],
    ['another secret', { secret: OLD }, { secret: NEW }],
    ['another secret during a rotation', { secret: OLD, alternateSecret: `${OLD}!` }, { secret: NEW }],
    ['another secret and the opt-out', { secret: OLD }, { secret: NEW, insecure: true }],
    ['a secret that it lacks', {}, { secret: NEW }],
  ])('a node refuses a member and a client with %s, and both sides log it without the value', async (_, ofNode, ofPeers) => {
    for (const name of ['b', 'web'] as const) {
      const { start, clientAddress } = await network();
      const [a, peer] = [await start('a', ofNode), await start(name, ofPeers)];
      const frames: Uint8Array[] = [];
      for (const { frames$ } of [a, peer]) frames$.subscribe((frame) => frames.push(frame));
      const send = (): void => {
        peer.transport.send('a', bytes('in'));
        a.transport.send(name, bytes('out'));
      };
      await resendUntil(send, Promise.all([logs(a, /refused.*SYNOD_SECRET/), logs(peer, /SYNOD_SECRET/)]));
      if (name === 'web') await expect(peer.transport.identify(clientAddress)).rejects.toThrow(/SYNOD_SECRET/);
      // With the opt-out, the peer admits anyone, but this node does not talk to it in plain text.
      expect(frames).toEqual([]);
      expect([...a.log, ...peer.log].join()).not.toMatch(new RegExp(`${OLD}|${NEW}`));
    }
  });

  test('a node that adopts a secret reports the peers without it, until they have restarted with it', async () => {
    const { start } = await network();
    const [a, open] = [await start('a', { secret: OLD, insecure: true }), await start('b', { insecure: true })];
    await exchange(open, a);
    await vi.waitFor(() => expect(openAccessOf(a)).toEqual({ peers: [kind === 'TCP' ? 'b' : '127.0.0.1'] }), WAIT_TIMEOUT_MS);
    expect(openAccessOf(open)).toBeUndefined();

    await open.transport.stop();
    const closed = await start('b', { secret: OLD });
    await exchange(a, closed);
    expect(openAccessOf(a)).toEqual({ peers: [] });
    expect(openAccessOf(closed)).toBeUndefined();
    expect(closed.log).toEqual([]);
  });

  test.each<AccessOptions>([
    { secret: NEW, alternateSecret: OLD },
    { secret: OLD, alternateSecret: NEW },
  ])('a node disconnects and refuses a client with a revoked secret, and serves the others (%#)', async (access) => {
    const { start, clientAddress } = await network();
    const [a, b, web] = [await start('a', access), await start('b', { secret: NEW }), await start('web', { secret: OLD })];
    await exchange(web, a);
    const disconnected = firstValueFrom(web.transport.status$.pipe(filter(({ status }) => status === 'disconnected')));
    for (const secret of a.transport[SECRETS]) secret.setRevoked(new ClusterSecret(OLD).fingerprints);
    await disconnected;
    await expect(web.transport.identify(clientAddress)).rejects.toThrow(/SYNOD_SECRET/);
    await exchange(a, b);
  });

  test('a short secret is refused', async () => {
    const { start } = await network();
    await expect(start('a', { secret: OLD.slice(1) })).rejects.toMatchObject({ code: 'BAD_CREDENTIALS' });
  });
});
