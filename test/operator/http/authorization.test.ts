import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { portAccessOf } from '@synod/core/internal/text';
import { expect, test } from 'vitest';
import { type CredentialSettings, Credentials } from '../../../packages/operator/src/credentials.js';
import { type AccessLevel, refusalOf } from '../../../packages/operator/src/http/authorization.js';

const TOKEN = 'the-right-one';
const LOCAL = { host: 'localhost:7300' };

const { secret } = portAccessOf('operator', { secret: 'the-secret-of-this-test-0123456789' }, {});
const LEVELS: readonly AccessLevel[] = ['probe', 'public', 'read', 'action'];

interface Caller {
  readonly remoteAddress: string | undefined;
  readonly localAddress: string;
  readonly headers: IncomingHttpHeaders;
  readonly url?: string;
}

const HERE: Caller = { remoteAddress: '127.0.0.1', localAddress: '127.0.0.1', headers: LOCAL };
const REMOTE: Caller = { remoteAddress: '192.0.2.1', localAddress: '192.0.2.2', headers: LOCAL };
const REBOUND: Caller = { ...HERE, headers: { host: 'other-site.example:7300' } };

/** Returns the HTTP status of the refusal of a fake request, or 'allowed'. */
const statusOf = (level: AccessLevel, settings: CredentialSettings, { headers, url, ...socket }: Caller, isOnLoopback = false) =>
  refusalOf({ headers, url, socket } as IncomingMessage, level, { credentials: new Credentials(settings), isOnLoopback })?.status ??
  'allowed';

const verdict = (token: string | undefined, remoteAddress: string | undefined, headers: IncomingHttpHeaders) =>
  statusOf('action', { token, isInsecure: true }, { ...HERE, remoteAddress, headers });

const allowedLevels = (settings: CredentialSettings, caller: Caller, isOnLoopback = false): string =>
  LEVELS.filter((level) => statusOf(level, settings, caller, isOnLoopback) === 'allowed').join(' ');

const withBearer = (caller: Caller, token: string | undefined): Caller => ({
  ...caller,
  headers: { ...caller.headers, authorization: `Bearer ${token}` },
});

test.each<[string, CredentialSettings, string, string]>([
  ['no credentials', {}, 'probe public', 'probe public read'],
  ['a token', { token: TOKEN }, 'probe public', 'probe public read'],
  ['a secret', { secret }, 'probe public', 'probe public read'],
  ['the opt-out', { isInsecure: true }, 'probe public read', 'probe public read action'],
  ['the opt-out and a secret', { secret, isInsecure: true }, 'probe public read', 'probe public read action'],
  ['the opt-out and a token', { token: TOKEN, isInsecure: true }, 'probe public read', 'probe public read'],
])('a node with %s limits remote and local callers that have none', (_, settings, remote, local) => {
  expect([allowedLevels(settings, REMOTE), allowedLevels(settings, HERE)]).toEqual([remote, local]);
  expect(allowedLevels(settings, REBOUND)).toBe(remote);
  expect(allowedLevels(settings, REBOUND, true)).toBe('probe');
});

test("a request that a service mesh forwards from loopback to the pod's address is remote", () => {
  expect(allowedLevels({}, { ...REMOTE, remoteAddress: '127.0.0.6' })).toBe('probe public');
});

test.each<CredentialSettings>([{ secret }, { token: TOKEN }])(
  'the read-only token allows only reading, in a header or a query',
  (settings) => {
    const [token] = new Credentials(settings).readTokens;
    expect(allowedLevels(settings, withBearer(REMOTE, token))).toBe('probe public read');
    expect(allowedLevels(settings, { ...REMOTE, url: `/live?token=${token}` })).toBe('probe public read');
    expect(allowedLevels({ token: 'another-token' }, withBearer(REMOTE, token))).toBe('probe public');
    expect(allowedLevels({ ...settings, token: TOKEN }, { ...REMOTE, url: `/live?token=${TOKEN}` })).toBe('probe public');
  },
);

test('the token authorizes a request from any machine, host name or web page', () => {
  expect(verdict(TOKEN, '192.0.2.1', { authorization: `Bearer ${TOKEN}`, host: 'kv.test', origin: 'http://kv.test' })).toBe('allowed');
});

test.each([
  undefined,
  '',
  'Bearer',
  'Bearer ',
  'Bearer undefined',
  TOKEN,
  `Basic ${TOKEN}`,
  `Digest ${TOKEN}`,
  'Bearer the-right-on',
  'Bearer the-right-one1',
  'Bearer the-right-onE',
  'Bearer The-right-one',
  'Bearer the-right-oné',
])('with a token, the Authorization header %j is refused even from this machine', (authorization) => {
  expect(verdict(TOKEN, '127.0.0.1', { ...LOCAL, ...(authorization !== undefined && { authorization }) })).toBe(401);
});

test.each(['127.0.0.1', '127.8.9.10', '::1', '::ffff:127.0.0.1'])('with the opt-out, a request from %s is allowed', (address) => {
  expect(verdict(undefined, address, LOCAL)).toBe('allowed');
});

test.each([undefined, '10.0.0.1', '10.127.0.1', '12.7.0.1', '128.0.0.1', '0.0.0.0', '::', '::2', '::11', 'fe80::1', '::ffff:10.0.0.1'])(
  'with the opt-out, a request from %s is refused, whatever its headers claim',
  (address) => {
    expect(verdict(undefined, address, { ...LOCAL, authorization: 'Bearer undefined', 'x-forwarded-for': '127.0.0.1' })).toBe(401);
  },
);

test.each(['localhost', 'LOCALHOST:7300', '127.0.0.1:7300', '[::1]', '[::1]:7300'])('with the opt-out, the host %s is allowed', (host) => {
  expect(verdict(undefined, '127.0.0.1', { host })).toBe('allowed');
});

test.each<IncomingHttpHeaders>([
  {},
  { host: 'kv.test:7300' },
  { host: 'localhost.kv.test' },
  { host: 'notlocalhost' },
  { host: '127.0.0.1.kv.test' },
  { host: '10.0.0.1:7300' },
  { host: '[::2]:7300' },
  { ...LOCAL, origin: 'http://localhost:7300' },
  { ...LOCAL, origin: 'null' },
  { ...LOCAL, origin: '' },
  { ...LOCAL, 'sec-fetch-site': 'none' },
])('with the opt-out, a local request with the headers %j is refused, because a web page may have sent it', (headers) => {
  expect(verdict(undefined, '127.0.0.1', headers)).toBe(401);
});
