import { group, MemoryStorage, memoryStorage, multiPaxos, restoreNode, topology } from '@synod/core';
import { finalize, map } from 'rxjs';
import { expect, test } from 'vitest';
import { counter } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const ALL_ROLES = ['proposer', 'leader', 'acceptor', 'learner'];
const cluster = topology({ a: ALL_ROLES, b: ALL_ROLES, w: ['acceptor'] });
const LONG = { deadline: 60_000 };

test.each([
  ['is complete', 3, 'has every command'],
  ['is truncated', 200, 'NO_DATA'],
])(
  'a restore from any subset of the copies has every command or is refused, if the log of the witness %s',
  async (_, commands, fromWitness) => {
    const part = group('counter', multiPaxos({ snapshot: { slots: 8, bytes: 1024 }, tail: 1 }), counter);
    const old = new VirtualCluster({ topology: cluster, parts: [part] }).startAll();
    for (let i = 0; i < commands; i++) await old.settle(old.node('a').of(part).submit({ add: 1 }, LONG));
    old.run(5000).stop(...old.running);
    const copyOf = (node: string) => {
      const [storage, owner] = [old.storages.get(node) as MemoryStorage, { cluster: 'synod', node }];
      const read = () =>
        storage.open({ ...owner, newGeneration: '' }).pipe(
          map((recovered) => ({ ...recovered, ...owner })),
          finalize(() => storage.close().subscribe()),
        );
      return { label: node, read };
    };
    const restoreFrom = async (nodes: string) => {
      const storage = new MemoryStorage();
      await restoreNode({ self: 'a', name: 'next', cluster, confirm: () => true }, [...nodes].map(copyOf), memoryStorage(storage), part);
      const restored = new VirtualCluster({ topology: cluster, parts: [part], seed: 2 });
      restored.storages.set('a', storage);
      const total = await restored.settle(
        restored.startAll(cluster.nodes, { name: 'next' }).node('a').of(part).submit({ add: 1000 }, LONG),
      );
      return total === commands + 1000 ? 'has every command' : total;
    };
    for (const nodes of ['a', 'b', 'w', 'ab', 'aw', 'bw', 'abw'])
      expect([nodes, await restoreFrom(nodes).catch(({ code }) => code)]).toEqual([
        nodes,
        nodes === 'w' ? fromWitness : 'has every command',
      ]);
  },
);
