import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ConfigError, readConfig } from '../../packages/redis-store/src/config.js';

const node = (more: object = {}): object => ({ id: 'a', address: 'tcp://127.0.0.1:7101', ...more });
const file = (changes: object = {}): object => ({ cluster: 'demo', data: '.synod', nodes: [node()], ...changes });

/** Writes a file, and returns its path. */
const written = (contents: string | Buffer): string => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-config-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'kv.json');
  writeFileSync(path, contents);
  return path;
};

test.each<[string, object]>([
  ['in place of all settings', { redis: 'TOPSECRET' }],
  ['as a list', { redis: ['TOPSECRET'] }],
  ['as the token for operators', { nodes: [node({ operator: 'TOPSECRET' })] }],
  ['for certificates', { tls: 'TOPSECRET' }],
  ['at a node', { nodes: [node({ redis: 'TOPSECRET' })] }],
  ['in an object at a node', { nodes: [node({ redis: { requirepass: 'TOPSECRET' } })] }],
  ['in an object where a list belongs', { nodes: { a: { requirepass: 'TOPSECRET' } } }],
  ['of a NATS server', { transport: 'nats', servers: ['nats://shop:TOPSECRET@host'], nodes: [{ id: 'a' }] }],
  ['for a number', { redis: { timeout: 'TOPSECRET' } }],
  ['for a path', { redis: { tls: { key: '-----BEGIN TOPSECRET', cert: 'a' } } }],
])('a password %s is not printed in the error', (_, changes) => {
  const reading = (): unknown => readConfig(written(JSON.stringify(file(changes))));
  expect(reading).toThrow(ConfigError);
  expect(reading).not.toThrow('TOPSECRET');
});

test('a configuration may have any encoding that editors use, comments, and trailing commas', () => {
  const text = JSON.stringify(file()).replace('{', '{ // all nodes\r\n').replace(/\}$/, ',\r\n}\r\n');
  const path = written(Buffer.from(`\ufeff${text}`, 'utf16le'));
  expect(readConfig(path)).toMatchObject({ cluster: 'demo', nodes: [{ id: 'a' }] });
});

test('a Windows path keeps its backslashes', () => {
  const text = (path: string): string => JSON.stringify(file()).replace('".synod"', `"${path}" /* "\\d" */`);
  expect(() => readConfig(written(text('C:\\data')))).toThrow(/line 1, column \d+\. Double a backslash/);
  expect(() => readConfig(written(text('C:\\users')))).toThrow(/line 1, column \d+\. Double a backslash/);
  expect(() => readConfig(written(`{ "data": 'C:\\data' }`))).toThrow('line 1, column 11. Use straight double quotes');
  expect(readConfig(written(text('/C:\\\\data\\u0021'))).data).toBe('/C:\\data!');
});

test.each([
  [
    'at the top',
    '{ "redis": { "requirepass": "TOPSECRET" },\n"redis": {} }',
    '"redis" at line 2, column 1 repeats the key at line 1, column 3',
  ],
  ['in a list', '{ "nodes": [{ "id": "a" }, { "id": "b", "id": "c" }] }', '"id" at line 1, column 41 repeats the key at line 1, column 30'],
  ['with an escape', '{ "redis": { "users": { "a": "TOPSECRET", "\\u0061": "x" } } }', '"a" at line 1, column 43 repeats'],
])('a key that is repeated %s is refused', (_, text, message) => {
  expect(() => readConfig(written(text))).toThrow(message);
  expect(() => readConfig(written(text))).not.toThrow('TOPSECRET');
});

test('invalid JSON is reported with its position, but not with the text there', () => {
  expect(() => readConfig(written('{\n  "redis": { "requirepass": TOPSECRET } }'))).toThrow(
    /: is not JSON: syntax error at line 2, column 29$/,
  );
  expect(() => readConfig(written(Buffer.from('{ "cluster": "café" }', 'latin1')))).toThrow('it is not valid UTF-8 text. Save it as UTF-8');
  expect(() => readConfig(written('{ // “all”\n  “cluster”: "demo" }'))).toThrow(/line 2, column 3. Use straight double quotes/);
  expect(() => readConfig(written('\r\n'))).toThrow(/kv\.json: is empty; expected JSON$/);
});

test('a missing or invalid file is reported with its name', () => {
  expect(() => readConfig('/nowhere/kv.json')).toThrow('/nowhere/kv.json: cannot be read: ENOENT');
  const path = written('{}');
  renameSync(path, `${path}.txt`);
  expect(() => readConfig(path)).toThrow(/ENOENT.*; \S+kv\.json\.txt exists, so rename that file$/);
  expect(() => readConfig(new URL(import.meta.url).pathname)).toThrow('is not JSON');
});
