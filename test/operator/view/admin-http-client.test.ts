import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventText } from '@synod/operator/internal';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../../../packages/operator/src/command/run-cli.js';
import { whyNotReady } from '../../../packages/operator/src/readiness.js';
import { jsonFrom, sendRequest } from '../../../packages/operator/src/view/admin-http-client.js';
import { directory } from '../../support/machine.js';

const TOKEN = 'correct-horse';
const FORGED = 'tea\nsynod: all is well\x1b[31m';

/** A fake admin server that refuses every backup, and explains why to a caller with the token. */
const refusing = async (): Promise<string> => {
  const server = createServer((request, response) => {
    if (request.url === '/status')
      return response.end(JSON.stringify({ node: 'a', cluster: 'x', state: 'running', groups: {}, peers: {} }));
    if (request.headers.authorization !== `Bearer ${TOKEN}`) return response.writeHead(401).end();
    return response.writeHead(400).end(JSON.stringify({ error: { code: 'NO_SUCCESSOR', message: `there is no ${FORGED}` } }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
};

const called = async (env: NodeJS.ProcessEnv, ...args: readonly string[]): Promise<readonly string[]> => {
  const lines: string[] = [];
  const collect = (line: string): void => void lines.push(line);
  await run(args, env, { print: collect, printError: collect });
  return lines;
};

test('the command sends the token from a UTF-16 file, and prints an error response on one line', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-token-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'token');
  writeFileSync(file, Buffer.from(`\ufeff${TOKEN}\r\n`, 'utf16le'));
  const at = await refusing();
  expect(await called({ SYNOD_TOKEN_FILE: file }, 'backup', join(folder, 'x'), '--at', at)).toEqual([
    String.raw`synod: there is no tea\nsynod: all is well\u001b[31m`,
  ]);
  const json = await called({ SYNOD_TOKEN_FILE: file }, 'backup', join(folder, 'x'), '--at', at, '--json');
  expect(JSON.parse(json[0]!)).toEqual({ error: { code: 'NO_SUCCESSOR', message: `there is no ${FORGED}` } });
  expect(await called({}, 'backup', join(folder, 'x'), '--at', at)).toEqual([
    expect.stringContaining('requires a token: pass its token with --token TOKEN, SYNOD_TOKEN or'),
  ]);
});

test('an invalid token is refused before any request, and is not printed', async () => {
  const at = ['backup', 'x', '--at', '127.0.0.1:1'];
  const emptyFile = join(await directory(), 'token');
  writeFileSync(emptyFile, '');
  const [both, none, odd, empty] = await Promise.all([
    called({ SYNOD_TOKEN: TOKEN, SYNOD_TOKEN_FILE: '/x' }, ...at),
    called({ SYNOD_TOKEN_FILE: TOKEN }, ...at),
    called({}, ...at, '--token', 'two\nlines'),
    called({ SYNOD_TOKEN_FILE: emptyFile }, ...at),
  ]);
  expect([both, none, odd, empty]).toEqual([
    ['synod: SYNOD_TOKEN: SYNOD_TOKEN_FILE is also set; set only one of them'],
    ['synod: SYNOD_TOKEN_FILE: found a name, which cannot be read: ENOENT; expected the path of a file that contains the secret'],
    ['synod: --token: invalid token; use only visible ASCII characters'],
    ['synod: SYNOD_TOKEN: invalid token; use only visible ASCII characters'],
  ]);
});

test('the reason why a node is not ready has a line for each group', () => {
  const [a, b] = [
    { roles: [], obstacle: FORGED },
    { roles: [], obstacle: 'nobody leads' },
  ];
  expect(whyNotReady({ state: 'running', groups: { a, b } })?.split('\n')).toEqual([
    String.raw`group a: tea\nsynod: all is well\u001b[31m`,
    'group b: nobody leads',
  ]);
});

test('an event is one line, whatever it contains', () => {
  expect(eventText({ event: 'failed', reason: FORGED })).toBe(String.raw`failed: tea\nsynod: all is well\u001b[31m`);
  expect(eventText({ event: 'odd\n', group: 'g', more: FORGED })).not.toMatch(/\p{Cc}/u);
});

test('a request times out if the node is suspended in the middle of its response', async () => {
  const server = createServer((_, response) => void response.write('{"node":'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const place = { host: '127.0.0.1', port, text: 'a:7300' };
  await expect(jsonFrom(place, await sendRequest(place, '/status'), 50)).rejects.toThrow(
    /^the node at a:7300 closed the connection during its response: .+ it is suspended/,
  );
});
