import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { deploymentIn } from '../../packages/run/src/node-settings.js';
import { checkedRead } from '../../packages/run/src/settings/checked-read.js';
import { envMistakes } from '../../packages/run/src/settings/env-mistakes.js';
import { type Environment, NODE_VARIABLES } from '../../packages/run/src/settings/variables.js';
import { directory } from '../support/machine.js';

/** Returns the warnings. `data` replaces the node's directory. */
const warningsFor = async (env: Environment, data?: string): Promise<string> => {
  const lines: string[] = [];
  await checkedRead(
    env,
    [...NODE_VARIABLES, 'NODE_ENV'],
    () => deploymentIn(env),
    ({ settings }) => data ?? settings.directory,
    (line) => lines.push(line),
  );
  return lines.join('\n');
};

test.each<[Environment, string]>([
  [{ SYNOD_DATA: '"/data"' }, 'SYNOD_DATA: the value has quotes'],
  [{ SYNOD_DATA: " '/data'\r" }, 'has quotes'],
  [{ SYNOD_DATA: '“/data”' }, 'has quotes'],
  [{ SYNOD_DATA: '/data # the volume' }, 'ends in a comment'],
  [{ SYNOD_DATA: '~/data' }, 'starts with ~'],
  [{ SYNOD_DATA: '/home/$USER/data' }, 'not expanded'],
  [{ SYNOD_DATA: '%APPDATA%\\shop' }, 'not expanded'],
  [{ SYNOD_DATA: '/data;' }, 'punctuation'],
  [{ NODE_ENV: '"production"' }, 'NODE_ENV: the value has quotes'],
  [{ SYNOD_SEEDS: '$(HOST):7101' }, 'SYNOD_SEEDS: the value has a $ variable'],
])('%j is refused on a new node, and only reported on one with data', async (env, cause) => {
  const data = await directory();
  await expect(warningsFor(env, data)).rejects.toThrow(cause);
  writeFileSync(join(data, 'log'), 'entries');
  const warnings = await warningsFor(env, data);
  expect(warnings).toContain(cause);
  expect(warnings).toContain(`keeps using ${data}`);
});

test.each<[Environment, string]>([
  [{ SYNOD_DATA: '/data\rSYNOD_CLUSTER=shop' }, 'SYNOD_CLUSTER: not set, because it is part of the value of SYNOD_DATA'],
  [{ LOG_LEVEL: 'infoSYNOD_NODE=b' }, 'SYNOD_NODE: not set, because it is part of the value of LOG_LEVEL'],
  [{ SYNOD_TOKEN: 'a-long-secretSYNOD_NODE=b' }, 'line endings'],
  [{ '\ufffd\ufffdS': '' }, 'UTF-16'],
  [{ '\ufeffSYNOD_DATA': '/data' }, 'SYNOD_DATA: not set, because a byte order mark'],
  [{ 'export SYNOD_TOKEN': 'a-long-secret' }, 'SYNOD_TOKEN: not set, because spaces or other text'],
  [{ '[node]\nSYNOD_DATA': '/data' }, 'SYNOD_DATA: not set'],
])('%j leaves a variable unset, which is also refused on a node with data', async (env, cause) => {
  const data = await directory();
  await expect(warningsFor(env, data)).rejects.toThrow(cause);
  writeFileSync(join(data, 'log'), 'entries');
  await expect(warningsFor(env, data)).rejects.toThrow(`Earlier starts have used ${data}`);
});

test('a file of --env-file is checked for variables that its CR line endings hide', async () => {
  const file = join(await directory(), 'node.env');
  const messagesFor = (ending: string, ...execArgv: string[]) => {
    writeFileSync(file, ['# The node', 'SYNOD_NODE=b', '# SYNOD_DATA=/old', ''].join(ending));
    return envMistakes({}, NODE_VARIABLES, execArgv).map(({ message }) => message);
  };
  const refusal = [`SYNOD_NODE: not set, although ${file} has it. Save that file with LF or CRLF line endings`];
  expect(messagesFor('\r', '--import', 'tsx', `--env-file=${file}`)).toEqual(refusal);
  expect(messagesFor('\r', '--env-file-if-exists', file, '--env-file-if-exists=/nowhere')).toEqual(refusal);
  expect(messagesFor('\r\n', `--env-file=${file}`)).toEqual([]);
});

test('quoted peers get advice on the quotes instead of SYNOD_ADDRESS', async () => {
  await expect(warningsFor({ SYNOD_NODE: 'a', SYNOD_PEERS: '"a=h:1,b=h:2"' })).rejects.toThrow(/^SYNOD_PEERS: the value has quotes[^\n]*$/);
});

test.each<Environment>([
  { SYNOD_DATA: ' /data \r', SYNOD_CLUSTER: 'shop\r' },
  { SYNOD_DATA: "/home/o'neil/c#/my data" },
  { SYNOD_DATA: 'C:\\Users\\RUNNER~1\\c$\\data' },
  { npm_lifecycle_script: 'SYNOD_NODE=a node a.js & env "SYNOD_DATA=b" MY_SYNOD_NODE=b node b.js' },
  { SYNOD_TOKEN: '~pa$sword#1;' },
  { '# SYNOD_DATA': '/old', OLD_SYNOD_DATA: '"/old"', SYNOD_PORT: '"80"' },
])('%j is accepted without a warning', async (env) => {
  expect(await warningsFor(env)).toBe('');
});

test('a quoted secret is reported without its value', async () => {
  const warnings = await warningsFor({ SYNOD_TOKEN: '"a-long-secret"' });
  expect(warnings).toContain('SYNOD_TOKEN: the value has quotes');
  expect(warnings).not.toContain('a-long-secret');
});

test('a new node accepts an absolute path with an unusual name once that folder exists', async () => {
  const SYNOD_DATA = join(await directory(), 'disk #2');
  await expect(warningsFor({ SYNOD_DATA })).rejects.toThrow('comment');
  mkdirSync(SYNOD_DATA);
  expect(await warningsFor({ SYNOD_DATA })).toContain(join(SYNOD_DATA, 'a'));
});

test("a program's own files below a misread relative path count as data", async () => {
  const SYNOD_DATA = relative('.', join(await directory(), 'data # volume'));
  mkdirSync(SYNOD_DATA);
  await expect(warningsFor({ SYNOD_DATA })).rejects.toThrow('comment');
  writeFileSync(join(SYNOD_DATA, 'log'), 'entries');
  expect(await warningsFor({ SYNOD_DATA })).toContain('comment');
});
