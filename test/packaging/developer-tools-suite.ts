import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { Project } from './project.js';

/** Uses SQLite's child processes, its checkpoint thread and a group's thread, and then starts a turn that never ends. */
const WATCHED = `
  import { statSync, readdirSync } from 'node:fs';
  import { setTimeout as sleep } from 'node:timers/promises';
  import { DurableActor, durableActors } from 'synod/durable-actors';
  import { runNode } from 'synod/run';
  import { sqliteDatabase } from 'synod/sqlite';
  import { threads } from 'synod/threads';
  import { counter } from './counter.mjs';

  class Order extends DurableActor {
    pay() { this.send(Order, this.key).charge(); }
    async charge() { console.log('charging'); await new Promise(() => {}); }
  }
  const [shop, database] = [durableActors({ actors: { Order }, turnTimeout: 120_000 }), sqliteDatabase()];
  process.on('exit', (code) => console.log('exit code', code));
  const node = await runNode([shop, database, counter, threads(1, new URL('./counter.mjs', import.meta.url))]);
  const [db, long] = [node.of(database), { deadline: 60_000 }];
  const inChild = async (sql) => (await db.execute(sql, [], { ...long, timeout: 30_000 })).values.join();
  await db.execute('CREATE TABLE files (bytes BLOB)', [], long);
  for (let i = 0; i < 20; i++) await db.execute('INSERT INTO files VALUES (zeroblob(1000000))', [], long);
  const data = process.env.SYNOD_DATA;
  const isCheckpointed = (name) => name.endsWith('.sqlite') && statSync(data + '/' + name).size > 1e7;
  while (!readdirSync(data, { recursive: true }).some(isCheckpointed)) await sleep(20);
  const results = [await inChild('SELECT 7'), await inChild("INSERT INTO files VALUES ('x') RETURNING bytes"), await inChild('SELECT count(*) FROM files')];
  console.log('results', ...results, await node.of(counter).submit(5, long));
  await node.of(shop).Order('o-1', long).pay();
`;
const COUNTER = `
  import { group, multiPaxos, state } from 'synod';
  export const counter = group('counter', multiPaxos(), state({ initial: { total: 0 }, apply: (value, add) => (value.total += add), read: () => 0 }));
`;

/** Its cleanup lasts until SIGINT has arrived twice. */
const INTERRUPTED = `
  import { once } from 'node:events';
  import { runNode } from 'synod/run';
  import { counter } from './counter.mjs';

  await runNode([counter], () => async () => {
    // A terminal signals npm too. Doing so only now keeps the kernel from merging the two signals.
    process.kill(process.ppid, 'SIGINT');
    await once(process, 'SIGINT');
    console.log('cleaned up');
  });
  process.kill(process.pid, 'SIGINT');
`;

const JEST_TEST = `
  import { DurableActor, durableActors } from 'synod/durable-actors';
  import { testActors } from 'synod/durable-actors/testing';

  class Cache extends DurableActor {
    state = { value: null };
    async load() { this.state.value = await (await fetch('data:application/json,{"tags":[{"id":7}]}')).json(); }
    read() { return this.state.value; }
  }
  test('stores fetched JSON', async () => {
    const bed = await testActors(durableActors({ actors: { Cache } }));
    await bed.actors.Cache('k').load();
    expect(await bed.actors.Cache('k').read()).toEqual({ tags: [{ id: 7 }] });
  }, 60_000);
`;

const BUNDLED = `
  import { DurableActor, durableActors } from 'synod/durable-actors';
  import { runNode } from 'synod/run';
  import { sqliteDatabase } from 'synod/sqlite';

  class Counter extends DurableActor {
    state = { total: 0 };
    add() { return ++this.state.total; }
  }
  const [counters, database, long] = [durableActors({ actors: { Counter }, onDisk: true }), sqliteDatabase(), { deadline: 60_000 }];
  runNode([counters, database]).then(async (node) => {
    await node.of(database).batch(['CREATE TABLE IF NOT EXISTS runs (n)', 'INSERT INTO runs VALUES (10)'], long);
    const { values } = await node.of(database).execute('SELECT sum(n) FROM runs', [], { ...long, timeout: 30_000 });
    console.log('totals', await node.of(counters).Counter('k', long).add(), values.join());
    process.kill(process.pid, 'SIGKILL');
  });
`;

const STARTS = `
  import { runNode } from 'synod/run';
  import { counter } from './counter.mjs';
  await runNode([counter]);
  process.exit();
`;

/** Tests the tools of a developer's machine, in a project that has installed `synod`. */
export const developerToolsSuite = (installed: () => Promise<Project>): void => {
  let project: Project;

  beforeAll(async () => {
    project = await installed();
    await project.install('--ignore-scripts', 'esbuild', 'jest@30', 'lmdb@3');
    await project.write('counter.mjs', COUNTER);
  });

  test('run under node --watch, and reload during a turn', async () => {
    await project.write('watched.mjs', WATCHED);
    const program = project.start(['node', '--watch', 'watched.mjs'], { SYNOD_DATA: 'watched' });
    await program.prints(/charging|Failed running/);
    expect(program.output).toContain('results 7 x 21 5');
    await project.write('watched.mjs', "console.log('reloaded');");
    await program.prints('reloaded');
    expect(program.output).toMatch(/up to 1000 ms.*drainTimeout.*charge/);
    expect(program.output).toContain('exit code 0');
  });

  test('stop cleanly after one Ctrl-C under npm start', async () => {
    await project.write('interrupted.mjs', INTERRUPTED);
    await project.write('app/package.json', '{ "scripts": { "start": "exec node ../interrupted.mjs" } }');
    const program = project.start(['npm', 'start', '--prefix', 'app', '--no-update-notifier']);
    expect(await program.ending()).toEqual([0, expect.stringContaining('cleaned up')]);
  });

  test('store fetched JSON under Jest, from an ES module and from CommonJS', async () => {
    await project.write('jest/cache.test.mjs', JEST_TEST);
    await project.write('jest/cache.test.cjs', JEST_TEST.replace(/import (.+) from (.+);/g, 'const $1 = require($2);'));
    const jest = ['node', 'node_modules/jest/bin/jest.js', '--runInBand', '--cacheDirectory=jest-cache', '--roots=jest'];
    const program = project.start(jest, { NODE_OPTIONS: '--experimental-vm-modules' });
    expect(await program.ending()).toEqual([0, expect.stringContaining('2 passed')]);
  });

  test('recover actors on disk and SQLite in a CommonJS bundle', async () => {
    await project.write('bundled.mjs', BUNDLED);
    const options = '--bundle --platform=node --outfile=out/main.cjs --external:fs-native-extensions --external:classic-level';
    await project.execute('node_modules/.bin/esbuild', 'bundled.mjs', ...options.split(' '));
    for (const totals of ['totals 1 10', 'totals 2 20']) {
      const [, output] = await project.start(['node', 'out/main.cjs'], { SYNOD_DATA: 'bundled' }).ending();
      expect(output).toContain(totals);
    }
  });

  test('read an env file from Windows, and refuse a path that was not expanded', async () => {
    await project.write('starts.mjs', STARTS);
    const startWith = async (text: string) => {
      await project.write('node.env', text);
      return project.start(['node', '--env-file=node.env', 'starts.mjs']).ending();
    };
    const logged = `has the data directory ${join(project.folder, 'my volume/a')}\n`;
    expect(await startWith('\ufeff# Synod\r\nSYNOD_DATA="my volume" # mounted\r\n')).toEqual([0, expect.stringContaining(logged)]);
    expect(await startWith('SYNOD_DATA=~/volume\n')).toEqual([2, expect.stringContaining('SYNOD_DATA: the value starts with ~')]);
    expect(await readdir(project.folder)).not.toContain('~');
  });
};
