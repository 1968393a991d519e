import { FinalError } from '@synod/durable-actors';
import { expect, test } from 'vitest';
import { decodeError, encodeFailure, toMethodError } from '../../../packages/durable-actors/src/encoding/outcome.js';
import { decodeValue, encodeValue } from '../../../packages/durable-actors/src/encoding/values.js';

const headers = { authorization: 'Bearer secret' };
const transmit = (thrown: unknown) => decodeError(encodeFailure(toMethodError(thrown)));
const propertiesOf = (error: Error): object => {
  const { name: _name, code: _code, ...properties } = error as Error & { code: string };
  return properties;
};

test.each<[string, object, object]>([
  ['axios', { config: { auth: { password: 'secret' } }, request: { path: '/' }, response: { data: 'secret' } }, { status: 401 }],
  ['got', { options: { password: 'secret' } }, { timings: { start: 5 } }],
  ['undici', { headers: ['set-cookie', 'secret'] }, { statusCode: 503 }],
  ['superagent', { response: { headers, text: 'secret' } }, { status: 403 }],
  ['a client whose response has its request', { response: { status: 401, config: { auth: { password: 'secret' } } } }, {}],
  ['a client with pairs of headers', { headers: [['authorization', 'secret']] }, {}],
  ['a client with lines of headers', { headers: ['Authorization: secret'] }, {}],
  ['the AWS SDK', { $response: { body: 'secret' }, $responseBodyText: 'secret' }, { $metadata: { httpStatusCode: 400 } }],
])('an error of %s loses its request, response, headers and options, and keeps the rest', (_, exchange, own) => {
  expect(propertiesOf(transmit(Object.assign(new Error('failed'), exchange, own)))).toEqual(own);
});

test('an error loses the exchanges within its properties, and is not modified', () => {
  const attempts = [{ status: 401, headers, config: { headers, auth: 'secret' } }];
  expect(propertiesOf(transmit(Object.assign(new Error('failed'), { attempts })))).toEqual({ attempts: [{ status: 401 }] });
  expect(attempts[0]?.headers).toBe(headers);
});

test('an error keeps its own data, even under the names that HTTP clients use', () => {
  const own = {
    options: ['S', 'M'],
    request: 'r-17',
    response: { message: ['name is required'] },
    details: { request: { id: 17 }, headers: ['sku', 'price'] },
  };
  expect(propertiesOf(transmit(Object.assign(new Error('failed'), own)))).toEqual(own);
});

test('an error keeps only the listed headers', () => {
  const kept = { 'Retry-After': '30', 'x-ratelimit-remaining': '0' };
  const all = { ...headers, ...kept, 'x-tenant': 'secret' };
  const error = transmit(Object.assign(new Error('failed'), { headers: all, output: { headers: new Map(Object.entries(all)) } }));
  expect(propertiesOf(error)).toEqual({ headers: kept, output: { headers: new Map(Object.entries(kept)) } });
});

test('a FinalError keeps all its properties, also if a task throws it on', () => {
  const all = { response: { headers }, options: { size: 3 } };
  expect(propertiesOf(transmit(transmit(Object.assign(new FinalError('no'), all))))).toEqual(all);
});

test('a received error is encoded as a plain object wherever it is, and other instances are still refused', () => {
  const error = transmit(Object.assign(new Error('no'), { code: 'NO', at: new Date(5) }));
  const plain = { name: 'RefusedError', code: 'NO', message: 'no', at: new Date(5) };
  const around = (item: unknown) => ({ item, list: [1, item], map: new Map([['k', item]]), set: new Set([item]) });
  expect(decodeValue(encodeValue('state', around(error)))).toStrictEqual(around(plain));
  const cyclic: Record<string, unknown> = { error };
  cyclic.self = cyclic;
  for (const refused of [cyclic, { error, other: new Error('other') }])
    expect(() => encodeValue('state', refused)).toThrow(expect.objectContaining({ code: 'NOT_PLAIN_DATA' }));
});
