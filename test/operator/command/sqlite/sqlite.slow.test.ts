import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { memoryTransport, type RunningNode } from '@synod/core';
import { encrypted, encryptedStream } from '@synod/encryption';
import { operator } from '@synod/operator';
import { sqliteDatabase } from '@synod/sqlite';
import type { ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { run } from '../../../../packages/operator/src/command/run-cli.js';
import { connect } from '../../../../packages/sqlite/dist/load-driver.js';
import { directory } from '../../../support/machine.js';
import { RealTimeNodes } from '../../../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../../../support/single-node.js';
import { smallFileStorage } from '../../../support/small-file-storage.js';

const TOKEN = 'token-of-the-test';
const KEY = randomBytes(32);
const keys = { current: 'first', keys: { first: KEY } };
const shop = sqliteDatabase({ name: 'shop' });

interface Setup {
  readonly ids?: readonly string[];
  readonly parts?: readonly ContainerModule[];
  readonly isEncrypted?: boolean;
  readonly hasToken?: boolean;
}

interface Call {
  readonly input?: string | Buffer | Generator<string>;
  readonly isTTY?: boolean;
  readonly env?: NodeJS.ProcessEnv;
}

/** Starts nodes with operator ports, and returns a function that runs `synod sqlite …` against them. */
const cluster = async ({ ids = ['a'], parts = [], isEncrypted = false, hasToken = true }: Setup = {}) => {
  const folder = await directory();
  const urls: string[] = [];
  const nodes = new RealTimeNodes({
    ids,
    parts: (self, network) => {
      const storage = smallFileStorage(join(folder, self));
      const port = operator({ listen: '127.0.0.1:0', listening: (url) => void urls.push(url), ...(hasToken && { token: TOKEN }) });
      return [memoryTransport(network), isEncrypted ? encrypted(storage, keys) : storage, shop, port, ...parts];
    },
  });
  const node = (await nodes.startAll()).at(-1) as RunningNode;
  await node.of(shop).execute('SELECT 1', [], LONG_DEADLINE);
  const synod = async (args: readonly string[], { input = '', isTTY = false, env = {} }: Call = {}) => {
    const [out, errors]: [string[], string[]] = [[], []];
    const exit = await run(
      ['sqlite', ...args],
      { SYNOD_AT: urls.join(), SYNOD_TOKEN: TOKEN, ...env },
      {
        print: (line) => void out.push(line),
        printError: (line) => void errors.push(line),
        input: () => Object.assign(Readable.from(input), { isTTY }),
      },
    );
    return { exit, out, errors: errors.join('\n') };
  };
  const codeOf = async (args: readonly string[], call?: Call): Promise<unknown> =>
    JSON.parse((await synod([...args, '--json'], call)).out.at(-1) ?? '').error?.code;
  return { node, db: node.of(shop), synod, codeOf, url: urls[0], pathOf: (name: string) => join(folder, name) };
};

const contentsOf = (path: string): unknown => {
  const file = connect(path, { readonly: true });
  const queries = [
    'SELECT name, sql FROM sqlite_schema ORDER BY name',
    'SELECT rowid, quote(v) FROM t',
    'PRAGMA user_version',
    'PRAGMA journal_mode',
  ];
  const contents = queries.map((sql) => file.prepare(sql).raw().all());
  file.close();
  return contents;
};

test.each([false, true])('a file comes back unchanged from the cluster and from backups (encrypted: %s)', async (isEncrypted) => {
  const { node, synod, codeOf, pathOf } = await cluster({ ids: ['a', 'b', 'c'], isEncrypted });
  const source = connect(pathOf('app.sqlite'));
  source.exec(`
    CREATE TABLE t (v); CREATE INDEX by_type ON t (typeof(v)); CREATE VIEW every AS SELECT * FROM t; PRAGMA user_version = 3;
    INSERT INTO t VALUES (1), (1.0), (-9007199254740993), (9e999), (NULL), (''), ('größe'), (x''), (randomblob(150000))`);
  source.close();
  expect(await synod(['import', pathOf('app.sqlite')])).toMatchObject({ exit: 0, out: ['imported 9 rows into shop'] });
  expect(await codeOf(['import', pathOf('app.sqlite')])).toBe('SQLITE_MISUSE');

  const backup = pathOf('backup');
  await writeFile(backup, isEncrypted ? encryptedStream(node.backup(), keys) : node.backup());
  const env = { SYNOD_KEY: KEY.toString('base64') };
  expect(await synod(['export', pathOf('live.sqlite')])).toMatchObject({ exit: 0 });
  expect(await synod(['export', pathOf('old.sqlite'), '--from', backup], { env })).toMatchObject({ exit: 0 });
  for (const name of ['live.sqlite', 'old.sqlite']) expect(contentsOf(pathOf(name))).toEqual(contentsOf(pathOf('app.sqlite')));

  const again = ['export', pathOf('failed.sqlite'), '--from', backup];
  if (isEncrypted) {
    expect(await codeOf(again)).toBe('UNKNOWN_KEY');
    expect(await codeOf(again, { env: { SYNOD_KEY: randomBytes(32).toString('base64') } })).toBe('WRONG_KEY');
  }
  writeFileSync(backup, readFileSync(backup).subarray(0, -5));
  expect(await codeOf(again, { env })).toBe(isEncrypted ? 'STREAM_TRUNCATED' : 'BACKUP_TRUNCATED');
  expect(await codeOf(['export', pathOf('failed.sqlite'), '--from', pathOf('app.sqlite')])).toBe('NO_BACKUP');
  expect(await codeOf(['export', pathOf('failed.sqlite'), '--from', pathOf('missing')])).toBe('ENOENT');
  expect(await codeOf(['export', pathOf('live.sqlite')])).toBe('SQLITE_CANTOPEN');
  expect(readdirSync(pathOf('.')).filter((name) => name.startsWith('failed'))).toEqual([]);
});

test('the check of a large file is announced, because it shows no progress', async () => {
  const { synod, pathOf } = await cluster();
  const source = connect(pathOf('large.sqlite'));
  source.exec(
    'CREATE TABLE t (v); WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 350) INSERT INTO t SELECT zeroblob(100000) FROM n',
  );
  source.close();
  const announced = { exit: 0, errors: expect.stringMatching(/checking .+ for damage/) };
  expect(await synod(['import', pathOf('large.sqlite')])).toMatchObject(announced);
  expect(await synod(['export', pathOf('copy.sqlite')])).toMatchObject(announced);
});

test('an export during writes holds one state, with every acknowledged transaction', async () => {
  const { db, synod, pathOf } = await cluster();
  await db.batch(['CREATE TABLE t (n, padding)', 'INSERT INTO t VALUES (0, zeroblob(900000)), (0, zeroblob(900000))'], LONG_DEADLINE);
  const move = () => db.execute('UPDATE t SET n = n + 1', [], LONG_DEADLINE);
  await move();
  let isDone = false;
  const exported = synod(['export', pathOf('out')]).finally(() => (isDone = true));
  while (!isDone) await move();
  expect(await exported).toMatchObject({ exit: 0 });
  const file = connect(pathOf('out'), { readonly: true });
  expect(file.prepare('SELECT min(n) = max(n), min(n) > 0 FROM t').raw().get()).toEqual([1, 1]);
  file.close();
});

test('the shell runs scripts, queues transactions, and stops at the first error', async () => {
  const { db, synod, codeOf } = await cluster();
  const input = `CREATE TABLE t (id INTEGER PRIMARY KEY, v, parent REFERENCES t ON DELETE CASCADE);
    BEGIN; INSERT INTO t VALUES (1, 'a;\r\nb\x1b', NULL), (2, x'00ff', 1); COMMIT;
    BEGIN; DELETE FROM t; ROLLBACK;
    PRAGMA foreign_keys=OFF; REPLACE INTO t SELECT * FROM t WHERE id = 1; VACUUM;
    .tables
    SELECT v, parent, 9007199254740993 AS big FROM t`;
  expect(await synod(['shell'], { input })).toEqual({
    exit: 0,
    errors: '',
    out: ['t', 'v              parent  big', 'a;\\r\\nb\\u001b  NULL    9007199254740993', "x'00ff'        1       9007199254740993"],
  });
  expect(await synod(['shell'], { input: 'BEGIN; DELETE FROM t;\nINSERT INTO missing VALUES (1); COMMIT;\nDELETE FROM t;' })).toMatchObject(
    {
      exit: 1,
      errors: 'synod: line 2: no such table: missing',
    },
  );
  const select = "SELECT 'Käse' AS v;";
  expect((await synod(['shell'], { input: Buffer.from(`\ufeff${select}`) })).out).toEqual(['v', 'Käse']);
  expect((await synod(['shell'], { input: Buffer.from(select, 'latin1') })).errors).toContain('not valid UTF-8');
  expect(await codeOf(['shell', 'BEGIN; DELETE FROM t'])).toBe('SQLITE_MISUSE');
  expect(await codeOf(['shell', 'SAVEPOINT a; DELETE FROM t; ROLLBACK TO a'])).toBe('SQLITE_MISUSE');
  expect(await codeOf(['shell', 'INSERT INTO t (id) VALUES (1)'])).toBe('SQLITE_CONSTRAINT_PRIMARYKEY');

  const typed = await synod(['shell'], { input: 'SELEC 1;\nSELECT 2 AS\ntwo;\nDELETE FROM t\n', isTTY: true });
  expect(typed).toEqual({ exit: 0, out: ['two', '2'], errors: expect.stringContaining('SQLITE_ERROR: syntax error') });
  expect((await db.execute('SELECT count(*) FROM t')).values).toEqual([[2]]);

  // Reading all rows would take 2 TB.
  const endless = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT printf('%.1000000c', 'x') FROM n";
  expect(await codeOf(['shell', endless])).toBe('RESULT_TRUNCATED');
});

test('SQL needs a token, even from the same machine', async () => {
  const open = await cluster({ hasToken: false });
  expect(await open.synod(['shell', 'SELECT 1'])).toMatchObject({ exit: 0 });
  const guarded = await cluster();
  expect(await guarded.codeOf(['shell', 'SELECT 1'], { env: { SYNOD_TOKEN: 'another-token' } })).toBe('NOT_ALLOWED');
  for (const route of ['execute', 'import']) {
    const post = async (url: unknown) => (await fetch(`${url}/sqlite/${route}?database=shop`, { method: 'POST', body: '{}' })).status;
    expect([await post(open.url), await post(guarded.url)]).toEqual([401, 401]);
  }
});

test('one of several databases must be named', async () => {
  const named = sqliteDatabase({ name: 'named' });
  const { node, synod, codeOf, pathOf } = await cluster({ parts: [named] });
  await node.of(named).execute('CREATE TABLE t AS SELECT 5 AS v', [], LONG_DEADLINE);
  await writeFile(pathOf('backup'), node.backup());
  expect(await codeOf(['shell', 'SELECT 1'])).toBe('CALLED_WRONGLY');
  expect(await codeOf(['shell', 'SELECT 1', '--database', 'other'])).toBe('UNKNOWN_DATABASE');
  const unnamed = await synod(['export', pathOf('out'), '--from', pathOf('backup')]);
  expect(unnamed).toMatchObject({ exit: 2, errors: expect.stringContaining('name one of the databases') });
  expect(existsSync(pathOf('out'))).toBe(false);
  expect(await synod(['export', pathOf('out'), '--from', pathOf('backup'), '--database', 'named'])).toMatchObject({ exit: 0 });
  expect(contentsOf(pathOf('out'))).toContainEqual([[1, '5']]);
  expect((await synod(['import', '--help'])).out[0]).toMatch(/^synod sqlite import FILE/);
  expect(await synod(['improt'])).toMatchObject({ exit: 2, errors: expect.stringContaining('"synod sqlite import"?') });
});

test.each([
  ['quote', `${'x'.repeat(99_999)}\n`, /line \d+: a transaction may have \d+ bytes/],
  ['line', 'x'.repeat(100_000), /a line has more than 64000000 characters/],
])('a script is read only up to the limit if its %s does not end', async (_, chunk, message) => {
  const { synod } = await cluster();
  let unreadChunks = 1000;
  function* script(): Generator<string> {
    yield "SELECT '";
    for (; unreadChunks > 0; unreadChunks--) yield chunk;
  }
  expect((await synod(['shell'], { input: script() })).errors).toMatch(message);
  expect(unreadChunks).toBeGreaterThan(0);
});
