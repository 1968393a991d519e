import { expect, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { first, onlyNewest, withTransfer, withTransferCount } from './ledgers.js';

/** The commands and reads that callers use in every version. */
type Ledger = typeof first;
const VERSIONS: readonly (readonly [change: string, before: Ledger, after: Ledger, version: number])[] = [
  ['a command is added', first, withTransfer as unknown as Ledger, 2],
  ['a field is added', withTransfer as unknown as Ledger, withTransferCount as unknown as Ledger, 3],
  ['the earlier versions are deleted', withTransferCount as unknown as Ledger, onlyNewest as unknown as Ledger, 3],
];

test.each(VERSIONS)('%s in a rolling upgrade, and no acknowledged command is lost', async (_, before, after, version) => {
  const cluster = new VirtualCluster({ parts: [before] }).startAll().autoAdvance();
  const { nodes } = cluster.topology;
  const upgraded = new Set<string>();
  const ledgerAt = (id: string) => cluster.node(id).of(upgraded.has(id) ? after : before);
  let isCalling = true;
  const acknowledged = new Map<string, string>();
  const caller = async (id: string): Promise<void> => {
    for (let i = 0; isCalling; i++) {
      const tenant = `${id}${i}`;
      // A call fails if its node is down. Only acknowledged commands must survive.
      const owner = await ledgerAt(id)
        .claim({ tenant, owner: 'Ada' })
        .catch(() => undefined);
      if (owner !== undefined) acknowledged.set(tenant, owner);
      await cluster.sleep(50);
    }
  };
  const callers = Promise.all(nodes.map(caller));
  for (const id of nodes) {
    await cluster.sleep(300);
    cluster.stopGracefully(id);
    await cluster.sleep(100);
    cluster.start(id, { parts: [after] });
    upgraded.add(id);
  }
  while (nodes.some((id) => cluster.node(id).status().groups.ledger?.version !== version)) await cluster.sleep(100);
  const countAtUpgrade = acknowledged.size;
  await cluster.sleep(500);
  expect(acknowledged.size).toBeGreaterThan(countAtUpgrade + 10);
  isCalling = false;
  await callers;
  for (const id of nodes) {
    const owners = await Promise.all([...acknowledged.keys()].map((tenant) => ledgerAt(id).ownerOf(tenant)));
    expect(owners).toEqual([...acknowledged.values()]);
  }
});
