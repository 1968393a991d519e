import { afterEach, beforeEach, expect, test } from 'vitest';
import { built, builtBench, Workshop } from '../redis-store/support/program.js';
import { isDeep } from '../support/tier.js';

let workshop: Workshop;

beforeEach(async () => {
  workshop = await Workshop.open();
});

afterEach(() => workshop.close());

const MORE_DEMOS = [
  ['multi-paxos', 'tcp', 'file'],
  ['multi-paxos', 'nats', 'file'],
  ['fast-paxos', 'zmq', 'file'],
  ['epaxos', 'zmq', 'level'],
];

test.each([['multi-paxos', 'zmq', 'level'], ['fast-paxos', 'nats', 'level'], ['epaxos', 'tcp', 'file'], ...(isDeep ? MORE_DEMOS : [])])(
  'npm run demo ends well by %s over %s and %s',
  async (protocol, transport, storage) => {
    const parts = ['--protocol', protocol, '--transport', transport, '--storage', storage];
    const demo = workshop.program(built('demo.js'), '--seconds', '2', ...parts);
    expect([await demo.code, demo.output]).toEqual([0, expect.stringMatching(/all replicas hold the same state +yes/)]);
    expect(demo.output).toMatch(/every acknowledged write is there +yes/);
  },
);

test('npm run bench measures several deployments, each against the bare loop that suits it', async () => {
  const parts = ['--transport', 'memory,nats', '--storage', 'memory'];
  const bench = workshop.program(
    builtBench('main.js'),
    '--clients',
    '4',
    '--seconds',
    '0.1',
    '--warmup',
    '0',
    '--pairs',
    '2',
    '--json',
    ...parts,
  );
  expect(await bench.code).toBe(0);
  const { rows } = bench;
  expect(rows.map(({ name, transport, rounds }) => [name, transport, rounds])).toEqual([
    ['synod', 'memory', 2],
    ['synod', 'nats', 2],
    ['bare loop', 'memory', 2],
    ['bare loop', 'zmq', 2],
  ]);
  expect(rows.map(({ toFirst }) => toFirst)).toEqual([1, expect.any(Number), undefined, undefined]);
  expect(rows.map(({ throughputRatio }) => throughputRatio)).toEqual([expect.any(Number), expect.any(Number), undefined, undefined]);
});
