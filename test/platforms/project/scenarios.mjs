// Runs in a project that has installed the tarball. It needs only Node.js, so that it runs on every system.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { Child, freePort, request, until } from './processes.mjs';
import { WriteCounter } from './write-counter.mjs';

const IDS = ['a', 'b', 'c'];
const WRITES_PER_STEP = 40;

const newFolder = () => resolve(mkdtempSync('their data '));

const freePorts = async () => Object.fromEntries(await Promise.all(IDS.map(async (id) => [id, await freePort()])));

/** Returns the first code block of the installed guide that contains `text`. */
const guideBlockWith = (text) =>
  [...readFileSync('node_modules/synod/docs/guide/getting-started.md', 'utf8').matchAll(/^```\w*\n([\s\S]*?)^```$/gm)]
    .map(([, code]) => code)
    .find((code) => code.includes(text));

console.log(`${process.platform} ${process.arch}, Node.js ${process.version}`);

test("the guide's program keeps its total while a watcher restarts it after edits", async (t) => {
  const cwd = newFolder();
  const source = guideBlockWith('createServer(');
  const save = (change) => writeFileSync(join(cwd, 'server.mts'), source.replace('+= by', change));
  save('+= by');
  const [port, adminPort] = [await freePort(), await freePort()];
  const env = { PORT: port, SYNOD_OPERATOR: `127.0.0.1:${adminPort}` };
  const watcher = new Child(t, ['--watch', 'server.mts'], { cwd, env });
  const groupStatus = async () => JSON.parse(await request(adminPort, 'GET', '/status')).groups.counters;

  const expectWrite = async (total) => {
    await watcher.prints(/has started|REPLAY_DIFFERS/);
    await watcher.prints(/the total is now|REPLAY_DIFFERS/);
    assert.doesNotMatch(watcher.output, /REPLAY_DIFFERS/);
    assert.equal(await request(port, 'POST'), `total: ${total}, leader: a\n`);
  };
  const edit = async (change) => {
    // On Windows, the watcher kills the node. A person edits later than the snapshot that follows a write.
    const { applied } = await groupStatus();
    await watcher.until('the snapshot', async () => (await groupStatus()).snapshot >= applied);
    watcher.output = '';
    save(change);
  };
  await expectWrite(1);
  await edit('+= 10 * by');
  await expectWrite(11);
  await edit('+= 100 * by');
  await expectWrite(111);
});

for (const kind of ['value', 'sqlite'])
  test(`three nodes over TCP lose no write when the leader and then all are killed: ${kind}`, async (t) => {
    const [data, ports, peerPorts] = [newFolder(), await freePorts(), await freePorts()];
    const peers = IDS.map((id) => `${id}=127.0.0.1:${peerPorts[id]}`).join();
    const start = (id, ...flags) =>
      new Child(t, ['counter-node.mjs', kind, ...flags], {
        env: { SYNOD_NODE: id, SYNOD_PEERS: peers, SYNOD_DATA: data, SYNOD_OPERATOR: '127.0.0.1:0', PORT: ports[id] },
        stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      });
    const nodes = Object.fromEntries(IDS.map((id) => [id, start(id, '--init')]));
    const counter = new WriteCounter();
    const writeThrough = (id) => counter.write(WRITES_PER_STEP, () => request(ports[id], 'POST'));
    const checkTotals = async () => {
      for (const id of IDS) counter.check(await nodes[id].until(`the total of ${id}`, () => request(ports[id], 'GET')));
    };

    await checkTotals();
    await writeThrough('a');
    const leader = await nodes.a.until('a leader', () => request(ports.a, 'GET', '/leader'));
    await nodes[leader].kill();
    await writeThrough(IDS.find((id) => id !== leader));
    nodes[leader] = start(leader);
    await checkTotals();

    await Promise.all(IDS.map((id) => nodes[id].kill()));
    for (const id of IDS) nodes[id] = start(id);
    await checkTotals();
    await writeThrough('c');

    for (const id of IDS) nodes[id].process.disconnect();
    assert.deepEqual(await Promise.all(IDS.map((id) => nodes[id].exited)), [0, 0, 0]);
  });

test('the store loses no write when the leader and then all nodes are killed, and stops gracefully at Ctrl-C', async (t) => {
  const [cwd, ports, peerPorts] = [newFolder(), await freePorts(), await freePorts()];
  const nodes = IDS.map((id) => ({ id, address: `tcp://127.0.0.1:${peerPorts[id]}`, redis: `127.0.0.1:${ports[id]}` }));
  writeFileSync(join(cwd, 'store.json'), JSON.stringify({ cluster: 'platforms', data: 'data', nodes }));
  const command = [resolve('node_modules/synod/dist/redis-store/command.js'), 'start', '--config', 'store.json', '--verbose'];
  const start = async () => {
    const supervisor = new Child(t, ['--require', resolve('store-preload.cjs'), ...command], { cwd });
    await supervisor.prints(/Ctrl-C stops all nodes/);
    return supervisor;
  };
  /** Resolves with undefined if the command fails. It is never resent. */
  const call = async (id, ...words) => {
    const redis = new Redis(ports[id], '127.0.0.1', { retryStrategy: null, enableReadyCheck: false }).on('error', () => {});
    return redis
      .call(...words)
      .catch(() => undefined)
      .finally(() => redis.disconnect());
  };
  const counter = new WriteCounter();
  const writeThrough = (id) => counter.write(WRITES_PER_STEP, () => call(id, 'INCR', 'total'));

  const first = await start();
  const kill = (id) => process.kill(Number(new RegExp(`node ${id}  .*PID (\\d+)`).exec(first.output)[1]), 'SIGKILL');
  await writeThrough('a');
  const [, leader] = await first.until('a leader', async () => /synod_leader:(\w)\r/.exec(await call('a', 'INFO', 'synod')));
  const followers = IDS.filter((id) => id !== leader);
  kill(leader);
  await writeThrough(followers[0]);
  followers.forEach(kill);
  await first.exited;

  const second = await start();
  for (const id of IDS) counter.check(await second.until(`the total of ${id}`, () => call(id, 'GET', 'total')));
  await counter.write(WRITES_PER_STEP, () => call(leader, 'EVAL', "return redis.call('INCR', KEYS[1])", 1, 'total'));
  second.process.stdin.write('\n');
  assert.equal(await second.exited, 0);
  await until('the last line', () => second.output.endsWith('stopped\n'));
  assert.equal(second.output.match(/a node exits with 0/g)?.length, IDS.length);
});
