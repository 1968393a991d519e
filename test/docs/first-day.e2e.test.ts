// Follows the programs of the README and of "Getting started" through their edits, as processes.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { launcherIn } from '../support/launcher.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';
import { blocksOf, withPackagesOfClone } from './blocks.js';

const GUIDE = 'docs/guide/getting-started.md';
const NODES = ['a', 'b', 'c'];
const VARIABLES = { SYNOD_OPERATOR: '127.0.0.1:0', KUBERNETES_SERVICE_HOST: '', NO_COLOR: '1', FORCE_COLOR: undefined };

const blockWith = (page: string, text: string): string => {
  const block = blocksOf(page).find(({ code }) => code.includes(text));
  if (block === undefined) throw new Error(`${page} has no block with ${text}`);
  return block.code;
};

const withEditedCommand = (source: string): string => source.replace('+= by', '+= 10 * by');

/** A busy test machine may exceed the default deadline. */
const withLongDeadlines = (source: string): string => source.replace(/(add\(1|Guest\('ada')\)/g, '$1, { deadline: 60_000 })');

const openProject = async () => {
  const cluster = await ProcessCluster.open();
  const pathOf = (name: string): string => join(cluster.directory, name);
  const onFreePorts = (text: string): string => text.replace(/:711([123])/g, (_, digit) => `:${cluster.peerPort(NODES[digit - 1]!)}`);
  // The packages of this clone can be imported from here.
  const sources = mkdtempSync(fileURLToPath(new URL('../dist/first-day-', import.meta.url)));
  onTestFinished(() => rmSync(sources, { recursive: true }));
  const save = (file: string, source: string): void => writeFileSync(join(sources, file), withPackagesOfClone(onFreePorts(source)));
  const run = (args: readonly string[], variables: NodeJS.ProcessEnv = {}): Program => {
    const resolved = args.map((arg) => (/\.m[jt]s$/.test(arg) ? launcherIn(cluster.directory, join(sources, arg)) : arg));
    return cluster.spawn([process.execPath, ...resolved], { ...VARIABLES, ...variables }, cluster.directory);
  };
  return { cluster, pathOf, onFreePorts, save, run };
};

const expectCleanStop = async (program: Program, signal: NodeJS.Signals): Promise<void> => {
  expect(await program.kill(signal)).toBe(0);
  expect(program.output).not.toMatch(/Error|closeTimeout|stops waiting|If actors use it/);
};

test("the README's program stops at Ctrl-C, and continues from its total after a command is edited", async () => {
  const { save, run } = await openProject();
  const totalsOf = async (source: string): Promise<number[]> => {
    const TOTAL = /total: (\d+)\n/;
    save('counter.mts', source);
    const nodes = NODES.map((self) => run(['counter.mts', self, 'zmq']));
    await Promise.all(nodes.map((node) => node.prints(TOTAL)));
    await Promise.all(nodes.map((node) => node.prints('has caught up')));
    for (const node of nodes) await expectCleanStop(node, 'SIGINT');
    return nodes.map(({ output }) => Number(TOTAL.exec(output)?.[1])).sort((a, b) => a - b);
  };
  // A reader is slower than the replicas. The test must wait until each has executed all three commands with the current code.
  const source = `${blockWith('README.md', 'startNode(')}
    import { watch$ } from 'synod';
    watch$(node.of(counters), 'total').subscribe((total) => total === LAST_TOTAL && console.log('has caught up'));`;
  expect(await totalsOf(source.replace('LAST_TOTAL', '3'))).toEqual([1, 2, 3]);
  expect(await totalsOf(withEditedCommand(source).replace('LAST_TOTAL', '33'))).toEqual([13, 23, 33]);
});

test("the guide's program keeps its data through edits, grows to three nodes, and stops under load", async () => {
  const { cluster, pathOf, onFreePorts, save, run } = await openProject();
  const post = async (id: string, path = '/'): Promise<string> =>
    (await fetch(`http://127.0.0.1:${cluster.clientPort(id)}${path}`, { method: 'POST' })).text();
  const startAlone = async (source: string, total: number): Promise<Program> => {
    save('server.mts', withLongDeadlines(source));
    const program = run(['server.mts'], { PORT: `${cluster.clientPort('a')}` });
    await Promise.all([program.prints('has started'), program.prints(`the total is now ${total}\n`)]);
    return program;
  };

  const original = blockWith(GUIDE, 'createServer(');
  const first = await startAlone(original, 0);
  expect(await post('a')).toBe('total: 1, leader: a\n');
  await first.prints('the total is now 1\n');
  // Watchers restart a program with this signal.
  await expectCleanStop(first, 'SIGTERM');

  const [, imports, , parts = '', , route] = blockWith(GUIDE, '// Extend the parts').split('\n');
  const edited = `${imports}\n${withEditedCommand(original)}`
    .replace('{ total: 0 }', '{ total: 500 }')
    .replace(/^await runNode.*/m, parts)
    .replace(/const handle.*/, (line) => `${line}\n${route}`);
  save('guests.mts', blockWith(GUIDE, 'class Guest'));
  const second = await startAlone(edited, 1);
  expect([await post('a'), await post('a', '/ada')]).toEqual(['total: 11, leader: a\n', 'visits: 1\n']);
  await expectCleanStop(second, 'SIGINT');
  expect(readFileSync(pathOf('guests.txt'), 'utf8')).toBe('ada was here\n');

  const variables = onFreePorts(blockWith(GUIDE, 'SYNOD_PEERS='));
  for (const id of NODES)
    writeFileSync(pathOf(`${id}.env`), variables.replace('NODE=a', `NODE=${id}`).replace('PORT=8001', `PORT=${cluster.clientPort(id)}`));
  const startMember = (id: string) => run([`--env-file=${id}.env`, 'server.mts'], { PORT: undefined });
  expect(await startMember('a').ending()).toEqual([2, expect.stringContaining('CHANGED_ACCEPTORS')]);
  rmSync(pathOf('.synod'), { recursive: true });
  const nodes = NODES.map(startMember);
  await Promise.all(nodes.flatMap((node) => [node.prints('has started'), node.prints('the total is now 500\n')]));

  let [total, leaderId] = [500, ''];
  // The response names no leader during an election.
  for (; !NODES.includes(leaderId); total += 10) leaderId = (await post('a')).split('leader: ')[1]!.trim();
  const leader = nodes[NODES.indexOf(leaderId)]!;
  const follower = NODES.find((id) => id !== leaderId)!;
  let visits = 0;
  const write = async (): Promise<void> => {
    expect(await post(follower, '/ada')).toBe(`visits: ${++visits}\n`);
    total += 10;
    expect(await post(follower)).toContain(`total: ${total},`);
  };
  const writeUntilStopped = async (): Promise<void> => {
    while (leader.isRunning) await write();
  };
  await write();
  await Promise.all([writeUntilStopped(), expectCleanStop(leader, 'SIGINT')]);
  await write();
  const survivors = nodes.filter((node) => node !== leader);
  await Promise.all(survivors.map((node) => node.prints(`the total is now ${total}\n`)));

  save('load.mjs', blockWith(GUIDE, 'await fetch(').replace(':8003', `:${cluster.clientPort(follower)}`));
  const load = run(['load.mjs']);
  await load.prints(/(total: \d+, leader: \w+\nvisits: \d+\n){2}/);
  await load.kill('SIGINT');
  await Promise.all(survivors.map((node) => expectCleanStop(node, 'SIGINT')));
});
