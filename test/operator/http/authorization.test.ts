import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { expect, test } from 'vitest';
import { refusalOf } from '../../../packages/operator/src/http/authorization.js';

const TOKEN = 'the-right-one';
const LOCAL = { host: 'localhost:7300' };

/** Returns the HTTP status of the refusal of a fake request, or 'allowed'. */
const verdict = (token: string | undefined, remoteAddress: string | undefined, headers: IncomingHttpHeaders) =>
  refusalOf({ headers, socket: { remoteAddress } } as IncomingMessage, token)?.status ?? 'allowed';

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

test.each(['127.0.0.1', '127.8.9.10', '::1', '::ffff:127.0.0.1'])('without a token, a request from %s is allowed', (address) => {
  expect(verdict(undefined, address, LOCAL)).toBe('allowed');
});

test.each([undefined, '10.0.0.1', '10.127.0.1', '12.7.0.1', '128.0.0.1', '0.0.0.0', '::', '::2', '::11', 'fe80::1', '::ffff:10.0.0.1'])(
  'without a token, a request from %s is refused, whatever its headers claim',
  (address) => {
    expect(verdict(undefined, address, { ...LOCAL, authorization: 'Bearer undefined', 'x-forwarded-for': '127.0.0.1' })).toBe(403);
  },
);

test.each(['localhost', 'LOCALHOST:7300', '127.0.0.1:7300', '[::1]', '[::1]:7300'])('without a token, the host %s is allowed', (host) => {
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
])('without a token, a local request with the headers %j is refused, because a web page may have sent it', (headers) => {
  expect(verdict(undefined, '127.0.0.1', headers)).toBe(403);
});
