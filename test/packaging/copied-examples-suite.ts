import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { freePorts } from '../support/machine.js';
import { byTier } from '../support/tier.js';
import type { Project } from './project.js';

const EXAMPLES = [
  'topologies',
  'swap-transport',
  'fast-paxos-plugin',
  'quickstart',
  'chat',
  'custom-actor',
  'custom-transport',
  'custom-storage',
  'custom-protocol',
];

/** Copies the standalone examples out of a project's installed `synod`, and runs them unchanged. They share one installation. */
export const copiedExamplesSuite = (getProject: () => Project): void => {
  const npm = (example: string, script: string, ...args: readonly string[]): Promise<string> =>
    getProject().execute('npm', '--prefix', example, '--silent', 'run', script, '--', ...args);

  beforeAll(async () => {
    const project = getProject();
    const listed = new Set<string>();
    for (const example of EXAMPLES) {
      const copy = join(project.folder, example);
      await cp(join(project.folder, 'node_modules/synod/examples', example), copy, { recursive: true });
      const { dependencies, devDependencies } = JSON.parse(await readFile(join(copy, 'package.json'), 'utf8'));
      for (const [name, range] of Object.entries({ ...dependencies, ...devDependencies })) listed.add(`${name}@${range}`);
    }
    await project.install(...listed);
  });

  const replicas = { name: 'read-replicas', killed: 'r2', end: /caught up: a, b, c, r1, r2\n(\w+ reads 15 from its own replica\n){5}/ };
  const apart = { name: 'apart', killed: 'a3, s2', end: /caught up: s1, s2\n/ };
  test.each(byTier([apart], [apart, replicas]))('topologies survives the tolerated failures of $name', async ({ name, killed, end }) => {
    const output = await npm('topologies', 'start', name);
    expect(output).toMatch(
      new RegExp(`counted to 5\nkilled (\\w+), ${killed}; the leader is (?!\\1)\\w+\n.* to 10\nrestarted .*\n.* to 15\n`),
    );
    expect(output).toMatch(end);
  });

  test('swap-transport swaps TCP for NATS, and prints its checked writes and longest pause', async () => {
    expect(await npm('swap-transport', 'start')).toMatch(
      /^(step \d: .*\n){3}checked \d{3,} writes: none failed.*\nlongest pause: \d+ ms\n/,
    );
  });

  test('fast-paxos-plugin passes five histories that exercise a plug-in, and installs and removes another node by node', async () => {
    expect(await npm('fast-paxos-plugin', 'start')).toMatch(
      /^(seed \d: passed\n){5}[1-9]\d* fast decisions, [1-9]\d* collisions resolved by the rule\n([abc] runs fast-paxos\/1\+lag-reports\/1, total [456]\n){3}the leader has lag reports from all nodes\n([abc] runs fast-paxos\/1, total [789]\n){3}/,
    );
  });

  test('quickstart prints the totals that three nodes agree on', async () => {
    expect(await npm('quickstart', 'start')).toContain('a adds 2: 2\nb adds 3: 5\nc reads : 5\n');
  });

  test('chat serves its page, and one node lists the question that another received', async () => {
    await npm('chat', 'build');
    const chat = getProject().start([process.execPath, 'chat/dist/main.js']);
    await chat.prints(/(PID \d+\n.*){3}/s);
    const [first, second] = chat.output.match(/http:\S+(?= +PID)/g)!;
    for (const path of ['/', '/style.css', '/page.js']) expect((await fetch(first + path)).status).toBe(200);
    // The first calls may precede the election.
    await expect.poll(async () => (await fetch(`${first}/rooms/lobby/questions`, { method: 'POST', body: 'count to 3' })).ok).toBe(true);
    await expect.poll(async () => (await fetch(`${second}/rooms/lobby/questions`)).text()).toContain('count to 3');
    expect(await chat.kill('SIGTERM')).toBe(0);
  });

  test('custom-actor answers on both nodes, and continues after a restart', async () => {
    const output = await npm('custom-actor', 'start');
    expect(output.match(/^[ab]-\d+$/gm)).toEqual(['a-1', 'b-1', 'a-2']);
    expect(output).toContain('role tickets of group @actors failed: crash requested');
  });

  test('custom-transport connects three nodes and a client', async () => {
    const ports = await freePorts(3);
    expect(await npm('custom-transport', 'start', ...ports.map(String))).toContain('a adds 2      : 2\nthe shop adds 3: 5\n');
  });

  test('custom-storage keeps the state across restarts', async () => {
    expect(await npm('custom-storage', 'start')).toContain('start 1: total 2\nstart 2: total 4\nstart 3: total 6\n');
  });

  test('custom-protocol passes under all faults, reaches its coverage goals, and catches each planted bug', async () => {
    const output = await npm('custom-protocol', 'start');
    expect(output.match(/^seed \d+: passed/gm)).toHaveLength(10);
    expect(output).toMatch(/^read written back: [1-9]\d* times\nwrite overtaken: [1-9]\d* times\n/m);
    expect(output.match(/^\w+: TagOrder does not hold: /gm)).toHaveLength(2);
  });
};
