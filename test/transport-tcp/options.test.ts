import { colocated, type NodeIdentity } from '@synod/core';
import { certificatesOf } from '@synod/core/transport';
import type { TcpOptions } from '@synod/transport-tcp';
import { generate } from 'selfsigned';
import { expect, test } from 'vitest';
import { UNKNOWN_TOPOLOGY } from '../../packages/core/src/wiring/topology.js';
import { TcpTransport } from '../../packages/transport-tcp/src/tcp-transport.js';
import { NODES } from './support.js';

const peers = { a: '10.0.0.1:7101', b: '10.0.0.2:7101', c: '[::1]:7101' };
const listen = '0.0.0.0:7101';

const make = (self: string, options: object, identity: Partial<NodeIdentity> = {}) =>
  new TcpTransport({ self, cluster: 'test', topology: colocated(NODES), ...identity }, options as TcpOptions);

const joinsAsNode = { topology: UNKNOWN_TOPOLOGY, join: ['10.0.0.1:7101'], joins: true };
const joinsAsClient = { topology: UNKNOWN_TOPOLOGY, join: ['10.0.0.1:7101'], joins: false };

test.each<[string, object, Partial<NodeIdentity>, string | undefined]>([
  ['a', { listen, peers }, {}, '10.0.0.1:7101'],
  ['a', { listen: 'tcp://*:7101', peers: { b: 'tcp://10.0.0.2:7101', c: peers.c }, host: 'one.example.org' }, {}, 'one.example.org:7101'],
  ['a', { listen: '[::]:7101', peers: { b: peers.b, c: peers.c }, host: 'fe80::1' }, {}, '[fe80::1]:7101'],
  ['a', { listen, peers: { b: peers.b, c: peers.c } }, {}, undefined],
  ['a', { listen: '10.0.0.1:0', peers: { b: peers.b, c: peers.c } }, {}, undefined],
  ['shop', { peers: { b: peers.b }, heartbeat: 500, queueFrames: 10 }, {}, undefined],
  ['d', { listen: '10.0.0.4:7101' }, joinsAsNode, '10.0.0.4:7101'],
  ['d', { listen: '10.0.0.4:7101', peers }, { joins: true }, '10.0.0.4:7101'],
  ['shop', {}, joinsAsClient, undefined],
])('node %s accepts the options %j with the identity %j, and advertises %s', (self, options, identity, reachedAt) => {
  const transport = make(self, options, identity);
  expect(transport.capabilities).toEqual({ maxFrameBytes: 16 * 1024 * 1024, clients: true, tellsPeers: true });
  expect(transport.reachedAt).toBe(reachedAt);
});

test.each<[string, object, RegExp, Partial<NodeIdentity>?]>([
  ['a', { peers }, /lists node a, but listen is missing/],
  ['shop', { listen, peers }, /node shop has listen, but the topology lists a, b, c\. List it, or omit listen/],
  ['a', { listen }, /peers is undefined; expected an object/],
  ['a', { listen, peers: { b: peers.b } }, /peers lacks c/],
  ['shop', { peers: {} }, /peers is empty/],
  ['a', { listen, peers: { ...peers, d: peers.b } }, /peers names d; the topology lists a, b, c/],
  ['a', { listen, peers: { ...peers, b: 'ipc://b' } }, /peers\.b is "ipc:.*expected <host>:<port>/],
  ['a', { listen, peers: { ...peers, b: '0.0.0.0:7101' } }, /peers\.b is 0\.0\.0\.0:7101; expected one address/],
  ['a', { listen, peers: { ...peers, b: peers.c } }, /peers\.b and peers\.c are both \[::1\]:7101/],
  ['a', { listen: '0.0.0.0:70000', peers }, /listen is "0\.0\.0\.0:70000"; expected/],
  ['a', { listen, peers, host: '10.0.0.1:7101' }, /host is "10\.0\.0\.1:7101"; expected the host name or address/],
  ['a', { listen, peers, heartbeat: 0 }, /heartbeat is 0; allowed: a whole number from 10 to 60000/],
  ['a', { listen, peers, queueBytes: 2_000 }, /queueBytes is 2000; allowed: at least maxFrameBytes/],
  [
    'a',
    { listen, peers, maxFrames: 1 },
    /unknown option maxFrames\. The options are listen, peers, host, tls, secret, alternateSecret, insecure, maxFrameBytes/,
  ],
  ['d', {}, /has a storage, so it may become a member, but listen is missing/, joinsAsNode],
  ['d', { listen }, /a joining node must advertise its address\. Set host/, joinsAsNode],
  ['d', { listen: '10.0.0.4:7101', peers }, /peers names a, but with "join" a node gets the other addresses/, joinsAsNode],
  ['shop', { listen }, /has no storage, so it is a client, and needs no listen/, joinsAsClient],
])('node %s rejects the options %j: %s', (self, options, message, identity) => {
  expect(() => make(self, options, identity)).toThrow(
    expect.objectContaining({ name: 'ConfigurationError', message: expect.stringMatching(message) }),
  );
});

test('bind is a synonym of listen', () => {
  expect(make('a', { bind: '10.0.0.1:7101', peers }).reachedAt).toBe(make('a', { listen: '10.0.0.1:7101', peers }).reachedAt);
  expect(() => make('a', { bind: listen, listen, peers })).toThrow(/listen and bind are two names of one option/);
});

test('a cluster name that does not fit in the hello is rejected', () => {
  expect(() => make('a', { listen, peers }, { cluster: 'x'.repeat(2_000) })).toThrow(/the cluster name is too long \(2000 characters\)/);
});

test('certificates() reports the earliest expiry in a chain, and the latest among several authorities', async () => {
  const day = (count: number): number => Date.parse(`2040-01-${10 + count}T00:00Z`);
  const pemUntil = async (count: number) =>
    generate([{ name: 'commonName', value: 'a' }], { keyType: 'ec', algorithm: 'sha256', notAfterDate: new Date(day(count)) });
  const [one, two, three] = await Promise.all([1, 2, 3].map(pemUntil));
  const { cert, private: key } = two!;
  const tls = { key, cert: `${cert}\n${one!.cert}`, ca: `${three!.cert}\n${cert}` };
  expect(
    make('a', { listen, peers, tls })
      .certificates?.()
      .map(({ name, until }) => [name, until]),
  ).toEqual([
    ['tls.cert', day(1)],
    ['tls.ca', day(3)],
  ]);
  expect(certificatesOf({ cert }, 'redis.tls')).toMatchObject([{ name: 'redis.tls.cert', until: day(2) }]);
  const broken = ['!!!!', 'AAAA', 'MIIB', 'A'].map((text) => `-----BEGIN CERTIFICATE-----\n${text}\n-----END CERTIFICATE-----`);
  expect(certificatesOf({ cert: broken.join('\n'), ca: 'no certificate' })).toEqual([]);
  expect(make('a', { listen, peers }).certificates).toBeUndefined();
});

test('PEM data may have a byte order mark or be UTF-16', async () => {
  const { cert, private: key } = await generate([{ name: 'commonName', value: 'a' }], { keyType: 'ec', algorithm: 'sha256' });
  const tls = { key: Buffer.from(`\ufeff${key}`, 'utf16le'), cert: Buffer.from(`\ufeff${cert}`), ca: `\ufeff${cert}` };
  expect(make('a', { listen, peers, tls }).certificates?.()).toHaveLength(2);
});
