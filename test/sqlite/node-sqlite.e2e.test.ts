import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { checksumsOfAllWrites } from './checksummed-writes.js';
import { SCRIPTS } from './differential-scripts.js';
import { LARGE_INTEGERS, readLargeIntegers } from './large-integers.js';
import { databaseSuites } from './suites.js';
import { transcript } from './transcript.js';

const run = promisify(execFile);
const urlOf = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);

/** Runs a program as if `better-sqlite3` were not installed, and returns the JSON that it prints. */
const runWithoutAddon = async (text: string, flags: readonly string[] = []): Promise<unknown> => {
  const program = `
    const { Module } = await import('node:module');
    const find = Module._resolveFilename;
    Module._resolveFilename = (name, ...more) => {
      if (name === 'better-sqlite3') throw new Error('not installed');
      return find(name, ...more);
    };
    const { connect } = await import(${urlOf('../../packages/sqlite/dist/load-driver.js')});
    ${text}`;
  const { stdout } = await run(process.execPath, [...flags, '--no-warnings', '--input-type=module', '-e', program], { maxBuffer: 2 ** 26 });
  return JSON.parse(stdout);
};

test('node:sqlite returns the same results and errors as better-sqlite3', async () => {
  const there = await runWithoutAddon(`
    const { transcript } = await import(${urlOf('transcript.ts')});
    console.log(JSON.stringify(transcript(connect)));`);
  expect(there).toEqual(transcript(connect));
});

test('neither driver rounds an integer, and safe integers are numbers', async () => {
  const there = await runWithoutAddon(`
    const { readLargeIntegers } = await import(${urlOf('large-integers.ts')});
    console.log(JSON.stringify(await readLargeIntegers()));`);
  expect([there, await readLargeIntegers()]).toEqual([LARGE_INTEGERS, LARGE_INTEGERS]);
});

test('both drivers compute the same checksums', async () => {
  const there = await runWithoutAddon(`
    const { checksumsOfAllWrites } = await import(${urlOf('checksummed-writes.ts')});
    console.log(JSON.stringify(checksumsOfAllWrites(9, 'ANALYZE')));`);
  expect(there).toEqual(checksumsOfAllWrites(9, 'ANALYZE'));
});

test('a database on node:sqlite behaves like plain SQLite', async () => {
  const outcomes = (await runWithoutAddon(`
    const { offloaded, SCRIPTS, runInSqlite, runInSynod } = await import(${urlOf('differential-scripts.ts')});
    const outcomes = [];
    for (const script of [...Object.values(SCRIPTS), offloaded(SCRIPTS.pragmas)]) outcomes.push([await runInSynod(script), await runInSqlite(script)]);
    console.log(JSON.stringify(outcomes));`)) as readonly (readonly [unknown, unknown])[];
  expect(outcomes).toHaveLength(Object.keys(SCRIPTS).length + 1);
  for (const [replicated, plain] of outcomes) expect(replicated).toEqual(plain);
});

test('databases on node:sqlite pass the state machine conformance suite', async () => {
  const rules: string[] = [];
  databaseSuites({ describe: (_, body) => body(), it: (name) => void rules.push(name) });
  const kept = await runWithoutAddon(`
    const { databaseSuites } = await import(${urlOf('suites.ts')});
    const rules = [];
    databaseSuites({ describe: (_, body) => body(), it: (name, body) => rules.push([name, body]) });
    const kept = [];
    for (const [name, body] of rules) kept.push(await body().then(() => name, (error) => error.stack));
    console.log(JSON.stringify(kept));`);
  expect(kept).toEqual(rules);
});

test('without any driver, the error names the package to install', async () => {
  const error = await runWithoutAddon(
    `try { connect(':memory:'); } catch ({ code, message }) { console.log(JSON.stringify([code, message])); }`,
    ['--no-experimental-sqlite'],
  );
  expect(error).toEqual(['MISSING_PACKAGE', expect.stringMatching(/node:sqlite.*npm install better-sqlite3/)]);
});

test('node:sqlite is used where better-sqlite3 may not generate code', async () => {
  const program = `
    const { connect } = await import(${urlOf('../../packages/sqlite/dist/load-driver.js')});
    console.log(JSON.stringify(connect(':memory:').prepare('SELECT 1 AS one').get()));`;
  const { stdout } = await run(process.execPath, ['--disallow-code-generation-from-strings', '--input-type=module', '-e', program]);
  expect(JSON.parse(stdout)).toEqual({ one: 1 });
});
