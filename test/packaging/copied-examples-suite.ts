import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { stdoutOf } from '../examples/run-example.js';
import { freePorts } from '../support/machine.js';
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
  const start = (example: string, ...args: readonly string[]) => getProject().start([process.execPath, `${example}/src/main.ts`, ...args]);
  const outputOf = (example: string, ...args: readonly string[]): Promise<string> => stdoutOf(start(example, ...args));

  beforeAll(async () => {
    const project = getProject();
    const listed = new Set<string>();
    for (const example of EXAMPLES) {
      const copy = join(project.folder, example);
      await cp(join(project.folder, 'node_modules/synod/examples', example), copy, { recursive: true });
      const { scripts, dependencies, devDependencies } = JSON.parse(await readFile(join(copy, 'package.json'), 'utf8'));
      expect(scripts.start).toBe('node src/main.ts');
      for (const [name, range] of Object.entries({ ...dependencies, ...devDependencies })) listed.add(`${name}@${range}`);
    }
    await project.install(...listed);
    // The examples run without a build. This only checks their types, with one compiler that parses the declarations once.
    await project.run('node_modules/typescript/bin/tsc', '-b', '--noEmit', '--singleThreaded', ...EXAMPLES);
  });

  test('topologies survives the tolerated failures of apart, and restarted nodes catch up', async () => {
    expect(await outputOf('topologies', 'apart')).toMatch(
      /counted to 5\nkilled (l[12]), a3, s2; the leader is (?!\1)l[12]\n.* to 10\nrestarted .*\n.* to 15\n.* caught up: s1, s2\n/,
    );
  });

  test('swap-transport swaps TCP for NATS, and prints its checked writes and longest pause', async () => {
    expect(await outputOf('swap-transport')).toMatch(/^(step \d: .*\n){3}checked \d{3,} writes: none failed.*\nlongest pause: \d+ ms\n$/);
  });

  test('fast-paxos-plugin passes five histories that exercise a plug-in, rolls it onto a Multi-Paxos group, and rolls back', async () => {
    expect(await outputOf('fast-paxos-plugin')).toMatch(
      /^(seed \d: passed\n){5}[1-9]\d* fast decisions, [1-9]\d* collisions resolved by the rule\nclassic: multiPaxos, mean \d+ ms\nfast: fastPaxos, mean \d+ ms\nhome: fastPaxos, mean \d+ ms\nthe leader has lag reports from all nodes\nclassic: multiPaxos, mean \d+ ms\n\d+ writes checked\n$/,
    );
  });

  test('quickstart prints the totals that three nodes agree on', async () => {
    const npm = getProject().start(['npm', '--prefix', 'quickstart', '--silent', 'start']);
    expect(await stdoutOf(npm)).toBe('a adds 2: 2\nb adds 3: 5\nc reads : 5\n');
  });

  test('chat serves its page, and one node lists the question that another received', async () => {
    const chat = start('chat');
    await chat.prints(/(PID \d+\n.*){3}/s);
    const [first, second] = chat.output.match(/http:\S+(?= +PID)/g)!;
    for (const path of ['/', '/style.css', '/page.js']) expect((await fetch(first + path)).status).toBe(200);
    // The first calls may precede the election.
    await expect.poll(async () => (await fetch(`${first}/rooms/lobby/questions`, { method: 'POST', body: 'count to 3' })).ok).toBe(true);
    await expect.poll(async () => (await fetch(`${second}/rooms/lobby/questions`)).text()).toContain('count to 3');
    expect(await chat.kill('SIGTERM')).toBe(0);
  });

  test('custom-actor answers on both nodes, and continues after a restart', async () => {
    const example = start('custom-actor');
    const output = await stdoutOf(example);
    expect(output.match(/^[ab]-\d+$/gm)).toEqual(['a-1', 'b-1', 'a-2']);
    expect(example.output).toContain('role tickets of group @actors failed: crash requested');
  });

  test('custom-transport connects three nodes and a client', async () => {
    const ports = await freePorts(3);
    expect(await outputOf('custom-transport', ...ports.map(String))).toBe('a adds 2      : 2\nthe shop adds 3: 5\n');
  });

  test('custom-storage keeps the state across restarts', async () => {
    expect(await outputOf('custom-storage')).toBe('start 1: total 2\nstart 2: total 4\nstart 3: total 6\n');
  });

  test('custom-protocol passes under all faults, reaches its coverage goals, and catches each planted bug', async () => {
    const output = await outputOf('custom-protocol');
    expect(output.match(/^seed \d+: passed/gm)).toHaveLength(10);
    expect(output).toMatch(/^read written back: [1-9]\d* times\nwrite overtaken: [1-9]\d* times\n/m);
    expect(output.match(/^\w+: TagOrder does not hold: /gm)).toHaveLength(2);
  });
};
