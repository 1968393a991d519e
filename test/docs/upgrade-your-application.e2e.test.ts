import { colocated, MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport, type RunningNode, startNode } from '@synod/core';
import { expect, onTestFinished, test } from 'vitest';
import { first, withChanges, withoutRelease, withTransfer } from './ledgers.js';

const cluster = colocated(['a', 'b', 'c']);

/** What callers use in all versions. */
type Ledger = typeof first;
const VERSIONS: readonly (readonly [what: string, before: Ledger, after: Ledger, version: number])[] = [
  ['a command is added', first, withTransfer as unknown as Ledger, 2],
  ['a field is added', withTransfer as unknown as Ledger, withChanges as unknown as Ledger, 3],
  ['a rule changes, and a command is removed', withChanges as unknown as Ledger, withoutRelease as unknown as Ledger, 4],
];

test.each(VERSIONS)('%s node by node, while commands go on, and nothing is lost', async (_, before, after, version) => {
  const network = new MemoryNetwork();
  const disks = new Map(cluster.nodes.map((node) => [node, new MemoryStorage()]));
  const nodes = new Map<string, { readonly node: RunningNode; readonly program: Ledger }>();
  const run = async (id: string, program: Ledger): Promise<void> => {
    const node = await startNode({ self: id, cluster }, memoryTransport(network), memoryStorage(disks.get(id)), program);
    nodes.set(id, { node, program });
  };
  await Promise.all(cluster.nodes.map((id) => run(id, before)));
  onTestFinished(async () => {
    await Promise.all([...nodes.values()].map(({ node }) => node.stop()));
  });
  let goesOn = true;
  const acknowledged = new Map<string, string>();
  const caller = async (name: string): Promise<void> => {
    for (let i = 0; goesOn; i++) {
      const [there] = [...nodes.values()].slice(i % Math.max(1, nodes.size));
      const tenant = `${name}${i}`;
      // A node may be stopping: whoever was told nothing has lost nothing.
      const owner = await there?.node
        .of(there.program)
        .claim({ tenant, owner: 'Ada' })
        .catch(() => undefined);
      if (owner !== undefined) acknowledged.set(tenant, owner);
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  };
  const callers = Promise.all(['x', 'y', 'z'].map(caller));
  for (const id of cluster.nodes) {
    const old = nodes.get(id);
    nodes.delete(id);
    await old?.node.stop();
    await run(id, after);
  }
  const inForce = () => [...nodes.values()].map(({ node }) => node.status().groups.ledger?.version);
  await expect.poll(inForce).toEqual([version, version, version]);
  const then = acknowledged.size;
  await expect.poll(() => acknowledged.size).toBeGreaterThan(then + 10);
  goesOn = false;
  await callers;
  for (const { node } of nodes.values()) {
    const owners = await Promise.all([...acknowledged.keys()].map((tenant) => node.of(after).ownerOf(tenant)));
    expect(owners).toEqual([...acknowledged.values()]);
  }
});
