import { createPrivateKey } from 'node:crypto';
import { silentLogger } from '@synod/core';
import { ClusterSecret } from '@synod/core/internal/text';
import { expect, test } from 'vitest';
import type { RefusalLog } from '../../packages/transport-zmq/src/refusal-log.js';
import { keysOfSecret } from '../../packages/transport-zmq/src/secret-keys.js';
import { toZ85 } from '../../packages/transport-zmq/src/z85.js';
import { ZapKeyAuthenticator } from '../../packages/transport-zmq/src/zap-key-authenticator.js';

/** The start of a private X25519 key in PKCS #8. */
const X25519_PREFIX = Buffer.from('302e020100300506032b656e04220420', 'hex');
const keyOf = (byte: number): Buffer => Buffer.alloc(32, byte);
const KEYS = { own: keyOf(1), oldNode: keyOf(2), newNode: keyOf(3), client: keyOf(4), otherClient: keyOf(5), unlisted: keyOf(6) };

const authenticator = (clients: readonly Buffer[] = [KEYS.client, KEYS.otherClient]): ZapKeyAuthenticator => {
  const nodes = new Map([
    ['a', [toZ85(KEYS.own)]],
    ['b', [toZ85(KEYS.oldNode), toZ85(KEYS.newNode)]],
  ]);
  const keys = { secretKey: '', publicKey: toZ85(KEYS.own), nodes, clients: new Set(clients.map((key) => toZ85(key))) };
  return new ZapKeyAuthenticator(keys, { record: () => {} } as unknown as RefusalLog, silentLogger);
};

const requestOf = (domain: string, key: Buffer): (string | Buffer)[] => ['1.0', 'id', domain, '127.0.0.1', 'identity', 'CURVE', key];

const statusOf = (zap: ZapKeyAuthenticator, request: readonly (string | Buffer)[]): string =>
  String(zap.answer(['route', '', ...request].map((part) => Buffer.from(part)))[4]);

const accepted = (zap: ZapKeyAuthenticator, domain: string): string[] =>
  Object.entries(KEYS).flatMap(([name, key]) => (statusOf(zap, requestOf(domain, key)) === '400' ? [] : [name]));

test('the node endpoint accepts only node keys, and the client endpoint only client keys, whatever was asked before', () => {
  const zap = authenticator();
  for (let round = 0; round < 2; round++) {
    expect(accepted(zap, 'bind')).toEqual(['own', 'oldNode', 'newNode']);
    expect(accepted(zap, 'door')).toEqual(['client', 'otherClient']);
  }
});

test('the keys of a revoked secret are refused at both endpoints, so the sockets behind a proxy refuse them too', () => {
  const values = ['new', 'old'].map((name) => name.repeat(11));
  const secret = new ClusterSecret(values[0]!, values[1]);
  const keys = keysOfSecret(secret, { isClient: false, admitsPlaintext: false });
  const zap = new ZapKeyAuthenticator(keys, { record: () => {} } as unknown as RefusalLog, silentLogger);
  const statusesAt = (domain: string, purpose: 'zmq-member' | 'zmq-client') =>
    secret.keys(purpose).map((key) => {
      const privateKey = createPrivateKey({ key: Buffer.concat([X25519_PREFIX, key]), format: 'der', type: 'pkcs8' });
      return statusOf(zap, requestOf(domain, Buffer.from(privateKey.export({ format: 'jwk' }).x!, 'base64url')));
    });
  const statuses = () => [...statusesAt('bind', 'zmq-member'), ...statusesAt('door', 'zmq-client')];
  expect(statuses()).toEqual(['200', '200', '200', '200']);
  secret.setRevoked(secret.fingerprints.slice(1));
  expect(statuses()).toEqual(['200', '400', '200', '400']);
});

test('an empty list of clients accepts no client', () => {
  expect(accepted(authenticator([]), 'door')).toEqual([]);
});

test.each([
  ['bind', KEYS.oldNode],
  ['door', KEYS.client],
])('at %s, a key that differs from a listed one in any byte is refused', (domain, listed) => {
  const zap = authenticator();
  expect(statusOf(zap, requestOf(domain, listed))).toBe('200');
  const statuses = [...listed].map((byte, i) => statusOf(zap, requestOf(domain, Buffer.from(listed).fill(byte ^ 1, i, i + 1))));
  expect(new Set(statuses)).toEqual(new Set(['400']));
});

test.each<[string, number, string | Buffer]>([
  ['another version', 0, '2.0'],
  ['an unknown domain', 2, 'other'],
  ['another mechanism', 5, 'PLAIN'],
  ['a longer key', 6, Buffer.alloc(36, 4)],
  ['an extra part', 7, 'extra'],
])('a request with a listed key and %s is rejected as malformed', (_, index, part) => {
  expect(statusOf(authenticator(), requestOf('door', KEYS.client).toSpliced(index, 1, part))).toBe('500');
});
