import { MemoryStorage, memoryStorage, restoreNode } from '@synod/core';
import { expect, test } from 'vitest';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { CLASSIC, home, type Program, RollingCluster, switching } from './rolling-cluster.js';

const HOME = switching(home('ab'));

test.each([
  ['c', 'a'],
  ['c', 'b'],
  ['c', 'b', 'a'],
])(
  'a write that only the home site voted for is restored from directories with a conflicting vote, and only by Fast Paxos (%#)',
  async (...nodes) => {
    const old = new RollingCluster('abc', CLASSIC).roll('abc', HOME).untilActive('fastSets');
    if (old.leader() !== 'a') await old.settle(old.node(old.leader()).transferLeadership({ to: 'a' }));
    old.run(3000).write('c').write('b').run(100);
    expect(old.status('a').fast).toBe(true);
    const before = old.read('a');
    old.isolate('c');
    follow(old.append$('c', 'conflicting'));
    expect(old.outcome(old.append$('b', 'acknowledged'))).toBeTypeOf('number');
    old.crash('a', 'b', 'c');

    const copies = nodes.map((label) => ({ label, read: async () => old.dataOf(label) }));
    const storage = new MemoryStorage();
    const restore = (program: Program) =>
      restoreNode({ self: 'a', name: 'new', cluster: old.topology }, copies, memoryStorage(storage), program);
    await expect(restore(CLASSIC)).rejects.toMatchObject({ code: 'CHANGED_PROTOCOL', message: expect.stringContaining('startedAs') });
    // The log has the rule of the plug-in, so the program needs none.
    expect((await restore(switching())).groups.get('list')).toMatchObject({ isQuorum: true, missing: 0 });

    const restored = new VirtualCluster({ parts: [CLASSIC], seed: 2 });
    restored.storages.set('a', storage);
    restored.startAll(undefined, { name: 'new' });
    expect(restored.outcome(restored.node('b').of(CLASSIC).query$('all'))).toEqual([...before, 'acknowledged']);
  },
);
