import { expect } from 'vitest';
import { type DataSet, LONG_DEADLINE, type Nodes, type Packages, withNodes } from './data-set.js';

const keyOf = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);
const OLD_KEYS = { current: 'old', keys: { old: keyOf(1) } };
const BOTH_KEYS = { current: 'new', keys: { old: keyOf(1), new: keyOf(2) } };
const NEW_KEYS = { current: 'new', keys: { new: keyOf(2) } };

const HOUR_MS = 3_600_000;
/** The nodes' clocks show these times, so that no idempotency key or job has expired whenever the test runs. */
const WRITTEN_AT = Date.UTC(2027, 0, 1, 12);
const READ_AT = WRITTEN_AT + HOUR_MS;
/** Each order is named after the place in which the data keep it. */
const PLACES = ['snapshot', 'log'] as const;
const ADDED_FIELDS = { currency: 'EUR' };

interface Order {
  readonly id: string;
  readonly at: number;
  readonly chance: number;
  readonly details: string;
}

/** The arguments that earlier formats changed on their way to a command. */
const details = () => {
  const shared = {};
  return { zero: -0, holes: new Array<number>(2), bytes: Uint8Array.of(1), pair: [shared, shared] };
};

/** `added` holds the fields that a later release of the program has added to `initial`. */
const shopOf = ({ core }: Packages, added: { readonly currency?: string }, isBadBuild = false) =>
  core.replicated({
    name: 'shop',
    initial: { orders: [] as Order[], ...added },
    commands: {
      order: ({ orders }, { zero, holes, bytes, pair }: ReturnType<typeof details>) => {
        const seen = [Object.is(zero, -0), 0 in holes, bytes.constructor.name, pair[0] === pair[1], isBadBuild];
        orders.push({ id: crypto.randomUUID(), at: Date.now(), chance: Math.random(), details: seen.join() });
        return orders.at(-1)!.id;
      },
      decline: (): string => {
        throw new Error(`declined ${crypto.randomUUID()}`);
      },
    },
    reads: { all: (value) => value },
  });

type Shop = ReturnType<typeof shopOf>;

const partsOf = ({ core, coordination }: Packages, time: number) => {
  const [locks, offsetMs] = [coordination.coordination(), time - Date.now()];
  return { locks, parts: [locks, core.clock(() => Date.now() + offsetMs), core.logger(core.silentLogger)] };
};

/** Resolves with the outcomes of a keyed call that returns, and of one that throws. */
const callWithKeys = async ([a, b]: Nodes, shop: Shop, idempotencyKey: string): Promise<string[]> => {
  const options = { ...LONG_DEADLINE, idempotencyKey };
  const id = await a.of(shop).order(details(), options);
  return [
    id,
    await b
      .of(shop)
      .decline(undefined, options)
      .catch((error: Error) => /declined [\w-]+/.exec(error.message)![0]),
  ];
};

const jobsOf = ([a]: Nodes) => a.status().groups.coordination?.['synod:jobs'] ?? [];

/**
 * The data of log format 11: confirmed writes, log time and randomness in commands, idempotency keys, a field that was added to `initial`,
 * the outcomes of jobs, a rotated encryption key, and a replica that was outvoted. The last writes are only in the log.
 */
export const CONFIRMED_DATA: DataSet = {
  needs: ['core', 'coordination', 'encryption', 'storage-file'],
  lastRelease: '0.14.0',

  async write(packages, directory) {
    for (const [i, place] of PLACES.entries()) {
      const crashes = place === 'log';
      const { locks, parts } = partsOf(packages, WRITTEN_AT + i * 60_000);
      const added = crashes ? ADDED_FIELDS : {};
      const [shop, shopOfC] = [shopOf(packages, added), shopOf(packages, added, crashes)];
      const ownPart = (self: string) => (self === 'c' ? shopOfC : shop);
      await withNodes(packages, { directory, parts, ownPart, crashes, keys: crashes ? BOTH_KEYS : OLD_KEYS }, async (nodes) => {
        await callWithKeys(nodes, shop, place);
        const coordinator = nodes[2].of(locks);
        const jobs = [
          coordinator.every('* * * * * *', `${place} succeeds`, () => {}),
          coordinator.every('* * * * * *', `${place} fails`, () => Promise.reject(new Error('not now'))),
        ];
        const outcomes = () => jobsOf(nodes).filter((job) => job.lastSuccessAt !== undefined || job.lastFailureAt !== undefined);
        await expect.poll(outcomes).toHaveLength(jobs.length * (i + 1));
        await Promise.all(jobs.map((job) => job.stop()));
      });
    }
  },

  read(packages, directory) {
    const [{ locks, parts }, shop] = [partsOf(packages, READ_AT), shopOf(packages, ADDED_FIELDS)];
    return withNodes(packages, { directory, parts: [shop, ...parts], keys: NEW_KEYS }, async (nodes) => {
      const values = await Promise.all(nodes.map((node) => node.of(shop).all(undefined, LONG_DEADLINE)));
      expect(values).toEqual([values[0], values[0], values[0]]);
      const outcomes = await Promise.all(PLACES.map((place) => callWithKeys(nodes, shop, place)));
      expect(outcomes.map(([id]) => id)).toEqual(values[0]!.orders.map(({ id }) => id));
      await callWithKeys(nodes, shop, 'reopened');
      expect((await nodes[2].of(shop).all(undefined, LONG_DEADLINE)).orders).toHaveLength(PLACES.length + 1);
      await nodes[0].of(locks).lock('reopened', () => {});
      await expect.poll(() => jobsOf(nodes)).toHaveLength(2 * PLACES.length);
      return { value: values[0], outcomes, jobs: jobsOf(nodes) };
    });
  },
};
