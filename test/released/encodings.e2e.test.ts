import { randomBytes } from 'node:crypto';
import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import * as codecs from '../../packages/core/src/replication/values/value-codecs.js';
import * as values from '../../packages/durable-actors/src/encoding/values.js';
import * as cipher from '../../packages/encryption/src/cipher.js';
import { ReleasedBuild } from './released-build.js';

const load = (path: string) => import(ReleasedBuild.of('be8dbbf7a').url(`packages/${path}.js`).href);
/** The codecs of 0.13, for programs with and without `reads`. */
const releasedCodecs = Object.values<typeof codecs.VALUE_CODECS>((await load('core/dist/replication/values/value-codecs')).VALUE_CODECS);
const releasedValues: typeof values = await load('durable-actors/dist/encoding/values');
const releasedCipher: typeof cipher = await load('encryption/dist/cipher');

const DATA = [{ count: 1 }, new Date(5), [-0], Object.assign(new Array(3), { 1: 1 }), Uint8Array.of(1), Buffer.of(1), new ArrayBuffer(1)];

test.each(DATA.map((data) => [data]))('0.13 decodes two references to %o as this release does, in a command and in an actor', (data) => {
  const batchOf = ({ command }: typeof codecs.VALUE_CODECS) => command.batch ?? expect.unreachable();
  const batch = batchOf(codecs.VALUE_CODECS).encodeAll([1, [data, data]]);
  const state = values.encodeValue('state', [data, data]);
  const decoded = [
    ...[codecs.VALUE_CODECS, ...releasedCodecs].map((each) => batchOf(each).decodeAll(batch)[1]),
    ...[values, releasedValues].map((each) => each.decodeValue(state)),
  ];
  for (const [first, second] of decoded as unknown[][]) expect([inspect(first), first === second]).toEqual([inspect(data), true]);
});

test('0.13 decrypts a ciphertext of any origin', () => {
  const keys = { current: 'one', keys: { one: randomBytes(32) } };
  for (const origin of Object.values(cipher.Origin)) {
    const bytes = new cipher.Cipher(keys).encrypt(Uint8Array.of(7), 'a record', origin);
    expect([...new releasedCipher.Cipher(keys).decrypt(bytes, 'a record')]).toEqual([7]);
  }
});
