import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { initOptionOf } from '../../../packages/run/src/settings/development-setup.js';
import { directory } from '../../support/machine.js';

const decide = (parent: string, { env = {}, isAlone = true, execArgv = [] as string[] } = {}) => {
  const warnings: string[] = [];
  return [initOptionOf(env, { directory: join(parent, 'a'), isAlone }, (line) => warnings.push(line), execArgv), ...warnings];
};

test('a node waits for "synod init" if SYNOD_PEERS is set', async () => {
  const parent = await directory();
  expect([decide(parent), decide(parent, { env: { SYNOD_PEERS: 'a=127.0.0.1:7101' } })]).toEqual([[undefined], [false]]);
});

test('a single node waits beside the data of another node', async () => {
  const parent = await directory();
  mkdirSync(join(parent, 'web-1'));
  expect(decide(parent)).toEqual([undefined]);
  writeFileSync(join(parent, 'web-1/IDENTITY'), '');
  expect(decide(parent)).toEqual([false, expect.stringContaining('web-1 has the data of another node')]);
  expect(decide(parent, { isAlone: false })).toEqual([undefined]);
});

test('a node waits if its env file sets nothing', async () => {
  const parent = await directory();
  const file = join(parent, 'node.env');
  const execArgv = [`--env-file-if-exists=${file}`];
  expect(decide(parent, { execArgv })).toEqual([undefined]);
  writeFileSync(file, '# rendered from an empty template\n');
  expect(decide(parent, { execArgv })).toEqual([false, expect.stringContaining('node.env sets no variable')]);
  writeFileSync(file, 'PORT=8080\n');
  expect(decide(parent, { execArgv })).toEqual([undefined]);
});
