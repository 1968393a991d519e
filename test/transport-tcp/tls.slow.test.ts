import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectSecurely, createServer, TLSSocket, type TlsOptions } from 'node:tls';
import { ControlFrames, type TransportStatus } from '@synod/core/transport';
import type { TcpTls } from '@synod/transport-tcp';
import { filter, firstValueFrom, from, lastValueFrom, merge, toArray } from 'rxjs';
import { generate } from 'selfsigned';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type Authority, authority, EXPIRED, NOT_YET_VALID } from '../support/certificates.js';
import {
  ANY_PORT,
  addressOf,
  bytes,
  closed,
  connected,
  dial,
  framed,
  freePeers,
  type Probe,
  probe,
  received,
  refused,
  reported,
  resendUntil,
  standalone,
  started,
  textOf,
  texts,
} from './support.js';

let ours: Authority;
let theirs: Authority;

const issued = async (by: Authority, name: string, ca = by): Promise<TcpTls> => {
  const { certificate: cert, key } = await by.issue(name, 'both');
  return { key, cert, ca: ca.certificate };
};

const cache = new Map<string, Promise<TcpTls>>();

/** Like `issued`, but returns the same certificate for the same arguments, because issuing takes longer than most tests. */
const signed = (by: Authority, name: string, ca = by): Promise<TcpTls> => {
  const key = by.certificate + name + ca.certificate;
  if (!cache.has(key)) cache.set(key, issued(by, name, ca));
  return cache.get(key) as Promise<TcpTls>;
};

beforeAll(async () => {
  [ours, theirs] = await Promise.all([authority(), authority('another')]);
});

test('nodes and clients with certificates of the same authority connect over TLS 1.3', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers, tls: await signed(ours, 'a') });
  const b = await started('b', { listen: peers.b, peers, tls: await signed(ours, 'b') });
  const shop = await started('shop', { peers, tls: await signed(ours, 'shop') });
  await Promise.all([connected(a, 'b'), connected(b, 'a'), connected(shop, 'a')]);
  await resendUntil(() => shop.transport.send('a', bytes('hello')), received(a, 'hello'));
  a.transport.send('shop', bytes('welcome'));
  await received(shop, 'welcome');
  expect(await shop.transport.identify(peers.b)).toBe('b');
  const protocols = a.transport.unwrap().connections.map((socket) => socket instanceof TLSSocket && socket.getProtocol());
  expect(new Set(protocols.filter((protocol) => protocol !== null))).toEqual(new Set(['TLSv1.3']));
});

test('peers with an untrusted certificate or none are refused, with distinct reasons', async () => {
  const a = await standalone('a', { tls: await signed(ours, 'a') });
  const peers = { a: addressOf(a) };
  const stranger = await started('shop', { peers, tls: await signed(theirs, 'shop', ours) }, ['a']);
  await refused(a, /^from 127\.0\.0\.1: no trusted certificate: (CERT_SIGNATURE_FAILURE|UNABLE|SELF_SIGNED)/);
  expect(await reported(stranger, 'disconnected')).toMatchObject({
    reason: expect.stringMatching(/closes them before the handshake; if it is a node, check its log/),
  });
  await started('till', { peers }, ['a']);
  await refused(a, /^from 127\.0\.0\.1: it does not use TLS, but this node does: enable TLS on all nodes and clients, or on none$/);
  const nameless = connectSecurely({ port: Number(peers.a.split(':')[1]), host: '127.0.0.1', rejectUnauthorized: false });
  await closed(nameless.on('error', () => {}));
  await refused(a, /no trusted certificate: UNABLE_TO_GET_ISSUER_CERT/);
  expect(a.transport.send('till', bytes('hello'))).toBe(false);
  expect(a.transport.send('shop', bytes('hello'))).toBe(false);
});

test('a client does not identify itself to a node with an untrusted certificate or without TLS', async () => {
  const impostor = await standalone('a', { tls: await signed(theirs, 'a') });
  const plain = await standalone('b');
  const tls = await signed(ours, 'shop');
  const shop = await started('shop', { peers: { a: addressOf(impostor), b: addressOf(plain) }, tls }, ['a', 'b']);
  for (const [node, reason] of Object.entries({ a: /^no trust between/, b: /does not use TLS, but this node does: .* or on none$/ }))
    expect(await reported(shop, 'disconnected', (event) => event.node === node)).toMatchObject({ reason: expect.stringMatching(reason) });
  await expect(shop.transport.identify(addressOf(impostor))).rejects.toMatchObject({
    code: 'NOBODY_ANSWERS',
    message: expect.stringContaining('no trust'),
  });
  expect(impostor.transport.send('shop', bytes('hello'))).toBe(false);
});

test('a certificate for another id is refused on inbound and outbound connections', async () => {
  const a = await standalone('a', { tls: await signed(ours, 'a') });
  const b = await standalone('b', { tls: await signed(ours, 'c') });
  a.transport.reach('b', addressOf(b));
  b.transport.reach('a', addressOf(a));
  await refused(a, /^from 127\.0\.0\.1: it claims to be b, but its certificate \(CN=c\) does not/);
  await refused(a, /^at b: it claims to be b, but its certificate \(CN=c\) does not/);
  expect(await reported(a, 'disconnected')).toMatchObject({ node: 'b', reason: expect.stringContaining('its certificate (CN=c)') });
});

test('a frame with a forged sender closes the connection and is not delivered', async () => {
  const a = await standalone('a', { tls: await signed(ours, 'a') });
  const shop = await started('shop', { peers: { a: addressOf(a) }, tls: await signed(ours, 'shop') }, ['a']);
  await connected(shop, 'a');
  // A control frame has the same sender header as a protocol frame.
  const frameFrom = (node: string): Uint8Array => new ControlFrames(node, 'test').write('', 'a');
  shop.transport.send('a', frameFrom('shop'));
  expect(await texts(a)).toEqual([textOf(frameFrom('shop'))]);
  shop.transport.send('a', frameFrom('b'));
  await refused(a, /^from 127\.0\.0\.1: node shop sent a frame that claims to be from "b"/);
  await a.transport.stop();
  expect(await lastValueFrom(a.frames$.pipe(toArray()))).toHaveLength(1);
});

test('the id may be the common name or a DNS name of the certificate, and is case-sensitive', async () => {
  const issue = async (name: string, value: string): Promise<TcpTls> => {
    const { certificate: cert, key } = await ours.issue(name, 'both', [{ type: 2, value }]);
    return { key, cert, ca: ours.certificate };
  };
  const a = await standalone('a', { tls: await issue('one.example.org', 'a') });
  const shop = await started('shop', { peers: { a: addressOf(a) }, tls: await issue('shop', 'two.example.org') }, ['a']);
  await connected(shop, 'a');
  await started('Shop', { peers: { a: addressOf(a) }, tls: await issue('shop', 'shop') }, ['a']);
  await refused(a, /it claims to be Shop, but its certificate \(CN=shop\) does not/);
});

test('renewed certificates apply to new connections without a restart, and invalid ones are ignored', async () => {
  let tls = await signed(ours, 'a');
  const a = await standalone('a', { tls: () => tls });
  const shop = await started('shop', { peers: { a: addressOf(a) }, tls: await signed(ours, 'shop') }, ['a']);
  await connected(shop, 'a');
  // An invalid certificate is logged, and the previous one stays in use.
  tls = { ...tls, cert: 'half of a file' };
  const till = await started('till', { peers: { a: addressOf(a) }, tls: await signed(ours, 'till') }, ['a']);
  await connected(till, 'a');
  expect(a.log).toEqual([expect.stringMatching(/keeps using its current certificates: tls\.key and tls\.cert are not a PEM key/)]);
  expect(a.transport.certificates?.()[0]).toMatchObject({ notReplaced: expect.stringContaining('tls.key and tls.cert are not a PEM key') });
  const own = tls.key;
  tls = await issued(ours, 'a');
  expect(a.transport.certificates?.()[0]).not.toHaveProperty('notReplaced');
  tls = { ...tls, key: own };
  expect(a.transport.certificates?.()[0]).toMatchObject({ notReplaced: expect.stringContaining('do not match') });
  tls = await signed(theirs, 'a');
  const others = await started('other', { peers: { a: addressOf(a) }, tls: await signed(theirs, 'other') }, ['a']);
  await connected(others, 'a');
  // Existing connections stay open, but cannot be re-established.
  await resendUntil(() => shop.transport.send('a', bytes('still here')), received(a, 'still here'));
  for (const socket of till.transport.unwrap().connections) socket.destroy();
  await firstValueFrom(
    till.transport.status$.pipe(filter((event) => event.status === 'disconnected' && /no trust/.test(event.reason ?? ''))),
  );
});

test('both authorities are trusted during a rotation', async () => {
  const both = `${ours.certificate}\n${theirs.certificate}`;
  const a = await standalone('a', { tls: { ...(await signed(ours, 'a')), ca: both } });
  for (const [name, authority] of Object.entries({ older: ours, newer: theirs })) {
    const client = await started(name, { peers: { a: addressOf(a) }, tls: { ...(await signed(authority, name)), ca: both } }, ['a']);
    await connected(client, 'a');
  }
});

/** Opens a connection that sends nothing, and resolves once the node has accepted it. */
const silentConnection = async (node: Probe): Promise<Socket> => {
  const [socket] = await Promise.all([dial(addressOf(node)), once(node.transport.unwrap().server!, 'connection')]);
  return socket;
};

/** Resolves with the code of the next error in an inbound handshake. The transport reports it later, in a batch. */
const handshakeFailure = async (node: Probe): Promise<string> => (await once(node.transport.unwrap().server!, 'tlsClientError'))[0].code;

test('a connection without a TLS handshake is closed after five heartbeats', async () => {
  const heartbeat = 100;
  const a = await standalone('a', { tls: await signed(ours, 'a'), heartbeat });
  // Timers fire in the order of their deadlines however busy the machine is, and the node's timer starts between these two.
  const early = sleep(4.5 * heartbeat, 'early');
  const silent = await silentConnection(a);
  const late = sleep(5.5 * heartbeat, 'late');
  const failure = handshakeFailure(a);
  expect(await Promise.race([failure, early])).toBe('early');
  expect(await Promise.race([failure, late])).toBe('ERR_TLS_HANDSHAKE_TIMEOUT');
  await closed(silent);
});

test('stop closes a connection without a TLS handshake, instead of waiting for its timeout', async () => {
  const a = await standalone('a', { tls: await signed(ours, 'a'), heartbeat: 20_000 });
  const silent = await silentConnection(a);
  expect(await Promise.race([handshakeFailure(a), a.transport.stop()])).not.toBe('ERR_TLS_HANDSHAKE_TIMEOUT');
  await closed(silent);
});

test('a plain-text handshake on a TLS port is refused', async () => {
  const a = await standalone('a', { tls: await signed(ours, 'a') });
  const plain = await dial(addressOf(a));
  plain.write(framed('synod-tcp/2\nshop\nclient\ntest'));
  await closed(plain);
  await refused(a, /^from 127\.0\.0\.1: it does not use TLS/);
});

test('an aborted TLS handshake is reported with its address, and a node without TLS suggests a TLS mismatch', async () => {
  const tls = await signed(ours, 'a');
  // A handshake times out after five heartbeats. The first case must not reach that timeout, and the second waits for it.
  const slowToTimeOut = await standalone('a', { tls, heartbeat: 60_000 });
  (await dial(addressOf(slowToTimeOut))).end();
  await refused(slowToTimeOut, /^from 127\.0\.0\.1: it closed the connection during the TLS handshake$/);
  const a = await standalone('a', { tls, heartbeat: 20 });
  const plain = await standalone('b');
  await expect(plain.transport.identify(addressOf(a))).rejects.toMatchObject({
    code: 'NOBODY_ANSWERS',
    message: expect.stringMatching(/It may use TLS, which this node does not: enable TLS on all nodes and clients, or on none/),
  });
});

test.each<[string, (tls: TcpTls) => unknown, RegExp]>([
  ['null', () => null, /tls\.key is missing/],
  ['no authority', ({ key, cert }) => ({ key, cert }), /tls\.ca is missing; pass the PEM text/],
  ['an empty authority', (tls) => ({ ...tls, ca: '' }), /tls\.ca is missing/],
  ['a path as the authority', (tls) => ({ ...tls, ca: 'ca.pem' }), /tls\.ca is not a PEM certificate/],
  ['a path as the key', (tls) => ({ ...tls, key: 'a.key' }), /tls\.key and tls\.cert are not a PEM key and its certificate/],
])('a tls option with %s is rejected instead of disabling encryption', async (_, change, message) => {
  const tls = change(await signed(ours, 'a')) as TcpTls;
  for (const given of [tls, () => tls])
    expect(() => probe('a', { listen: ANY_PORT, tls: given }, ['a'])).toThrow(
      expect.objectContaining({ name: 'ConfigurationError', code: 'BAD_TLS', message: expect.stringMatching(message) }),
    );
});

const socketAddressOf = (node: Probe) => ({ host: '127.0.0.1', port: Number(addressOf(node).split(':')[1]) });

/** Starts a TLS server that only sends the hello of node b. Returns its address and all bytes that it has decrypted. */
const rawServer = async (options: TlsOptions) => {
  const input: Buffer[] = [];
  const server = createServer(options, (socket) => {
    socket.on('error', () => {}).on('data', (chunk: Buffer) => input.push(chunk));
    socket.write(framed('synod-tcp/2\nb\nnode\ntest'));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, input };
};

/** Returns the status that a client reports first when it connects to `address` as node b. */
const firstStatus = async (address: string, tls: TcpTls): Promise<TransportStatus> => {
  const shop = await started('shop', { peers: { b: address }, tls }, ['b']);
  shop.transport.send('b', bytes('confidential'));
  const status = await firstValueFrom(shop.status$);
  await shop.transport.stop();
  return status;
};

test('a listener refuses TLS 1.2, also after its certificate is renewed', async () => {
  let tls = await signed(ours, 'a');
  const a = await standalone('a', { tls: () => tls });
  const options = { ...socketAddressOf(a), ...(await signed(ours, 'shop')), maxVersion: 'TLSv1.2' } as const;
  for (tls of [tls, await issued(ours, 'a')]) {
    const socket = connectSecurely(options);
    onTestFinished(() => void socket.destroy());
    await expect(once(socket, 'secureConnect')).rejects.toMatchObject({ code: 'ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION' });
  }
});

test('a client refuses a server that offers only TLS 1.2', async () => {
  const { address } = await rawServer({ ...(await signed(ours, 'b')), maxVersion: 'TLSv1.2' });
  expect(await firstStatus(address, await signed(ours, 'shop'))).toMatchObject({ reason: expect.stringMatching(/protocol version/) });
});

describe.each<[string, (id: string, wrongUse: 'server' | 'client') => ReturnType<Authority['issue']>, RegExp]>([
  ['has expired', (id) => ours.issue(id, 'both', undefined, EXPIRED), /CERT_HAS_EXPIRED|has expired/],
  ['is not yet valid', (id) => ours.issue(id, 'both', undefined, NOT_YET_VALID), /CERT_NOT_YET_VALID|not yet valid/],
  ['is for another use', (id, wrongUse) => ours.issue(id, wrongUse), /purpose/i],
  ['comes from another authority', (id) => theirs.issue(id, 'both'), /no trust/],
  [
    'is self-signed',
    async (id) =>
      generate([{ name: 'commonName', value: id }], { keyType: 'ec', algorithm: 'sha256' }).then((made) => ({
        certificate: made.cert,
        key: made.private,
      })),
    /self.signed/i,
  ],
])('a certificate that %s', (_, issue, reason) => {
  test('is refused by a listener, which sends no hello and delivers no frame', async () => {
    const a = await standalone('a', { tls: await signed(ours, 'a') });
    const { certificate: cert, key } = await issue('shop', 'server');
    const input: Buffer[] = [];
    const socket = connectSecurely({ ...socketAddressOf(a), cert, key, ca: ours.certificate }).on('error', () => {});
    socket.on('data', (chunk: Buffer) => input.push(chunk)).write(framed('synod-tcp/2\nshop\nclient\ntest', 'frame'));
    await closed(socket);
    expect((await reported(a, 'refused')).reason).toMatch(reason);
    await a.transport.stop();
    expect([input, await texts(a)]).toEqual([[], []]);
  });

  test('is refused by a client, which sends no hello and no frame', async () => {
    const { certificate: cert, key } = await issue('b', 'client');
    const { address, input } = await rawServer({ cert, key });
    expect(await firstStatus(address, await signed(ours, 'shop'))).toMatchObject({
      status: 'disconnected',
      reason: expect.stringMatching(reason),
      diagnosis: { code: 'TLS_UNTRUSTED' },
    });
    expect(input).toEqual([]);
  });
});

test.each([
  ['b', 'bb'],
  ['bb', 'b'],
  ['b', 'b.example.org'],
  ['b', '*'],
])('identify refuses a node %s whose certificate is for %s', async (id, name) => {
  const { certificate: cert, key } = await ours.issue(name, 'both', [{ type: 2, value: name }]);
  const other = await standalone(id, { tls: { cert, key, ca: ours.certificate } });
  const a = await standalone('a', { tls: await signed(ours, 'a') });
  await expect(a.transport.identify(addressOf(other))).rejects.toThrow(`it claims to be ${id}, but its certificate`);
});

test('a node cannot use the address of another node, even with a trusted certificate for its own id', async () => {
  const c = await standalone('c', { tls: await signed(ours, 'c') });
  expect(await firstStatus(addressOf(c), await signed(ours, 'shop'))).toMatchObject({ reason: expect.stringMatching(/^node c is at/) });
  await c.transport.stop();
  expect(await texts(c)).toEqual([]);
});

test.each([
  ['inbound', 'c', 0],
  ['inbound', 'bb', 0],
  ['inbound', 'B', 0],
  ['inbound', 'a', 0],
  ['inbound', 'c', 300_000],
  ['outbound', 'c', 0],
])('on an %s connection, node b cannot send a frame as %s (%i bytes of payload)', async (direction, sender, size) => {
  const a = await standalone('a', { tls: await signed(ours, 'a') });
  const b = await standalone('b', { tls: await signed(ours, 'b') });
  const [caller, callee] = direction === 'inbound' ? [b, a] : [a, b];
  caller.transport.reach(callee.transport.self, addressOf(callee));
  caller.transport.send(callee.transport.self, bytes('hello'));
  await received(callee, 'hello');
  const next = firstValueFrom(merge(a.transport.inbound$, from(reported(a, 'refused'))));
  b.transport.send('a', Buffer.concat([new ControlFrames(sender, 'test').write('', 'a'), Buffer.alloc(size)]));
  expect(await next).toMatchObject({ reason: expect.stringContaining(`node b sent a frame that claims to be from "${sender}"`) });
  await reported(caller, 'disconnected');
});

test('removing an authority from tls.ca revokes it for the next connection in either direction', async () => {
  const both = `${ours.certificate}\n${theirs.certificate}`;
  let tls = { ...(await signed(ours, 'a')), ca: both };
  const a = await standalone('a', { tls: () => tls });
  const b = await standalone('b', { tls: { ...(await signed(theirs, 'b')), ca: both } });
  const bothWays = () => Promise.allSettled([b.transport.identify(addressOf(a)), a.transport.identify(addressOf(b))]);
  expect(await bothWays()).toMatchObject([{ value: 'a' }, { value: 'b' }]);
  tls = { ...tls, ca: ours.certificate };
  expect(await bothWays()).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }]);
});

test.each(['key', 'cert', 'ca'] as const)(
  'a reload without tls.%s is logged once, and the previous certificates stay in use',
  async (field) => {
    let tls = await signed(ours, 'a');
    const a = await standalone('a', { tls: () => tls });
    const b = await standalone('b', { tls: await signed(ours, 'b') });
    tls = { ...tls, [field]: '' };
    expect([await b.transport.identify(addressOf(a)), await a.transport.identify(addressOf(b))]).toEqual(['a', 'b']);
    expect(a.log).toEqual([expect.stringContaining(`tls.${field} is missing`)]);
  },
);
