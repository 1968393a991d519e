import { expect } from 'vitest';
import type { Program } from '../program.js';
import { withoutRunNode } from '../snippets.js';
import { CLIENT_ON_FIRST_USE } from './web-tier.js';

const imports = (names: string): string => `import { ${names} } from '@synod/core';`;

/** The exports that start a node in memory. */
const IN_MEMORY = 'colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode';

/** The value that getting-started.md defines. */
const COUNTERS = `const counters = replicated({
  initial: { total: 0 },
  commands: { add: (value, by: number) => (value.total += by) },
  reads: { total: (value) => value.total },
});`;

/** Starts a single `node` with one part. */
const nodeWith = (part: string): string =>
  `const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), ${part});`;

const RUNNING = [imports(`${IN_MEMORY}, replicated`), COUNTERS, nodeWith('counters')].join('\n');

/** Collects the arguments of `console.log` in `observed`. */
const printing = (before: string, expected: readonly unknown[], after = ''): Program => ({
  before: `${before}\nexport const observed: unknown[] = [];`,
  replace: { 'console.log(': 'observed.push(' },
  after,
  expected,
});

/** Starts every node of `cluster`, and runs one command of `counters`. */
const ADDS_IN_CLUSTER = {
  after: `const network = new MemoryNetwork();
const nodes = await Promise.all(cluster.nodes.map((self) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), counters)));
export const observed = await nodes[0]!.of(counters).add(2, { deadline: 60_000 });
await Promise.all(nodes.map((node) => node.stop()));`,
  expected: 2,
};

/** The definitions that frameworks.md assumes, for blocks that have their own imports. */
const APPLICATION = `${imports('colocated, MemoryNetwork, replicated')}
${COUNTERS}
const [cluster, network] = [colocated(['a']), new MemoryNetwork()];`;

const START = `const options = { self: 'a', cluster: colocated(['a']) };
const transport = memoryTransport(new MemoryNetwork());`;

/** Runs `withRetries` on a call that fails with the given errors in turn, and records each call, `retry()` and pause. */
const WITH_RETRIES = printing(
  `import { defer } from 'rxjs';
import { RefusedError } from '@synod/core';
${RUNNING}
const counter = node.of(counters);
let steps: string[] = [];
const pauses: number[] = [];
const setTimeout = (resume: (value: unknown) => void, ms: number) => resume([steps.push('pause'), pauses.push(ms)]);`,
  [
    2,
    'call pause call pause call: 5',
    'call pause call pause call pause call: OVERLOADED',
    'call retry retry: 8',
    'call retry retry retry: UNKNOWN_OUTCOME',
    'call pause call retry pause retry: 11',
    'call: UNAVAILABLE',
    true,
  ],
  `const play = async (...codes: string[]) => {
  steps = [];
  const attempt = async (step: string): Promise<number> => {
    steps.push(step);
    const code = codes.shift();
    if (code === 'overloaded') throw new OverloadedError('the queue is full');
    if (code === 'unknown') throw new UnknownOutcomeError('timed out', () => defer(() => attempt('retry')));
    if (code === 'unavailable') throw new RefusedError('UNAVAILABLE', 'no leader');
    return counter.add(3);
  };
  const outcome = await withRetries(() => attempt('call')).catch((error) => error.code);
  observed.push(steps.join(' ') + ': ' + outcome);
};
await play('overloaded', 'overloaded');
await play(...Array(9).fill('overloaded'));
await play('unknown', 'unknown');
await play(...Array(9).fill('unknown'));
await play('overloaded', 'unknown', 'overloaded');
await play('unavailable');
observed.push(new Set(pauses).size > 1 && pauses.every((ms) => ms >= 500 && ms <= 2500));
await node.stop();`,
);

export const DEVELOP_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/guide/calls.md': [
    printing(RUNNING, [2, 2], 'await node.stop();'),
    {
      before: `${RUNNING}\nconst counter = node.of(counters);`,
      after: 'export const observed = [await add(2)];\nawait node.stop();\nobserved.push(await add(2));',
      expected: ['the total is 2', expect.stringMatching(/^the command did not run: node a is not running/)],
    },
    WITH_RETRIES,
    {
      before: `${imports(`${IN_MEMORY}, replicated`)}
${COUNTERS}
const [cluster, network] = [colocated(['a', 'b', 'c']), new MemoryNetwork()];
const start = (self: string) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), counters);
const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);`,
      after: 'export const observed = [position > 0, total];\nawait Promise.all([a, b, c].map((each) => each.stop()));',
      expected: [true, 1],
    },
  ],
  'docs/apps/changes.md': [
    {
      before: `import { vi } from 'vitest';
${RUNNING}
await node.of(counters).add(2);
export const observed: number[] = [];`,
      replace: { 'console.log': '(total) => observed.push(total)' },
      after: `await vi.waitUntil(() => observed.includes(2), 60_000);
for (const by of [0, 3]) await node.of(counters).add(by);
await vi.waitUntil(() => observed.includes(5), 60_000);
await node.stop();`,
      expected: [2, 5],
    },
    {
      before: `import { watch$ } from '@synod/core';
import { vi } from 'vitest';
${RUNNING}
await node.of(counters).add(2);
export const observed: number[] = [];`,
      replace: { 'console.log': '(total) => observed.push(total)' },
      after: 'await vi.waitUntil(() => observed.includes(2), 60_000);\nawait node.stop();',
      expected: [2],
    },
    {
      before: `${RUNNING}
for (const by of [2, 3]) await node.of(counters).add(by);
export const observed: unknown[] = [];`,
      replace: {
        'console.log(command, result);': 'observed.push(command, result);',
        'saved = position;': 'saved = position;\n  if (result === 5) break;',
      },
      after: 'await node.stop();',
      expected: [['add', 2], 2, ['add', 3], 5],
    },
    {
      before: `${imports(`${IN_MEMORY}, group, multiPaxos, state`)}
import { places } from '../../docs/addresses.js';
const place = await places();
type Order = { id: string; customer: string };
const orders = group('orders', multiPaxos(), state({
  initial: { all: [] as Order[] },
  apply: (value, order: Order) => value.all.push(order),
  read: (value, _query: 'all') => value.all,
}));
${nodeWith('orders')}`,
      replace: {
        "import { DatabaseSync } from 'node:sqlite';": "import { Database as DatabaseSync } from '@ansvar/mcp-sqlite';",
        "const db = new DatabaseSync('orders.db');": `for (const [id, customer] of [['1', 'ada'], ['2', 'bob'], ['last', '']] as const)
  await node.of(orders).submit({ id, customer });
const db = new DatabaseSync(place.directory + '/orders.db');`,
        "db.exec('COMMIT');": "db.exec('COMMIT');\n  if (command?.id === 'last') break;",
      },
      after: `export const observed = db.prepare<Order>('SELECT * FROM orders ORDER BY id').all().map(({ id, customer }) => id + customer);
db.close();
await node.stop();
await place.remove();`,
      expected: ['1ada', '2bob', 'last'],
    },
    {
      before: `import { vi } from 'vitest';
${RUNNING}
const controller = new AbortController();
const stopping = controller.signal;
export const observed: unknown[] = [];`,
      replace: { 'console.log': 'observed.push' },
      after: `await node.of(counters).add(2);
await vi.waitUntil(() => observed.length > 0, 60_000);
controller.abort();
await node.stop();`,
      expected: [['add', 2]],
    },
  ],
  'docs/guide/compose.md': [
    printing('', [2]),
    { before: `${imports(IN_MEMORY)}\nconst cluster = colocated(['a', 'b', 'c', 'd', 'e']);`, ...ADDS_IN_CLUSTER },
  ],
  'docs/guide/replicated-values.md': [
    withoutRunNode(['ada', 'ada', 'ada']),
    {
      before: imports(`${IN_MEMORY}, replicated`),
      after: `${nodeWith('raffle')}
export const observed = [await node.of(raffle).draw([]), await node.of(raffle).draw(['ada'])];
await node.stop();`,
      expected: [{ error: 'no names' }, { winner: 'ada' }],
    },
    withoutRunNode(['COMMAND_THREW', 'SOLD_OUT']),
    printing(`${imports('replicated')}\n${COUNTERS}`, [2, 2]),
    {
      before: imports(IN_MEMORY),
      after: `${nodeWith('counter')}
export const observed = [await node.of(counter).submit({ add: 2 }), await node.of(counter).query('total')];
await node.stop();`,
      expected: [2, 2],
    },
  ],
  'docs/apps/sharding.md': [
    printing('', [2, 2]),
    {
      before: imports(`${IN_MEMORY}, initialMembers, replicated`),
      after: `const [cluster, network] = [colocated(['a', 'b', 'c', 'd', 'e']), new MemoryNetwork()];
const nodes = await Promise.all(cluster.nodes.map((self) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), east, west)));
const a = nodes[0]!;
export const observed = [await a.of(west).order(undefined, { deadline: 60_000 }), a.status().groups.west?.applied];
await a.of(west).changeMembers({ add: ['a'], remove: ['c'] });
await Promise.all(nodes.map((node) => node.stop()));`,
      expected: [1, undefined],
    },
  ],
  'docs/apps/frameworks.md': [
    {
      before: APPLICATION,
      after: `const node = app.get<RunningNode>(NODE);
const total = await node.of(counters).add(2);
await app.close();
export const observed = [total, node.status().state];`,
      expected: [2, 'stopped'],
    },
    { excerptOf: 'test/docs/hosts/pm2.mjs' },
    { excerptOf: 'test/docs/hosts/synod.mjs' },
    CLIENT_ON_FIRST_USE,
    { excerptOf: 'test/docs/hosts/instrumentation.mjs' },
    { excerptOf: 'test/docs/run/events.mjs' },
  ],
  'docs/upgrade-your-application.md': [
    ...new Array(2).fill({ excerptOf: 'test/docs/ledgers.ts' }),
    {
      before: "import { first, withTransfer } from '../../docs/ledgers.js';",
      replace: { '  storage:': '  runs: 2,\n  storage:' },
      after: 'export const observed = result;',
      expected: { verdict: 'passed', seed: 2 },
    },
  ],
  'packages/coordination/README.md': [
    {
      before: [
        "import { once } from 'node:events';",
        "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';",
        "const cluster = colocated(['a']);",
        'const network = new MemoryNetwork();',
        'const writeInvoices = async (token: number, signal: AbortSignal) => [token, signal.aborted];',
        "let mails = '';",
        "const sendNextMail = async (signal: AbortSignal) => { mails += 'began'; await once(signal, 'abort'); mails += ', ended'; };",
        'const removeOlderThan = async (_: Date) => {};',
      ].join('\n'),
      after: `while (mails === '') await new Promise((resolve) => setTimeout(resolve, 5));
await node.stop();
export const observed = [written, mails];`,
      expected: [[1, false], 'began, ended'],
    },
    {
      before: [
        "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';",
        "import { coordination } from '@synod/coordination';",
        'const jobs = coordination();',
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), jobs);",
        'const removed: string[] = [];',
        "const removeOld = () => removed.push('old');",
      ].join('\n'),
      replace: { '0 3 * * *': '* * * * * *' },
      after: `while (removed.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
await cron.shutdown();
await node.stop();
export const observed = removed[0];`,
      expected: 'old',
    },
  ],
  'packages/threads/README.md': [
    {
      after: 'export const observed = orders.groups.length;',
      expected: 64,
    },
    { excerptOf: 'test/docs/run/threads.mjs' },
  ],
  'docs/apps/dependency-injection.md': [
    { file: 'examples/dependency-injection/src/ledger.ts' },
    { file: 'examples/dependency-injection/src/teller.ts' },
    { file: 'examples/dependency-injection/src/app.ts' },
    {
      before: "const test = (_title: string, body: () => Promise<void>) => body().then(() => 'passed');",
      replace: {
        'expect, test }': 'expect }',
        '../src/': '../../../examples/dependency-injection/dist/',
        ".ts'": ".js'",
        "test('a deposit": "export const observed = await test('a deposit",
      },
      expected: 'passed',
    },
  ],
  'docs/reference/values.md': [
    {
      before: `import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, stateMachine } from '@synod/core';
import { FileCounter } from '../../support/file-counter.js';`,
      after: `${START}
const node = await startNode(options, transport, memoryStorage(), archive);
export const observed = await node.of(archive).submit(2, { deadline: 60_000 });
await node.stop();`,
      expected: 2,
    },
  ],
};
