import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from 'vitest';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { nodeSqlite } from '../../packages/sqlite/dist/node-sqlite.js';
import { checksumsOfAllWrites } from './checksummed-writes.js';
import { buildDriver, nodeWithSqlite } from './driver.js';
import { databaseSuites } from './suites.js';
import { transcript } from './transcript.js';

const run = promisify(execFile);
const urlOf = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);
const hasAll = nodeSqlite() !== undefined;
/** A Node with all that is used of its SQLite. */
let node = process.execPath;

beforeAll(buildDriver, 600_000);

beforeAll(() => {
  node = nodeWithSqlite();
}, 600_000);

/** Runs this as if `better-sqlite3` were not installed, and returns what it prints. */
const without = async (text: string, by = node): Promise<unknown> => {
  const program = `
    const { Module } = await import('node:module');
    const find = Module._resolveFilename;
    Module._resolveFilename = (name, ...more) => {
      if (name === 'better-sqlite3') throw new Error('not installed');
      return find(name, ...more);
    };
    const { connect } = await import(${urlOf('../../../packages/sqlite/dist/load-driver.js')});
    ${text}`;
  const { stdout } = await run(by, ['--no-warnings', '--input-type=module', '-e', program], { maxBuffer: 2 ** 26 });
  return JSON.parse(stdout);
};

test('the SQLite of Node answers as better-sqlite3 does', async () => {
  const there = await without(`
    const { transcript } = await import(${urlOf('transcript.ts')});
    console.log(JSON.stringify(transcript(connect)));`);
  expect(there).toEqual(transcript(connect));
});

test('both drivers compute the same checksums', async () => {
  const there = await without(`
    const { checksumsOfAllWrites } = await import(${urlOf('checksummed-writes.ts')});
    console.log(JSON.stringify(checksumsOfAllWrites(9, 'ANALYZE')));`);
  expect(there).toEqual(checksumsOfAllWrites(9, 'ANALYZE'));
});

test('databases of the SQLite of Node keep all rules of state machines', async () => {
  const rules: string[] = [];
  databaseSuites({ describe: (_, body) => body(), it: (name) => void rules.push(name) });
  const kept = await without(`
    const { databaseSuites } = await import(${urlOf('suites.ts')});
    const rules = [];
    databaseSuites({ describe: (_, body) => body(), it: (name, body) => rules.push([name, body]) });
    const kept = [];
    for (const [name, body] of rules) kept.push(await body().then(() => name, (error) => error.stack));
    console.log(JSON.stringify(kept));`);
  expect(kept).toEqual(rules);
});

test.skipIf(hasAll)('without either, the error says what to install', async () => {
  const error = await without(
    `try { connect(':memory:'); } catch ({ code, message }) { console.log(JSON.stringify([code, message])); }`,
    process.execPath,
  );
  expect(error).toEqual(['MISSING_PACKAGE', expect.stringMatching(/Node 24\.16 or later.*npm install better-sqlite3/)]);
});
