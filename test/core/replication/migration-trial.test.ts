import { group, multiPaxos, replicated, type StateMachine, stateMachine } from '@synod/core';
import { expect, test } from 'vitest';
import { showDataInMessages } from '../../support/show-data.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

showDataInMessages();

const firstIn = (format: number) =>
  replicated({
    protocol: multiPaxos({ format }),
    initial: { id: 0, at: 0 },
    commands: { noop: () => {} },
    reads: { all: (value) => ({ ...value }) },
  });

test('in log format 11, a migration whose two trials differ is refused, and the error names the difference', () => {
  let id = 0;
  const first = firstIn(11);
  const cluster = new VirtualCluster({ parts: [first] }).startAll();
  cluster.run(3000).restart('a', { parts: [first.next({ migrate: (old) => ({ ...old, id: ++id }) })] });
  expect(cluster.run(3000).log.join('\n')).toMatch(/not deterministic.*value\.id was 1, and then 2/);
});

test.each([11, 12])('in log format %i, every node has the time and random numbers of a migration, also after a restart', async (format) => {
  const first = firstIn(format);
  const second = first.next({ migrate: (_, { time, random }) => ({ id: random(), at: time }) });
  const cluster = new VirtualCluster({ parts: [first] }).startAll();
  await cluster.settle(cluster.node('a').of(first).noop());
  for (const id of cluster.topology.nodes) cluster.restart(id, { parts: [second] });
  cluster.run(5000).restart('c');
  const values = await cluster.settle(Promise.all(cluster.running.map((id) => cluster.node(id).of(second).all())));
  expect(values).toEqual([values[0], values[0], values[0]]);
  expect([values[0]?.id !== 0, Number(values[0]?.at) > Date.UTC(2020, 0), cluster.log]).toEqual([true, true, []]);
});

let snapshots = 0;

class Cell implements StateMachine<number, number, null, number> {
  value = 0;
  constructor(private readonly isStamped: boolean) {}
  apply = (value: number): number => (this.value = value);
  query = (): number => this.value;
  snapshot = () => [Uint8Array.of(this.value, this.isStamped ? ++snapshots : 0)];
  restore([chunk]: Iterable<Uint8Array>): void {
    this.value = chunk?.[0] ?? 0;
  }
}

test.each([
  ['is refused if its migration is not deterministic', false, 1, 1],
  ['switches if only its snapshots of equal states differ', true, 0, 2],
])('a custom state machine %s', (_, isStamped, increment, version) => {
  let value = 0;
  const create = () => new Cell(isStamped);
  const next = stateMachine(create, {
    version: 2,
    before: stateMachine(create),
    migrate: (_old, now) => void (now.value = value += increment),
  });
  const cluster = new VirtualCluster({ parts: [group('cell', multiPaxos(), next)] }).startAll().run(3000);
  expect(cluster.node('a').status().groups.cell?.version).toBe(version);
});
