import { group, multiPaxos, state } from '@synod/core';
import { calm, SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';
import { TOPOLOGIES } from '../../consensus/multi-paxos/drafts/journal-cluster.js';

const fileOf = (seed: number): Uint8Array => {
  const random = new SeededRandom(seed);
  return Uint8Array.from({ length: 3000 }, () => random.below(256));
};

test('a command may change an argument that its codec has decoded as a view of the entry', async () => {
  const files = group(
    'files',
    multiPaxos(),
    state({
      initial: [] as Uint8Array[],
      apply: (stored, file: Uint8Array) => stored.push(file.reverse()),
      read: (stored) => stored.map((file) => file.toHex()),
      codecs: { command: { encode: (file) => file, decode: (bytes) => bytes } },
    }),
  );
  const cluster = new VirtualCluster({ parts: [files], network: calm, topology: TOPOLOGIES['leaders without replicas'] }).startAll();
  const clients = ['a', 'b'].map((id) => cluster.node(id).of(files));
  for (const [seed, client] of clients.entries()) await cluster.settle(client.submit(fileOf(seed)));
  cluster.run(500);
  const expected = clients.map((_, seed) => fileOf(seed).reverse().toHex());
  for (const client of clients) expect(await cluster.settle(client.query(undefined, { consistency: 'local' }))).toEqual(expected);
});
