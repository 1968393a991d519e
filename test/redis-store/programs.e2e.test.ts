import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { WAIT_TIMEOUT_MS } from '../support/probe.js';
import { Workshop } from './support/program.js';

let workshop: Workshop;

beforeEach(async () => {
  workshop = await Workshop.open();
});

afterEach(() => workshop.close());

describe('npm start', () => {
  test('prints the addresses and the leader; stops cleanly on SIGINT; finds its data when started again', async () => {
    const first = workshop.program('start.js', '--config', workshop.configFile);
    await first.prints('Ctrl-C stops all nodes');
    for (const [i, id] of ['a', 'b', 'c'].entries()) expect(first.output).toContain(`node ${id}  Redis on 127.0.0.1:${workshop.ports[i]}`);
    expect(first.output).toMatch(/node [abc] leads/);
    expect(await workshop.cli(workshop.ports[0]!, 'SET', 'greeting', 'hello')).toBe('OK');
    expect(await workshop.cli(workshop.ports[1]!, 'GET', 'greeting')).toBe('hello');
    first.child.kill('SIGINT');
    expect(await first.code).toBe(0);
    expect(first.output).toMatch(/stopped\n$/);
    const second = workshop.program('start.js', '--config', workshop.configFile);
    await second.prints('leads; data');
    expect(await workshop.cli(workshop.ports[2]!, 'GET', 'greeting')).toBe('hello');
    second.child.kill('SIGTERM');
    expect(await second.code).toBe(0);
  });

  test('reports the PID and addresses of a store that is already running', async () => {
    const holder = workshop.program('start.js', '--config', workshop.configFile);
    await holder.prints('leads; data');
    const [code, output] = await workshop.program('start.js', '--config', workshop.configFile).ending();
    expect(code).toBe(1);
    const redis = workshop.ports.slice(0, 3).map((port) => `127.0.0.1:${port}`);
    expect(output).toContain(
      `The store did not start. It is already running on the data in ${join(workshop.directory, 'data')}: PID ${holder.child.pid}, Redis on ${redis.join(', ')}. Use it, or stop it`,
    );
  });

  test('reports the next leader when one dies, and how many nodes are left', async () => {
    const start = workshop.program('start.js', '--config', workshop.configFile);
    await start.prints('Ctrl-C stops all nodes');
    const lastLeader = () => [...start.output.matchAll(/node ([abc]) leads(?:;| now\n)/g)].at(-1)?.[1];
    const leader = lastLeader();
    const [, pid] = new RegExp(`node ${leader} .*PID (\\d+)`).exec(start.output)!;
    process.kill(Number(pid), 'SIGKILL');
    await expect.poll(lastLeader).not.toBe(leader);
    await start.prints(`node ${leader} ended (SIGKILL)\n  2 of 3 voting nodes run here, and 2 are needed: the store is still available\n`);
  });

  test('counts nodes that were restarted with the suggested command', async () => {
    const start = workshop.program('start.js', '--config', workshop.configFile);
    await start.prints('Ctrl-C stops all nodes');
    const kill = (node: string): void =>
      void process.kill(Number(new RegExp(`node ${node} .*PID (\\d+)`).exec(start.output)?.[1]), 'SIGKILL');
    kill('a');
    await start.prints(/to start it again: {2}node \S+main\.js --node a --config /);
    await workshop.program('main.js', '--node', 'a', '--config', workshop.configFile).prints('node a serves');
    kill('b');
    await start.prints('node b ended (SIGKILL)\n  2 of 3 voting nodes run here, and 2 are needed: the store is still available\n');
  });

  test('reports externally restarted nodes when it stops, and at the next start', async () => {
    const start = workshop.program('start.js', '--config', workshop.configFile);
    await start.prints('Ctrl-C stops all nodes');
    const again: number[] = [];
    for (const node of ['a', 'b']) {
      process.kill(Number(new RegExp(`node ${node} .*PID (\\d+)`).exec(start.output)?.[1]), 'SIGKILL');
      await start.prints(new RegExp(`to start it again:  node \\S+main\\.js --node ${node} --config `));
      const alone = workshop.program('main.js', '--node', node, '--config', workshop.configFile);
      await alone.prints(`node ${node} serves`);
      again.push(alone.child.pid!);
    }
    start.child.kill('SIGINT');
    expect(await start.code).toBe(0);
    const left = `node a (PID ${again[0]}), node b (PID ${again[1]})`;
    expect(start.output).toContain(`stopped, except for ${left}: restarted by another program, and still running.`);
    expect(start.output).toMatch(new RegExp(`To stop the rest: kill ${again.join(' ')}\n$`));
    const [code, output] = await workshop.program('start.js', '--config', workshop.configFile).ending();
    expect([code, output]).toEqual([
      1,
      expect.stringContaining(`It is already running: ${left}. Use it, or stop it: kill ${again.join(' ')}`),
    ]);
  });

  test('reports that a node whose data is lost may not vote, as does INFO on that node', async () => {
    const first = workshop.program('start.js', '--config', workshop.configFile);
    await first.prints('leads; data');
    await expect
      .poll(() => workshop.cli(workshop.ports[1]!, 'INFO', 'synod'))
      .toMatch(/synod_may_vote:yes\r?\nsynod_may_not_vote_because:\r?\n/);
    first.child.kill('SIGINT');
    await first.code;
    rmSync(join(workshop.directory, 'data', 'b'), { recursive: true });
    const second = workshop.program('start.js', '--config', workshop.configFile);
    await second.prints(/node b may not vote: the data of node b was lost or replaced.*members\.js replace b"/);
    await expect
      .poll(() => workshop.cli(workshop.ports[1]!, 'INFO', 'synod'))
      .toMatch(/synod_may_vote:no\r?\nsynod_may_not_vote_because:the cluster has other data on record for it/);
    await second.prints('leads; data');
    expect(await workshop.cli(workshop.ports[1]!, 'SET', 'k', 'v')).toBe('OK');
  });

  test('serves without a node whose data is an old copy, and prints a remedy', async () => {
    const data = join(workshop.directory, 'data', 'b');
    for (const life of ['copied', 'lost']) {
      const store = workshop.program('start.js', '--config', workshop.configFile);
      await store.prints('leads; data');
      await workshop.cli(workshop.ports[0]!, 'SET', 'life', life);
      // Then another node has this start of b on record.
      while (!(await workshop.cli(workshop.ports[1]!, 'INFO', 'synod')).includes('synod_may_vote:yes'));
      store.child.kill('SIGINT');
      await store.code;
      if (life === 'copied') cpSync(data, `${data}.copy`, { recursive: true });
    }
    rmSync(data, { recursive: true });
    renameSync(`${data}.copy`, data);
    const store = workshop.program('start.js', '--config', workshop.configFile);
    await store.prints(
      /OLD_DATA: the data of node b is an old copy.* Restore its newest data.*Restoring ends the cluster, which the other nodes may still be serving.* --node b --config .*kv\.json --restore .*copies\/a .*copies\/b /,
    );
    await store.prints('leads; data');
    expect(await workshop.cli(workshop.ports[0]!, 'GET', 'life')).toBe('lost');
  });
});

describe('a node process', () => {
  const onlyA = (changes: object): object => ({
    nodes: [{ id: 'a', address: `tcp://127.0.0.1:${workshop.ports[4]}`, redis: `127.0.0.1:${workshop.ports[1]}`, ...changes }],
  });

  test('that runs already on a directory keeps a second one off it', async () => {
    const holder = workshop.program('main.js', '--config', workshop.configFile, '--node', 'a');
    await holder.prints('node a serves: Redis on');
    const [code, output] = await workshop.program('main.js', '--config', workshop.write('other.json', onlyA({})), '--node', 'a').ending();
    expect(code).toBe(1);
    expect(output).toContain(`node a cannot use ${join(workshop.directory, 'data', 'a')} (STORAGE_LOCKED)`);
  });

  test('reports a damaged log with its name and its directory', async () => {
    const file = workshop.write('alone.json', onlyA({}));
    const first = workshop.program('main.js', '--config', file, '--node', 'a');
    await first.prints('node a leads');
    first.child.kill('SIGTERM');
    expect(await first.code).toBe(0);
    const data = join(workshop.directory, 'data', 'a');
    const segment = join(data, 'segment-0000000001');
    const bytes = readFileSync(segment);
    bytes.fill(0xff, 8, 24);
    writeFileSync(segment, bytes);
    const [code, output] = await workshop.program('main.js', '--config', file, '--node', 'a').ending();
    expect([code, output]).toEqual([1, expect.stringContaining(`node a, data in ${data}: DAMAGED_LOG: ${segment} is damaged at byte`)]);
  });

  test('logs JSON with --json', async () => {
    const node = workshop.program('main.js', '--config', workshop.write('alone.json', onlyA({})), '--node', 'a', '--json');
    await node.prints('"leading"');
    node.child.kill('SIGTERM');
    expect(await node.code).toBe(0);
    // A slow start adds these events.
    const events = node.rows.filter(({ event }) => !['still starting', 'unavailable', 'available'].includes(String(event)));
    expect(events.map(({ self, event }) => [self, event])).toEqual([
      ['a', 'listening'],
      ['a', 'leading'],
      ['a', 'stopped'],
    ]);
  });
});

describe('the leader', () => {
  const leaderOf = async (redis: Redis): Promise<string> => /synod_leader:(.*)\r/.exec(await redis.info('synod'))?.[1] ?? '';

  test('stopped with SIGSTOP is replaced, and follows when it goes on', async () => {
    const nodes = new Map(['a', 'b', 'c'].map((id) => [id, workshop.program('main.js', '--config', workshop.configFile, '--node', id)]));
    for (const node of nodes.values()) await node.prints('Redis on');
    const clients = new Map(['a', 'b', 'c'].map((id, i) => [id, new Redis({ port: workshop.ports[i]!, host: '127.0.0.1' })]));
    try {
      await nodes.get('a')!.prints(/node a (leads|follows)/);
      await clients.get('a')!.set('k', 'before');
      const leader = await vi.waitUntil(() => leaderOf(clients.get('a')!), WAIT_TIMEOUT_MS);
      const [other] = ['a', 'b', 'c'].filter((id) => id !== leader).map((id) => clients.get(id)!) as [Redis];
      nodes.get(leader)!.child.kill('SIGSTOP');
      while ([leader, ''].includes(await leaderOf(other))) await other.ping();
      expect(await other.set('k', 'meanwhile')).toBe('OK');
      nodes.get(leader)!.child.kill('SIGCONT');
      const back = clients.get(leader)!;
      expect(await back.get('k')).toBe('meanwhile');
      while ((await leaderOf(back)) === leader) await back.ping();
    } finally {
      for (const client of clients.values()) client.disconnect();
    }
  });
});
