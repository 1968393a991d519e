import { connect as connectSecurely, TLSSocket } from 'node:tls';
import { ControlFrames } from '@synod/core/transport';
import type { TcpTls } from '@synod/transport-tcp';
import { filter, firstValueFrom, lastValueFrom, toArray } from 'rxjs';
import { beforeAll, expect, test } from 'vitest';
import { type Authority, authority } from '../transport-nats/credentials.js';
import {
  ANYWHERE,
  alone,
  bytes,
  closed,
  connected,
  dial,
  framed,
  freePeers,
  heard,
  insist,
  placeOf,
  probe,
  refused,
  started,
  textOf,
  texts,
  told,
} from './support.js';

let ours: Authority;
let theirs: Authority;

const signed = async (by: Authority, name: string, ca = by): Promise<TcpTls> => {
  const { certificate: cert, key } = await by.issue(name, 'both');
  return { key, cert, ca: ca.certificate };
};

beforeAll(async () => {
  [ours, theirs] = await Promise.all([authority(), authority('another')]);
});

test('nodes and clients with certificates of one authority reach each other, by TLS 1.3 alone', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers, tls: await signed(ours, 'a') });
  const b = await started('b', { listen: peers.b, peers, tls: await signed(ours, 'b') });
  const shop = await started('shop', { peers, tls: await signed(ours, 'shop') });
  await Promise.all([connected(a, 'b'), connected(b, 'a'), connected(shop, 'a')]);
  await insist(() => shop.transport.send('a', bytes('hello')), heard(a, 'hello'));
  a.transport.send('shop', bytes('welcome'));
  await heard(shop, 'welcome');
  expect(await shop.transport.whoIs(peers.b)).toBe('b');
  const protocols = a.transport.unwrap().connections.map((socket) => socket instanceof TLSSocket && socket.getProtocol());
  expect(new Set(protocols.filter((protocol) => protocol !== null))).toEqual(new Set(['TLSv1.3']));
});

test('peers with an untrusted certificate or none are refused, with distinct reasons', async () => {
  const a = await alone('a', { tls: await signed(ours, 'a') });
  const peers = { a: placeOf(a) };
  const stranger = await started('shop', { peers, tls: await signed(theirs, 'shop', ours) }, ['a']);
  await refused(a, /^from 127\.0\.0\.1: no trusted certificate: (CERT_SIGNATURE_FAILURE|UNABLE|SELF_SIGNED)/);
  expect(await told(stranger, 'disconnected')).toMatchObject({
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
  const impostor = await alone('a', { tls: await signed(theirs, 'a') });
  const plain = await alone('b');
  const tls = await signed(ours, 'shop');
  const shop = await started('shop', { peers: { a: placeOf(impostor), b: placeOf(plain) }, tls }, ['a', 'b']);
  for (const [node, reason] of Object.entries({ a: /^no trust between/, b: /does not use TLS, but this node does: .* or on none$/ }))
    expect(await told(shop, 'disconnected', (event) => event.node === node)).toMatchObject({ reason: expect.stringMatching(reason) });
  await expect(shop.transport.whoIs(placeOf(impostor))).rejects.toMatchObject({
    code: 'NOBODY_ANSWERS',
    message: expect.stringContaining('no trust'),
  });
  expect(impostor.transport.send('shop', bytes('hello'))).toBe(false);
});

test('a certificate for another id is refused on inbound and outbound connections', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers, tls: await signed(ours, 'a') });
  // b has the certificate of c, and is dialled, too.
  await started('b', { listen: peers.b, peers, tls: await signed(ours, 'c') });
  await refused(a, /^from 127\.0\.0\.1: it claims to be b, but its certificate \(CN=c\) does not/);
  await refused(a, /^at b: it claims to be b, but its certificate \(CN=c\) does not/);
  // If b is slow to start, a first reports it as absent.
  await told(a, 'disconnected', ({ node, reason = '' }) => node === 'b' && reason.includes('its certificate (CN=c)'));
});

test('a frame with a forged sender closes the connection and is not delivered', async () => {
  const a = await alone('a', { tls: await signed(ours, 'a') });
  const shop = await started('shop', { peers: { a: placeOf(a) }, tls: await signed(ours, 'shop') }, ['a']);
  await connected(shop, 'a');
  // A signal is a frame like those that nodes send each other.
  const frameFrom = (node: string): Uint8Array => new ControlFrames(node, 'test').write('', 'a');
  shop.transport.send('a', frameFrom('shop'));
  expect(await texts(a)).toEqual([textOf(frameFrom('shop'))]);
  shop.transport.send('a', frameFrom('b'));
  await refused(a, /^from 127\.0\.0\.1: node shop sent a frame that claims to be from "b"/);
  await a.transport.stop();
  expect(await lastValueFrom(a.frames$.pipe(toArray()))).toHaveLength(1);
});

test('the id may be one of the names of a certificate, and its case counts', async () => {
  const issue = async (name: string, value: string): Promise<TcpTls> => {
    const { certificate: cert, key } = await ours.issue(name, 'both', [{ type: 2, value }]);
    return { key, cert, ca: ours.certificate };
  };
  const a = await alone('a', { tls: await issue('one.example.org', 'a') });
  const shop = await started('shop', { peers: { a: placeOf(a) }, tls: await issue('shop', 'two.example.org') }, ['a']);
  await connected(shop, 'a');
  await started('Shop', { peers: { a: placeOf(a) }, tls: await issue('shop', 'shop') }, ['a']);
  await refused(a, /it claims to be Shop, but its certificate \(CN=shop\) does not/);
});

test('certificates are renewed without a restart: each connection has those of its time', async () => {
  let tls = await signed(ours, 'a');
  const a = await alone('a', { tls: () => tls });
  const shop = await started('shop', { peers: { a: placeOf(a) }, tls: await signed(ours, 'shop') }, ['a']);
  await connected(shop, 'a');
  // What cannot be used is told, and changes nothing.
  tls = { ...tls, cert: 'half of a file' };
  const till = await started('till', { peers: { a: placeOf(a) }, tls: await signed(ours, 'till') }, ['a']);
  await connected(till, 'a');
  expect(a.log).toEqual([expect.stringMatching(/keeps using its current certificates: tls\.key and tls\.cert are not a PEM key/)]);
  expect(a.transport.certificates?.()[0]).toMatchObject({ notReplaced: expect.stringContaining('tls.key and tls.cert are not a PEM key') });
  const own = tls.key;
  tls = await signed(ours, 'a');
  expect(a.transport.certificates?.()[0]).not.toHaveProperty('notReplaced');
  tls = { ...tls, key: own };
  expect(a.transport.certificates?.()[0]).toMatchObject({ notReplaced: expect.stringContaining('do not match') });
  tls = await signed(theirs, 'a');
  const others = await started('other', { peers: { a: placeOf(a) }, tls: await signed(theirs, 'other') }, ['a']);
  await connected(others, 'a');
  // Who connected before stays, until his connection ends.
  await insist(() => shop.transport.send('a', bytes('still here')), heard(a, 'still here'));
  for (const socket of till.transport.unwrap().connections) socket.destroy();
  await firstValueFrom(
    till.transport.status$.pipe(filter((event) => event.status === 'disconnected' && /no trust/.test(event.reason ?? ''))),
  );
});

test('both authorities are trusted during a rotation', async () => {
  const both = `${ours.certificate}\n${theirs.certificate}`;
  const a = await alone('a', { tls: { ...(await signed(ours, 'a')), ca: both } });
  for (const [name, authority] of Object.entries({ older: ours, newer: theirs })) {
    const client = await started(name, { peers: { a: placeOf(a) }, tls: { ...(await signed(authority, name)), ca: both } }, ['a']);
    await connected(client, 'a');
  }
});

test('a connection without a TLS handshake is closed after five heartbeats, and does not delay stop', async () => {
  const a = await alone('a', { tls: await signed(ours, 'a'), heartbeat: 20 });
  await closed(await dial(placeOf(a)));
  const silent = await dial(placeOf(a));
  await a.transport.stop();
  await closed(silent);
});

test('a plain-text handshake on a TLS port is refused', async () => {
  const a = await alone('a', { tls: await signed(ours, 'a') });
  const plain = await dial(placeOf(a));
  plain.write(framed('synod-tcp/2\nshop\nclient\ntest'));
  await closed(plain);
  await refused(a, /^from 127\.0\.0\.1: it does not use TLS/);
});

test('an aborted TLS handshake is reported with its address, and a node without TLS suggests a TLS mismatch', async () => {
  const tls = await signed(ours, 'a');
  // A handshake times out after five heartbeats. The first case must not reach that timeout, and the second waits for it.
  const patient = await alone('a', { tls, heartbeat: 60_000 });
  (await dial(placeOf(patient))).end();
  await refused(patient, /^from 127\.0\.0\.1: it closed the connection during the TLS handshake$/);
  const a = await alone('a', { tls, heartbeat: 20 });
  const plain = await alone('b');
  await expect(plain.transport.whoIs(placeOf(a))).rejects.toMatchObject({
    code: 'NOBODY_ANSWERS',
    message: expect.stringMatching(/It may use TLS, which this node does not: enable TLS on all nodes and clients, or on none/),
  });
});

test.each<[string, (tls: TcpTls) => unknown, RegExp]>([
  ['nothing', () => null, /tls\.key is missing/],
  ['no authority', ({ key, cert }) => ({ key, cert }), /tls\.ca is missing; pass the PEM text/],
  ['an empty authority', (tls) => ({ ...tls, ca: '' }), /tls\.ca is missing/],
  ['an authority that is none', (tls) => ({ ...tls, ca: 'ca.pem' }), /tls\.ca is not a PEM certificate/],
  ['a key that is none', (tls) => ({ ...tls, key: 'a.key' }), /tls\.key and tls\.cert are not a PEM key and its certificate/],
])('with %s a node is not made, rather than go without encryption', async (_, change, message) => {
  const tls = change(await signed(ours, 'a')) as TcpTls;
  for (const given of [tls, () => tls])
    expect(() => probe('a', { listen: ANYWHERE, tls: given }, ['a'])).toThrow(
      expect.objectContaining({ name: 'ConfigurationError', code: 'BAD_TLS', message: expect.stringMatching(message) }),
    );
});
