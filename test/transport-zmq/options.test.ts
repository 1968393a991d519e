import { ConfigurationError, colocated } from '@synod/core';
import { newCurveKeys, type ZmqOptions, ZmqTransport } from '@synod/transport-zmq';
import { describe, expect, test } from 'vitest';

const bind = 'tcp://0.0.0.0:7101';
const peers = { b: 'tcp://10.0.0.2:7101', c: 'tcp://10.0.0.3:7101' };
const doors = { a: 'tcp://10.0.0.1:7201' };

const keys = { a: newCurveKeys(), b: newCurveKeys(), c: newCurveKeys(), shop: newCurveKeys() };
const nodes = { a: keys.a.publicKey, b: keys.b.publicKey, c: keys.c.publicKey };
const ofA = { secretKey: keys.a.secretKey, nodes };
const door = 'tcp://*:7201';

const make = (self: string, options: unknown) =>
  new ZmqTransport({ self, cluster: 'test', topology: colocated(['a', 'b', 'c']) }, options as ZmqOptions);

const refusal = (self: string, options: unknown): ConfigurationError => {
  try {
    make(self, options);
  } catch (error) {
    if (error instanceof ConfigurationError) return error;
    throw error;
  }
  throw new Error('accepted');
};

describe('the options are accepted for', () => {
  test.each<[string, string, ZmqOptions]>([
    ['a listed node', 'a', { bind, peers }],
    ['a listed node that lists itself too', 'a', { bind, peers: { a: bind, ...peers } }],
    ['a listed node with a client endpoint', 'a', { bind, peers, clientBind: 'tcp://*:7201' }],
    ['UNIX domain sockets', 'a', { bind: 'ipc:///run/a', peers: { b: 'ipc:///run/b', c: 'ipc:///run/c' } }],
    ['IPv6 addresses', 'a', { bind: 'tcp://[::]:7101', peers: { b: 'tcp://[fe80::1%eth0]:7101', c: 'tcp://[::1]:7103' } }],
    ['host names', 'a', { bind, peers: { b: 'tcp://b.example.org:7101', c: 'tcp://localhost:7101' } }],
    ['a client that knows one node', 'client', { servers: doors }],
    ['CURVE without a client endpoint', 'a', { bind, peers, curve: ofA }],
    ['CURVE without a client endpoint, but with clients', 'a', { bind, peers, curve: { ...ofA, clients: [keys.shop.publicKey] } }],
    ['a client endpoint with an empty list of keys', 'a', { bind, peers, clientBind: door, curve: { ...ofA, clients: [] } }],
    ['two keys of a node', 'a', { bind, peers, curve: { ...ofA, nodes: { ...nodes, a: [keys.shop.publicKey, nodes.a] } } }],
    ['CURVE with the key of a future node', 'a', { bind, peers, curve: { ...ofA, nodes: { ...nodes, d: keys.shop.publicKey } } }],
    ['a client with CURVE', 'client', { servers: doors, curve: { secretKey: keys.shop.secretKey, nodes } }],
  ])('%s', (_, self, options) => {
    expect(make(self, options)).toBeInstanceOf(ZmqTransport);
  });
});

describe('the error names the problem and the remedy for', () => {
  test.each<[string, string, unknown, string, RegExp]>([
    ['neither bind nor servers', 'a', { peers }, 'BAD_OPTION', /neither bind nor servers\. Set bind and peers/],
    ['nothing at all for a client', 'z', {}, 'BAD_OPTION', /"z" has neither bind nor servers\. Set servers/],
    ['both bind and servers', 'a', { bind, peers, servers: doors }, 'BAD_OPTION', /Do not combine them/],
    ['servers on a listed node', 'a', { servers: doors }, 'BAD_OPTION', /"a" is listed in the topology\. Set bind and peers/],
    ['bind on a node that is not listed', 'z', { bind, peers }, 'NODE_NOT_LISTED', /"z" has bind.*"a", "b", "c"/],
    ['no endpoint of a listed node', 'a', { bind, peers: { b: peers.b } }, 'MISSING_PEER', /peers lacks "c"/],
    ['no peers', 'a', { bind }, 'BAD_OPTION', /peers is undefined; expected an object/],
    ['a peer that is not listed', 'a', { bind, peers: { ...peers, d: bind } }, 'UNKNOWN_NODE', /peers names "d".*"a", "b", "c"/],
    ['a client endpoint of a node that is not listed', 'z', { servers: { d: bind } }, 'UNKNOWN_NODE', /servers names "d"/],
    ['an empty list of client endpoints', 'z', { servers: {} }, 'BAD_OPTION', /servers is empty/],
    ['an unknown protocol', 'a', { bind: 'http://a:1', peers }, 'BAD_ENDPOINT', /bind is "http:\/\/a:1"; allowed: tcp:\/\//],
    ['a protocol within one process', 'a', { bind: 'inproc://a', peers }, 'BAD_ENDPOINT', /bind is "inproc:\/\/a"/],
    ['an endpoint without a port', 'a', { bind, peers: { ...peers, b: 'tcp://b' } }, 'BAD_ENDPOINT', /peers\.b is "tcp:\/\/b"/],
    ['an endpoint that is not a string', 'a', { bind: 7101, peers }, 'BAD_ENDPOINT', /bind is 7101/],
    ['a port that does not exist', 'a', { bind: 'tcp://*:70000', peers }, 'BAD_ENDPOINT', /up to 65535/],
    ['a peer at a wildcard address', 'a', { bind, peers: { ...peers, b: bind } }, 'BAD_ENDPOINT', /peers\.b is .*without a wildcard/],
    ['a path that is too long', 'a', { bind: `ipc:///${'x'.repeat(200)}`, peers }, 'BAD_ENDPOINT', /1 to 107 bytes/],
    ['two nodes at one endpoint', 'a', { bind, peers: { b: peers.b, c: peers.b } }, 'BAD_ENDPOINT', /peers\.b and peers\.c are both/],
    ['the same endpoint for nodes and clients', 'a', { bind, peers, clientBind: bind }, 'BAD_ENDPOINT', /bind and clientBind are both/],
    [
      'an option that does not exist',
      'a',
      { bind, peers, dor: bind },
      'BAD_OPTION',
      /unknown option "dor"\. The options are bind, peers, clientBind/,
    ],
    ['a limit out of bounds', 'a', { bind, peers, queueFrames: 0 }, 'BAD_OPTION', /queueFrames is 0; allowed: .* from 1 to/],
    ['a limit that is not a number', 'a', { bind, peers, heartbeat: '1s' }, 'BAD_OPTION', /heartbeat is "1s".* ms/],
    ['a queue too small for one frame', 'a', { bind, peers, queueBytes: 4096 }, 'BAD_OPTION', /queueBytes is 4096.*maxFrameBytes/],
  ])('%s', (_, self, options, code, message) => {
    const error = refusal(self, options);
    expect(error.code).toBe(code);
    expect(error.message).toMatch(message);
  });
});

test('the option names and address format of the TCP transport are accepted', () => {
  const plain = { b: '10.0.0.2:7101', c: '10.0.0.3:7101' };
  expect(make('a', { listen: '10.0.0.1:7101', peers: plain, clientBind: '10.0.0.1:7201' }).reachedAt).toBe(
    make('a', { bind: 'tcp://10.0.0.1:7101', peers, clientBind: 'tcp://10.0.0.1:7201' }).reachedAt,
  );
  expect(refusal('a', { listen: bind, bind, peers }).message).toMatch(/bind and listen are two names of one option/);
});

describe('a joining node that the topology does not list with others', () => {
  const alone = { nodes: [], roles: () => [], playing: () => [], plays: () => false };
  const joins = (options: unknown) => () => new ZmqTransport({ self: 'd', cluster: 'test', topology: alone }, options as ZmqOptions);

  test('needs no peers, but needs an address to advertise', () => {
    const at = (options: unknown) => joins(options)().reachedAt;
    expect(at({ bind: 'tcp://10.0.0.4:7101' })).toBe('tcp://10.0.0.4:7101 no door');
    expect(at({ bind, host: 'd.example.org', clientBind: door })).toBe('tcp://d.example.org:7101 door tcp://d.example.org:7201');
    expect(at({ bind, peers: { d: 'tcp://[::1]:17101' }, clientBind: door })).toBe('tcp://[::1]:17101 door tcp://[::1]:7201');
    expect(at({ bind: 'ipc:///run/d' })).toBe('ipc:///run/d no door');
    expect(at({ bind: 'tcp://10.0.0.4:*' })).toBeUndefined();
    expect(new ZmqTransport({ self: 'd', cluster: 'test', topology: colocated(['d']) }, { bind }).reachedAt).toBeUndefined();
  });

  test.each<[string, unknown, RegExp]>([
    [
      'a wildcard address and no host',
      { bind },
      /bind is tcp:\/\/0\.0\.0\.0:7101, but a joining node must advertise its address\. Set host/,
    ],
    ['no key of its own in curve.nodes', { bind: 'tcp://10.0.0.4:7101', curve: { secretKey: keys.shop.secretKey, nodes } }, /lacks "d"/],
    ['a host with a port', { bind, host: 'd:7101' }, /host is "d:7101"; allowed: .* without a port/],
    ['a wildcard address as its host', { bind, host: '0.0.0.0' }, /host is "0\.0\.0\.0"/],
  ])('is refused with %s', (_, options, message) => {
    expect(joins(options)).toThrow(message);
  });
});

describe('the error reveals no secret key for a curve option', () => {
  const shop = { secretKey: keys.shop.secretKey, nodes };
  const withB = (b: unknown) => ({ ...ofA, nodes: { ...nodes, b } });
  test.each<[string, string, object, string, RegExp]>([
    ['that is null', 'a', { curve: null }, 'BAD_OPTION', /curve is not an object/],
    ['that is empty, of a client', 'z', { curve: '' }, 'BAD_OPTION', /curve is not an object/],
    ['that is not an object', 'a', { curve: keys.a.secretKey }, 'BAD_OPTION', /curve is not an object/],
    [
      'with an option that does not exist',
      'a',
      { curve: { ...ofA, publicKey: nodes.a } },
      'BAD_OPTION',
      /unknown option "publicKey" of curve/,
    ],
    ['without a secret key', 'a', { curve: { nodes } }, 'BAD_KEY', /curve\.secretKey is missing; expected a key/],
    [
      'whose key is followed by a line break',
      'a',
      { curve: { ...ofA, secretKey: `${keys.a.secretKey}\n` } },
      'BAD_KEY',
      /has 41 characters/,
    ],
    ['with a key that is not Z85', 'a', { curve: withB(`~${nodes.b.slice(1)}`) }, 'BAD_KEY', /curve\.nodes\.b has a character outside Z85/],
    ['with a key beyond 32 bytes', 'a', { curve: withB('#'.repeat(40)) }, 'BAD_KEY', /curve\.nodes\.b has .*out of range/],
    ['with a key that is not a string', 'a', { curve: withB(7) }, 'BAD_KEY', /curve\.nodes\.b is not a string/],
    ['without nodes', 'a', { curve: { secretKey: keys.a.secretKey } }, 'BAD_OPTION', /curve\.nodes is not an object/],
    ['without the key of a node', 'a', { curve: { ...ofA, nodes: { a: nodes.a, b: nodes.b } } }, 'MISSING_KEY', /curve\.nodes lacks "c"/],
    ['with an empty list of keys', 'a', { curve: withB([]) }, 'BAD_KEY', /curve\.nodes\.b is an empty list/],
    ['with one key for two nodes', 'a', { curve: withB(nodes.a) }, 'BAD_KEY', /curve\.nodes\.a and curve\.nodes\.b are the same key/],
    ['with a secret key as a public one', 'a', { curve: withB(keys.a.secretKey) }, 'BAD_KEY', /curve\.nodes\.b is the secret key/],
    [
      'with the secret key of another node',
      'a',
      { curve: { ...ofA, secretKey: keys.b.secretKey } },
      'BAD_KEY',
      /curve\.secretKey does not belong to node "a"/,
    ],
    [
      'without clients, on a node with a client endpoint',
      'a',
      { clientBind: door, curve: ofA },
      'MISSING_KEY',
      /curve\.clients is missing\. List/,
    ],
    [
      'whose clients are not a list',
      'a',
      { clientBind: door, curve: { ...ofA, clients: nodes.b } },
      'BAD_OPTION',
      /curve\.clients is not an array/,
    ],
    [
      'with a node among its clients',
      'a',
      { clientBind: door, curve: { ...ofA, clients: [nodes.b] } },
      'BAD_KEY',
      /curve\.nodes\.b and curve\.clients\[0\] are the same/,
    ],
    [
      'with a client key listed twice',
      'a',
      { clientBind: door, curve: { ...ofA, clients: [keys.shop.publicKey, keys.shop.publicKey] } },
      'BAD_KEY',
      /are the same key/,
    ],
    ['with an invalid key in a list', 'a', { curve: withB([nodes.b, 'short']) }, 'BAD_KEY', /curve\.nodes\.b\[1\] has 5 characters/],
    ['whose nodes are a list', 'a', { curve: { ...ofA, nodes: [nodes.a] } }, 'BAD_OPTION', /curve\.nodes is not an object/],
    ['of a client without the key of a node', 'z', { curve: { ...shop, nodes: { b: nodes.b, c: nodes.c } } }, 'MISSING_KEY', /lacks "a"/],
    ['of a client with clients', 'z', { curve: { ...shop, clients: [] } }, 'BAD_OPTION', /curve\.clients is only for a listed node/],
    ['of a client with the key of a node', 'z', { curve: ofA }, 'BAD_KEY', /curve\.secretKey belongs to curve\.nodes\.a/],
  ])('%s', (_, self, options, code, message) => {
    const error = refusal(self, { ...(self === 'a' ? { bind, peers } : { servers: doors }), ...options });
    expect(error.code).toBe(code);
    expect(error.message).toMatch(message);
    for (const { secretKey } of Object.values(keys)) expect(error.message).not.toContain(secretKey);
  });
});

test('the public key derived from a secret key equals the one that ZeroMQ generated', () => {
  for (let i = 0; i < 100; i++) {
    const { publicKey, secretKey } = newCurveKeys();
    expect(() => make('a', { bind, peers, curve: { secretKey, nodes: { ...nodes, a: publicKey } } })).not.toThrow();
  }
});

describe('a node that joins by an address', () => {
  const unknown = { nodes: [], roles: () => [], playing: () => [], plays: () => false };
  const joining = (joins: boolean, options: ZmqOptions) => () =>
    new ZmqTransport({ self: 'z', cluster: 'test', topology: unknown, joins, join: ['tcp://10.0.0.1:7101'] }, options);

  test('binds if it keeps data, and needs no option if it is a client', () => {
    expect(joining(true, { bind: 'tcp://10.0.0.9:7101' })).not.toThrow();
    expect(joining(false, {})).not.toThrow();
  });

  test('gets an error that explains whether it is a member or a client, if its options do not match', () => {
    expect(joining(false, { bind: 'tcp://10.0.0.9:7101' })).toThrow(/"z" has no storage, so it is a client, and needs no bind/);
    expect(joining(true, { servers: {} })).toThrow(/"z" has a storage, so it may become a member, but bind is missing/);
    expect(joining(false, { servers: doors })).toThrow(
      /servers names "a", but with "join" a node gets the other addresses from the cluster/,
    );
  });
});
