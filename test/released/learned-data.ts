import { expect } from 'vitest';
import { type DataSet, LONG_DEADLINE, type Packages, withNodes } from './data-set.js';
import { legacyReader } from './legacy-reader.js';

const ROUNDS = 47;
/** With so few bytes between snapshots, acceptors write checkpoints. */
const LOG = { snapshot: { slots: 25, bytes: 4096 }, tail: 10 };

const listOf = ({ core: { group, state }, 'fast-paxos': { CollisionRate, fastMode, fastPaxos } }: Packages) =>
  group(
    'list',
    fastPaxos(LOG),
    state({
      initial: { items: [] as string[] },
      apply: (value, item: string) => value.items.push(item),
      ...legacyReader(state, (value: { readonly items: readonly string[] }, _query: 'items') => value.items.join(' ')),
    }),
    fastMode((options) => new CollisionRate(options)),
  );

/** A crashed group under Fast Paxos, whose acceptors have checkpoints with learned entries. */
export const LEARNED_DATA: DataSet = {
  needs: ['core', 'fast-paxos', 'storage-file'],

  write(packages, directory) {
    const list = listOf(packages);
    return withNodes(packages, { directory, parts: [list], crashes: true }, async (nodes) => {
      for (let round = 0; round < ROUNDS; round++) {
        await expect.poll(() => nodes.some((node) => node.status().groups.list!.fast)).toBe(true);
        for (const [i, node] of nodes.entries()) await node.of(list).submit(`${round}.${i}`, LONG_DEADLINE);
      }
    });
  },

  read(packages, directory) {
    const list = listOf(packages);
    return withNodes(packages, { directory, parts: [list] }, async ([a, , c]) => {
      const items = await c.of(list).query('items', LONG_DEADLINE);
      expect(await a.of(list).submit('reopened', LONG_DEADLINE)).toBe(3 * ROUNDS + 1);
      return { items };
    });
  },
};
