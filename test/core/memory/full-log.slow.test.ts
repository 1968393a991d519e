import { group, MEMORY, MemoryFullError, multiPaxos, state } from '@synod/core';
import { calm } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { constantPart } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const NODES = ['a', 'b', 'c'];
const COMMAND = 'x'.repeat(10_000);
const COMMANDS = 60;

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('with %s', (_name, protocol) => {
  test.each(['all nodes', 'the followers'])('writes resume if the log of an earlier leader fills the memory of %s', (filled) => {
    const machine = state({
      initial: { count: 0 },
      apply: (value, _: string) => ++value.count,
      read: () => 0,
      removes: (text) => text === '',
    });
    const data = group('data', protocol({ snapshot: { slots: 7, bytes: 2 ** 20 } }), machine);
    const full = new Set<string>();
    const parts = (id: string) => [data, constantPart(MEMORY, { isShort: () => full.has(id) })];
    const cluster = new VirtualCluster({ network: calm, parts }).startAll();
    const statusOf = (id: string) => cluster.node(id).status().groups.data!;
    const write = (command: string) => cluster.outcome(cluster.node('web').of(data).submit$(command));
    const fillWhileLogIsLong = (nodes: readonly string[]) => {
      full.clear();
      for (const id of nodes) if ((statusOf(id).retainedBytes as number) > (COMMANDS / 2) * COMMAND.length) full.add(id);
      cluster.run(5000);
    };
    cluster.start('web');
    for (let i = 0; i < COMMANDS; i++) write(COMMAND);
    for (const id of NODES) cluster.restart(id);
    cluster.run(5000);
    // A replica reports its memory to the clients that have contacted it since its start. This network has no periodic polls.
    cluster.restart('web');
    cluster.outcome(cluster.node('web').of(data).query$(undefined));
    const nodes = NODES.filter((id) => filled === 'all nodes' || id !== statusOf('a').leader);

    fillWhileLogIsLong(nodes);
    expect(write(COMMAND)).toBeInstanceOf(MemoryFullError);
    expect(write('')).toBe(COMMANDS + 1);
    cluster.run(2000);
    fillWhileLogIsLong(nodes);
    expect(write(COMMAND)).toBe(COMMANDS + 2);
  });
});
