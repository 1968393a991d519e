import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { checkEntrance, isLoopback, portAccessOf } from '@synod/core/internal/text';
import type { AccessOptions, Environment } from '@synod/core/text';
import { expect, test } from 'vitest';
import { directory } from '../../support/machine.js';

const [SECRET, OTHER] = ['0123456789abcdef'.repeat(2), 'fedcba9876543210'.repeat(2)];

const keysOf = (env: Environment, options: AccessOptions = {}) =>
  portAccessOf('peer', options, env)
    .secret?.keys('tcp')
    .map((key) => Buffer.from(key).toString('hex'));

test('the key of a purpose is the same in every release, and differs from that of another purpose', () => {
  expect(keysOf({ SYNOD_SECRET: SECRET })).toEqual(['985b59172fce6a8ddea43fd97dadf736e993ff8d216602a34d73893fb7555b5a']);
  const { secret } = portAccessOf('peer', { secret: SECRET }, {});
  expect(secret?.keys('zmq-member')).not.toEqual(secret?.keys('zmq-client'));
});

test('a secret is the same in a variable, an option and a file with a byte order mark and a line break', async () => {
  const path = join(await directory(), 'secret');
  writeFileSync(path, `\ufeff${SECRET}\r\n`);
  const expected = keysOf({ SYNOD_SECRET: SECRET });
  expect(keysOf({ SYNOD_SECRET_FILE: path })).toEqual(expected);
  expect(keysOf({}, { secret: `${SECRET}\n` })).toEqual(expected);
  expect(keysOf({ SYNOD_SECRET: OTHER, SYNOD_SECRET_ALTERNATE_FILE: path })?.slice(1)).toEqual(expected);
});

test('the option secret replaces both variables', () => {
  expect(keysOf({ SYNOD_SECRET: OTHER, SYNOD_SECRET_ALTERNATE: OTHER }, { secret: SECRET })).toEqual(keysOf({ SYNOD_SECRET: SECRET }));
});

test.each<[Environment, AccessOptions, RegExp]>([
  [{ SYNOD_SECRET: SECRET.slice(1) }, {}, /^SYNOD_SECRET: found a secret that is too short; .* "openssl rand -hex 32"$/],
  [{ SYNOD_SECRET: ' ' }, {}, /^SYNOD_SECRET: found a secret that is too short/],
  [{ SYNOD_SECRET: SECRET, SYNOD_SECRET_ALTERNATE: SECRET.slice(1) }, {}, /^SYNOD_SECRET_ALTERNATE: found a secret that is too short/],
  [{ SYNOD_SECRET_ALTERNATE: SECRET }, {}, /^SYNOD_SECRET_ALTERNATE: found without SYNOD_SECRET/],
  [{ SYNOD_SECRET: SECRET, SYNOD_SECRET_FILE: '/run/secret' }, {}, /set only one of them/],
  [{ SYNOD_SECRET_FILE: SECRET }, {}, /^SYNOD_SECRET_FILE: found a name, which cannot be read/],
  [{ SYNOD_INSECURE: 'yes' }, {}, /^SYNOD_INSECURE: .* expected 1 for all ports, or some of peer, operator, redis/],
  [{ SYNOD_INSECURE: 'redis,7101' }, {}, /^SYNOD_INSECURE: /],
  [{}, { secret: '' }, /^secret: found a secret that is too short/],
  [{}, { secret: Buffer.from(SECRET) as never }, /^secret: found a value that is not a string/],
  [{}, { alternateSecret: SECRET }, /^alternateSecret: found without secret/],
  [{}, { insecure: 'false' as never }, /^insecure: found a string; expected true or false/],
])('the variables %j with the options %j are refused, without the secret in the message', (env, options, message) => {
  const read = () => portAccessOf('peer', options, env);
  expect(read).toThrow(expect.objectContaining({ code: 'BAD_CREDENTIALS', message: expect.stringMatching(message) }));
  expect(read).not.toThrow(SECRET.slice(1));
});

test.each([
  [undefined, []],
  ['', []],
  ['0', []],
  ['false', []],
  ['1', ['peer', 'operator', 'redis']],
  ['true', ['peer', 'operator', 'redis']],
  ['redis', ['redis']],
  ['peer, Operator', ['peer', 'operator']],
])('SYNOD_INSECURE=%s opens the ports %j', (SYNOD_INSECURE, open) => {
  expect((['peer', 'operator', 'redis'] as const).filter((port) => portAccessOf(port, {}, { SYNOD_INSECURE }).isInsecure)).toEqual(open);
});

test('printing the access settings does not reveal the secret', () => {
  const access = portAccessOf('peer', { secret: SECRET }, {});
  expect(inspect(access, { showHidden: true, depth: 9 }) + JSON.stringify(access)).not.toContain(SECRET);
});

test('only addresses and names of this machine count as loopback', () => {
  const loopback = ['127.0.0.1', '127.0.1.1', '::1', '::ffff:127.0.0.1', 'localhost', 'a.localhost'];
  const others = ['0.0.0.0', '::', '*', '', '10.127.0.1', '127.0.0.1.example.org', 'localhost.example.org', '::11'];
  expect([...loopback, ...others].filter(isLoopback)).toEqual(loopback);
});

test('the refusal of an open port names the secret, a command that makes one, and the opt-out', () => {
  const open = { port: 'peer', address: '0.0.0.0:7101', isLocal: false, isAuthenticated: false } as const;
  expect(() => checkEntrance(open, {})).toThrow(/0\.0\.0\.0:7101.*SYNOD_SECRET.*openssl rand -hex 32.*SYNOD_INSECURE=peer/);
});

test.each([
  '$(cat /run/secrets/synod-secret)',
  '"$(openssl rand -hex 32)" # the secret',
  '$(</run/secrets/the-secret-of-the-shop)',
  '`cat /run/secrets/the-secret-of-the-shop`',
  '<(pass show shop/production/synod-secret)',
  '$THE_SECRET_OF_THE_SHOP_IN_PRODUCTION',
  '$the_secret_of_the_shop_in_production',
  '$env:THE_SECRET_OF_THE_SHOP_IN_PRODUCTION',
  '%THE_SECRET_OF_THE_SHOP_IN_PRODUCTION%',
  '{{ .Values.secretOfTheShopInProduction }}',
  `$\{{ secrets.THE_SECRET_OF_THE_SHOP }}`,
  `the-shop-in-production-$\{SHOP_SECRET}`,
])('the secret %s is refused in a variable, a file and an option', async (secret) => {
  const path = join(await directory(), 'secret');
  writeFileSync(path, secret);
  for (const read of [() => keysOf({ SYNOD_SECRET: secret }), () => keysOf({ SYNOD_SECRET_FILE: path }), () => keysOf({}, { secret })])
    expect(read).toThrow('shell syntax that was not expanded');
});

test.each(['$2b$10$N9qo8uLOickgx2ZMRZoMye', 'k$(9x)`T%a%<($q}', '$uper$ecret'])('a secret may contain %s', (text) => {
  expect(keysOf({ SYNOD_SECRET: `${text}${SECRET}` })).toHaveLength(1);
});
