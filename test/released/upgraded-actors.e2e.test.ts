import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ForkedNode } from '../support/forked-node.js';
import { directory } from '../support/machine.js';
import { byTier } from '../support/tier.js';
import { type Network, natsWithTlsAndNkeys, tcpWithTls, zmqWithCurve } from './networks.js';
import { ReleasedBuild } from './released-build.js';
import { isUnexpected } from './unexpected-warning.js';

const NODES = ['a', 'b', 'c'];
const CLIENTS = ['web', 'worker'];
const KEYS = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6'];
/** The numbers of payments and of turns at the lock that each client has beside each step. */
const [PAYMENTS_PER_STEP, LOCK_TURNS_PER_STEP] = byTier([4, 1], [60, 5]);
const PAYMENT_INTERVAL_MS = 50;
const LOCK_HOLD_MS = 100;
const PROGRAM = new URL('actors-node.js', import.meta.url);
const PACKAGES = [
  'core',
  'coordination',
  'durable-actors',
  'fast-paxos',
  'sqlite',
  'storage-file',
  'transport-nats',
  'transport-tcp',
  'transport-zmq',
];
const CURRENT = new URL('../../', import.meta.url);

const ascending = (values: readonly number[]): number[] => [...new Set(values)].sort((a, b) => a - b);

/**
 * Starts the members of a release, and two of its clients that pay beside each step. Each payment also draws a ticket from a group under
 * Fast Paxos, and inserts a receipt from a replicated value into SQLite. The clients watch the tickets and compete for a lock.
 */
const startRelease = async (released: URL, network: Network) => {
  const [data, transports] = [await directory(), await network(NODES, CLIENTS)];
  const turnIds: unknown[] = [];
  const unexpectedWarnings: string[] = [];
  const tickets: number[] = [];
  const tokens: number[] = [];
  let holders = 0;
  const fork = async (self: string, root: URL): Promise<ForkedNode> => {
    const settings = { root, self, members: NODES, transport: transports[self], directory: `${data}/${self}`, onDisk: self !== 'c' };
    const node = new ForkedNode(PROGRAM, settings, ({ turnId, warning }) => {
      if (typeof warning !== 'string') turnIds.push(turnId);
      else if (isUnexpected(warning)) unexpectedWarnings.push(`${root === CURRENT ? 'current' : 'released'} ${warning}`);
    });
    await node.ask('ping');
    return node;
  };
  const start = async (node: ForkedNode): Promise<ForkedNode> => {
    await node.ask('start');
    await node.ask('stats');
    return node;
  };
  const members = await Promise.all(NODES.map((self) => fork(self, released)));
  const clients = await Promise.all(CLIENTS.map((self) => fork(self, released)));
  await Promise.all([...members, ...clients].map(start));
  await members[0]!.ask('sql', 'CREATE TABLE receipts (number INTEGER)');
  /** Only members run SQL. This is the index of one that is not being replaced. */
  let sqlMember = 0;
  const insert = (receipt: unknown): Promise<unknown> => members[sqlMember]!.ask('sql', 'INSERT INTO receipts VALUES (?)', receipt);

  const payments = CLIENTS.map(() => 0);
  const pay = async (client: number): Promise<void> => {
    const i = payments[client]!;
    await Promise.all([
      clients[client]!.ask('pay', KEYS[i % 6], KEYS[(i * 5) % 6]),
      clients[client]!.ask<number>('draw').then((ticket) => tickets.push(ticket)),
      clients[client]!.ask('issue').then(insert),
    ]);
    payments[client] = i + 1;
  };
  const holdLock = async (client: ForkedNode): Promise<void> => {
    tokens.push(await client.ask<number>('acquire'));
    expect(++holders).toBe(1);
    await sleep(LOCK_HOLD_MS);
    holders--;
    await client.ask('release');
  };
  const verifyWatch = async (client: ForkedNode): Promise<void> => {
    await expect.poll(() => client.ask('watched')).toContain(tickets.length);
    const watched = await client.ask<number[]>('watched');
    expect(watched).toEqual(ascending(watched.filter(Number.isInteger)));
  };
  /** Runs a step beside a fixed amount of work of each client. */
  const whilePaying = async (step?: () => Promise<unknown>): Promise<void> => {
    const paying = clients.map(async (_, client) => {
      for (let i = 0; i < PAYMENTS_PER_STEP; i++) await Promise.all([pay(client), sleep(PAYMENT_INTERVAL_MS)]);
    });
    const locking = clients.map(async (client) => {
      for (let i = 0; i < LOCK_TURNS_PER_STEP; i++) await holdLock(client);
    });
    await Promise.all([...paying, ...locking, step?.()]);
    await Promise.all(clients.map(verifyWatch));
  };
  const askMembers = (name: string): Promise<unknown[]> => Promise.all(members.map((member) => member.ask(name)));
  const payOnTheFastPath = async (): Promise<void> => {
    await expect.poll(() => askMembers('isFastPathOpen')).toContain(true);
    await whilePaying();
  };
  await payOnTheFastPath();

  return {
    unexpectedWarnings,
    fileCounts: (): number[] =>
      NODES.map((self) => readdirSync(`${data}/${self}`, { recursive: true }).filter((name) => String(name).endsWith('.lmdb')).length),
    replace: async (index: number, root: URL): Promise<void> => {
      const next = await fork(NODES[index]!, root);
      sqlMember = (index + 1) % NODES.length;
      await whilePaying(() => members[index]!.stop());
      await whilePaying(() => start(next));
      members[index] = next;
      await payOnTheFastPath();
    },
    /** As in a rolling update of a web tier, the new process runs beside the old one, under the same name. */
    replaceClient: async (index: number, root: URL): Promise<void> => {
      const [old, next] = [clients[index]!, await fork(CLIENTS[index]!, root)];
      await whilePaying(() => start(next));
      clients[index] = next;
      await whilePaying(() => old.stop());
    },
    switchFormat: async (): Promise<void> => {
      expect(await askMembers('formats')).toEqual([[11], [11], [11]]);
      await whilePaying(() => askMembers('switchFormat'));
      await expect.poll(() => askMembers('formats')).toEqual([[12], [12], [12]]);
      await payOnTheFastPath();
    },
    /** Checks that each payment has had all its effects once. */
    verify: async (): Promise<void> => {
      const paid = payments.reduce((sum, count) => sum + count);
      for (const client of clients) {
        await expect.poll(() => client.ask('stats')).toMatchObject({ messages: 0, timers: 0, deadLetters: 0 });
        const states = await Promise.all(KEYS.map((key) => client.ask<Record<string, number>>('state', key)));
        const totals = ['calls', 'messages', 'timers', 'callbacks'].map((field) =>
          states.reduce((sum, state) => sum + (state[field] ?? 0), 0),
        );
        expect(totals).toEqual([paid, paid, paid, paid]);
      }
      expect(new Set(turnIds).size).toBe(paid);
      const numbers = Array.from({ length: paid }, (_, i) => i + 1);
      expect(tickets.sort((a, b) => a - b)).toEqual(numbers);
      for (const node of members)
        expect((await node.ask<number[][]>('sql', 'SELECT number FROM receipts ORDER BY number')).flat()).toEqual(numbers);
      expect(tokens).toEqual(ascending(tokens));
    },
  };
};

const NETWORKS = [
  ['TCP with TLS', tcpWithTls],
  ['NATS with TLS and nkeys', natsWithTlsAndNkeys],
  ['ZeroMQ with CURVE', zmqWithCurve],
] as const;

test.each(NETWORKS.slice(0, byTier(1, NETWORKS.length)))(
  'nodes and clients of the last release are upgraded and rolled back one at a time over %s, and switch their log format, while values, SQLite, actors on disk, Fast Paxos, locks and watches stay correct, and raise no false alarm',
  async (_, network) => {
    const released = await ReleasedBuild.last().bundledPackages(PACKAGES);
    const { unexpectedWarnings, fileCounts, replace, replaceClient, switchFormat, verify } = await startRelease(released, network);
    // A client of each version pays through every mix of members.
    await replaceClient(0, CURRENT);
    for (const index of NODES.keys()) await replace(index, CURRENT);
    const rolledBack = byTier([0], [...NODES.keys()]);
    for (const root of [released, CURRENT]) for (const index of rolledBack) await replace(index, root);
    await replaceClient(1, CURRENT);
    await switchFormat();
    await verify();
    expect(fileCounts()).toEqual([1, 1, 0]);
    expect(unexpectedWarnings).toEqual([]);
  },
);
