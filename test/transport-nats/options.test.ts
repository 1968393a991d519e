import { credsAuthenticator, nkeyAuthenticator, nkeys } from '@nats-io/transport-node';
import { ConfigurationError, colocated } from '@synod/core';
import type { NatsOptions } from '@synod/transport-nats';
import { describe, expect, test } from 'vitest';
import { NatsTransport } from '../../packages/transport-nats/src/nats-transport.js';
import { checkOptions } from '../../packages/transport-nats/src/options.js';
import { authority } from '../support/certificates.js';
import { operator } from './server-configuration.js';

const servers = 'nats://10.0.0.1:4222';
const seed = new TextDecoder().decode(nkeys.createUser().getSeed());
const { creds } = await operator();
const tls = { ca: 'PEM' };

const make = (options: unknown, cluster = 'test') =>
  new NatsTransport({ self: 'a', cluster, topology: colocated(['a', 'b', 'c']) }, options as NatsOptions);

const refusal = (options: unknown, cluster?: string): ConfigurationError => {
  try {
    make(options, cluster);
  } catch (error) {
    if (error instanceof ConfigurationError) return error;
    throw error;
  }
  throw new Error('accepted');
};

describe('the options are accepted for', () => {
  test.each<[string, NatsOptions]>([
    ['one server', { servers }],
    ['several servers', { servers: [servers, 'nats://10.0.0.2:4222'] }],
    ['a list with commas', { servers: `${servers}, nats://10.0.0.2:4222,10.0.0.3,` }],
    ['a server without scheme and port', { servers: 'nats.example.org' }],
    ['IPv6 addresses', { servers: ['nats://[::1]:4222', '[fe80::1]'] }],
    ['a server that asks for TLS', { servers: 'tls://nats.example.org' }],
    ['certificates', { servers, tls }],
    ['explicit plain text', { servers, tls: null }],
    ['a user and a password', { servers, user: 'synod', pass: 'secret' }],
    ['a user that needs no password', { servers, user: 'synod' }],
    ['a token', { servers, token: 'secret' }],
    ['an nkey', { servers, nkey: seed }],
    ['the contents of a credentials file', { servers, creds }],
    ['an authenticator', { servers, authenticator: nkeyAuthenticator(new TextEncoder().encode(seed)) }],
    ['limits', { servers, maxFrameBytes: 8 * 1024 * 1024, queueBytes: 8 * 1024 * 1024, heartbeat: 100 }],
  ])('%s', (_, options) => {
    expect(make(options)).toBeInstanceOf(NatsTransport);
  });

  test.each(['synod', 'prod.eu', 'a b', '*', '>', 'über', 'x'.repeat(512)])('the cluster name %j', (cluster) => {
    expect(make({ servers }, cluster)).toBeInstanceOf(NatsTransport);
  });
});

describe('the error names the problem and the remedy for', () => {
  test.each<[string, unknown, string, RegExp]>([
    ['nothing at all', {}, 'BAD_OPTION', /neither servers nor connection is given\. Set servers/],
    ['no server', { servers: [] }, 'BAD_SERVER', /at least one server: nats:\/\//],
    ['a server that is not a string', { servers: 4222 }, 'BAD_SERVER', /servers holds 4222; allowed: nats:\/\//],
    ['another protocol', { servers: 'ws://10.0.0.1' }, 'BAD_SERVER', /"ws:\/\/10\.0\.0\.1"; allowed: nats:\/\//],
    ['a server with a path', { servers: 'nats://10.0.0.1/synod' }, 'BAD_SERVER', /allowed: nats:\/\//],
    ['a port that does not exist', { servers: 'nats://10.0.0.1:70000' }, 'BAD_SERVER', /a port from 1 to 65535/],
    ['a list without servers', { servers: ' , ' }, 'BAD_SERVER', /allowed: nats:/],
    ['a password with a comma', { servers: 'nats://me:secret,x@10.0.0.1' }, 'BAD_SERVER', /"<user>@<host>"/],
    ['a user in a server', { servers: 'nats://me:secret@10.0.0.1' }, 'BAD_SERVER', /Use the options user and pass/],
    ['two authentication methods', { servers, user: 'synod', token: 'x' }, 'BAD_OPTION', /user and token are given\. Use only one/],
    ['a password without a user', { servers, pass: 'secret' }, 'BAD_OPTION', /pass is given without user/],
    ['an empty token', { servers, token: '' }, 'BAD_OPTION', /token is empty or not a string/],
    ['a user that is not a string', { servers, user: 7 }, 'BAD_OPTION', /user is empty or not a string/],
    ['an invalid nkey', { servers, nkey: 'secret' }, 'BAD_OPTION', /nkey is not an nkey seed/],
    [
      'the path of a credentials file',
      { servers, creds: './secret.creds' },
      'BAD_OPTION',
      /creds does not contain a user JWT.*not its path/,
    ],
    ['an authenticator that is not a function', { servers, authenticator: 'x' }, 'BAD_OPTION', /authenticator is not a function/],
    ['TLS that is not an object', { servers, tls: true }, 'BAD_OPTION', /tls is true; expected an object/],
    ['plain text with a server that is to use TLS', { servers: 'tls://localhost', tls: null }, 'BAD_OPTION', /tls is null, .* tls:\/\//],
    ['an option that does not exist', { servers, server: servers }, 'BAD_OPTION', /unknown option "server"\. The options are servers, tls/],
    ['an empty password', { servers, user: 'synod', pass: '' }, 'BAD_OPTION', /pass is empty/],
    ['a token and an nkey', { servers, token: 'secret', nkey: seed }, 'BAD_OPTION', /token and nkey are given/],
    ['credentials and an authenticator', { servers, creds, authenticator: () => {} }, 'BAD_OPTION', /creds and authenticator are given/],
    ['a TLS option together with a connection', { connection: {}, tls }, 'BAD_OPTION', /unknown option "tls"/],
    ['a limit out of bounds', { servers, maxFrameBytes: 1 }, 'BAD_OPTION', /maxFrameBytes is 1; allowed: .* from 1024 to/],
    ['a limit that is not a number', { servers, heartbeat: '1s' }, 'BAD_OPTION', /heartbeat is "1s".* ms/],
    ['a queue too small for one frame', { servers, queueBytes: 4096 }, 'BAD_OPTION', /queueBytes is 4096.*maxFrameBytes/],
    ['a connection and servers', { connection: {}, servers }, 'BAD_OPTION', /Set only one of them/],
    ['a string as the connection', { connection: 'nats' }, 'BAD_OPTION', /connection has no publish, .*Pass the result of connect\(\)/],
    ['a promise of a connection', { connection: Promise.resolve() }, 'BAD_OPTION', /connection has no publish/],
    ['no connection', { connection: null }, 'BAD_OPTION', /connection has no publish/],
    [
      'credentials together with a connection',
      { connection: {}, token: 'x' },
      'BAD_OPTION',
      /unknown option "token"\. The options are connection/,
    ],
  ])('%s', (_, options, code, message) => {
    const error = refusal(options);
    expect(error.code).toBe(code);
    expect(error.message).toMatch(message);
    expect(error.message).not.toContain('secret');
  });

  test.each(['', 'x'.repeat(513), '\ud800'])('the cluster name %j', (cluster) => {
    expect(refusal({ servers }, cluster)).toMatchObject({ code: 'BAD_CLUSTER_NAME', message: expect.stringContaining('1 to 512 bytes') });
  });
});

test('certificates() lists the client certificate and the authority, and skips unreadable files', async () => {
  const { certificate: ca, issue } = await authority();
  const { certificate: cert, key } = await issue('a', 'client');
  expect(
    make({ servers, tls: { cert, key, ca } })
      .certificates?.()
      .map(({ name }) => name),
  ).toEqual(['tls.cert', 'tls.ca']);
  expect(
    make({ servers, tls: { certFile: '/nowhere', ca } })
      .certificates?.()
      .map(({ name }) => name),
  ).toEqual(['tls.ca']);
  expect(make({ servers }).certificates).toBeUndefined();
});

test.each<[string, (text: string) => string]>([
  ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['a byte order mark', (text) => `\ufeff${text}`],
  ['spaces around each line', (text) => text.replaceAll('\n', ' \t\n  ')],
  ['no final line break', (text) => text.replace(/(END USER NKEY SEED-+).*/s, '$1').trimEnd()],
])('credentials and seeds that were saved with %s give the same login', (_, save) => {
  const login = (secret: { creds: string } | { nkey: string }) =>
    checkOptions({ servers, ...secret }).access!.login().authenticator!('nonce');
  expect(login({ creds: save(creds) })).toEqual(credsAuthenticator(Buffer.from(creds))('nonce'));
  expect(login({ nkey: save(`${seed}\n`) })).toEqual(nkeyAuthenticator(Buffer.from(seed))('nonce'));
});
