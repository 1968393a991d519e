import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ForkedNode } from '../support/forked-node.js';
import { directory } from '../support/machine.js';
import { byTier } from '../support/tier.js';
import { type Network, natsWithTlsAndNkeys, plainTcp, tcpWithTls, zmqWithCurve } from './networks.js';
import { ReleasedBuild } from './released-build.js';
import { LAST_RELEASE } from './releases.js';
import { isUnexpected } from './unexpected-warning.js';

const NODES = ['a', 'b', 'c'];
const CLIENTS = ['web', 'worker'];
const KEYS = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6'];
/** How many payments each client makes after each step. */
const PAYMENTS_PER_STEP = byTier(6, 60);
/** The shorter interval occupies both cores of a small machine, which prolongs every restart. */
const PAYMENT_INTERVAL_MS = byTier(200, 50);
const LOCK_HOLD_MS = 500;
const STORE_VERSION = 4;
const PROGRAM = new URL('actors-node.js', import.meta.url);
const PACKAGES = ['core', 'durable-actors', 'storage-file', 'transport-tcp'];
const CURRENT = new URL('../../', import.meta.url);

const ascending = (values: readonly number[]): number[] => [...new Set(values)].sort((a, b) => a - b);

/**
 * Starts the members of a release whose store has `version`, and two clients that pay throughout each step. With the current version of the
 * store, each payment also draws a ticket from a group under Fast Paxos, and the clients watch that group and compete for a lock.
 */
const startRelease = async (released: URL, version: number, network: Network, clientRoots: readonly [URL, URL]) => {
  const [data, transports] = [await directory(), await network(NODES, CLIENTS)];
  const turnIds: unknown[] = [];
  const unexpectedWarnings: string[] = [];
  const tickets: number[] = [];
  const tokens: number[] = [];
  let holders = 0;
  const hasOtherGroups = version === STORE_VERSION;
  const fork = async (self: string, root: URL): Promise<ForkedNode> => {
    const onDisk = (root === CURRENT || version > 1) && self !== 'c';
    const settings = { root, self, members: NODES, transport: transports[self], directory: `${data}/${self}`, hasOtherGroups };
    const node = new ForkedNode(PROGRAM, { ...settings, onDisk, hasCallbacks: version > 1 }, ({ turnId, warning }) => {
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
  const clients = await Promise.all(CLIENTS.map((self, i) => fork(self, clientRoots[i]!)));
  await Promise.all([...members, ...clients].map(start));

  const payments = CLIENTS.map(() => 0);
  const pay = async (client: number): Promise<void> => {
    const i = payments[client]!;
    await Promise.all([
      clients[client]!.ask('pay', KEYS[i % 6], KEYS[(i * 5) % 6]),
      hasOtherGroups && clients[client]!.ask<number>('draw').then((ticket) => tickets.push(ticket)),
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
  /** The last turn of each client's process at the lock. */
  const lockTurns = new Map<ForkedNode, Promise<void>>();
  const verifyWatch = async (client: ForkedNode): Promise<void> => {
    await expect.poll(() => client.ask('watched')).toContain(tickets.length);
    const watched = await client.ask<number[]>('watched');
    expect(watched).toEqual(ascending(watched.filter(Number.isInteger)));
  };
  /** No payments run between the steps, because they would take the CPU time of the process that is loading its modules. */
  const whilePaying = async (step: () => Promise<void>): Promise<void> => {
    let isPaying = true;
    const paying = CLIENTS.map(async (_, client) => {
      for (; isPaying; await sleep(PAYMENT_INTERVAL_MS)) await pay(client);
    });
    const locking = (hasOtherGroups ? CLIENTS : []).map(async (_, i) => {
      while (isPaying) {
        const turn = holdLock(clients[i]!);
        lockTurns.set(clients[i]!, turn);
        await turn;
      }
    });
    await Promise.all([...paying, ...locking, step().finally(() => (isPaying = false))]);
    if (hasOtherGroups) await Promise.all(clients.map(verifyWatch));
  };
  const morePayments = async (count = PAYMENTS_PER_STEP): Promise<void> => {
    const before = [...payments];
    await expect.poll(() => Math.min(...payments.map((paid, client) => paid - before[client]!))).toBeGreaterThanOrEqual(count);
  };
  const morePaymentsOnTheFastPath = async (): Promise<void> => {
    if (hasOtherGroups) await expect.poll(() => Promise.all(members.map((member) => member.ask('isFastPathOpen')))).toContain(true);
    await morePayments();
  };
  await whilePaying(morePaymentsOnTheFastPath);
  for (const member of members) await expect.poll(() => member.ask('version')).toBe(version);

  return {
    members,
    clients,
    unexpectedWarnings,
    fileCounts: (): number[] =>
      NODES.map((self) => readdirSync(`${data}/${self}`, { recursive: true }).filter((name) => String(name).endsWith('.lmdb')).length),
    replace: async (index: number, root: URL): Promise<void> => {
      const next = await fork(NODES[index]!, root);
      await whilePaying(async () => {
        await members[index]!.stop();
        await morePayments(PAYMENTS_PER_STEP / 2);
        members[index] = await start(next);
        await morePaymentsOnTheFastPath();
      });
    },
    /** As in a rolling update of a web tier, the new process runs beside the old one, under the same name. */
    replaceClient: async (index: number, root: URL): Promise<void> => {
      const [old, next] = [clients[index]!, await fork(CLIENTS[index]!, root)];
      await whilePaying(async () => {
        clients[index] = await start(next);
        await morePayments();
        await lockTurns.get(old);
        await old.stop();
      });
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
        expect(totals).toEqual([paid, paid, paid, version > 1 ? paid : 0]);
      }
      expect(new Set(turnIds).size).toBe(paid);
      if (!hasOtherGroups) return;
      expect(tickets.sort((a, b) => a - b)).toEqual(Array.from({ length: paid }, (_, i) => i + 1));
      expect(tokens).toEqual(ascending(tokens));
    },
  };
};

/** The releases with an earlier version of the store. */
const EARLIER_STORES = [
  ['0.6', '74f5653d', 1],
  ['0.7', 'b13e0776', 2],
  ['0.8', '935859d5', 3],
] as const;

test.each(EARLIER_STORES.slice(byTier(-1, 0)))(
  'durable actors of %s lose and double nothing in a rolling upgrade, and its client nodes work afterwards',
  async (_, commit, version) => {
    const released = await ReleasedBuild.of(commit).bundledPackages(PACKAGES);
    const { members, clients, fileCounts, replace, verify } = await startRelease(released, version, plainTcp, [released, CURRENT]);
    // A call whose host was suspected is in doubt, so it can no longer be refused, and waits for its deadline.
    const refusal = () => clients[1]?.ask('remindOnce', 'keyed', { deadline: 5_000 });
    await expect.poll(refusal).toBe('NEWER_VERSION');
    await replace(0, CURRENT);
    await replace(1, CURRENT);
    // Until the last member is upgraded, the others can return to the release.
    await replace(0, released);
    await replace(0, CURRENT);
    expect(await members[0]?.ask('version')).toBe(version);
    expect(fileCounts()).toEqual(version > 1 ? [1, 1, 0] : [0, 0, 0]);
    await replace(2, CURRENT);
    for (const member of members) await expect.poll(() => member.ask('version')).toBe(STORE_VERSION);
    await expect.poll(fileCounts).toEqual([1, 1, 0]);
    await replace(1, CURRENT);
    await verify();
    for (const node of [clients[1], members[0]]) await node?.ask('remindOnce', 'keyed');
    expect(await clients[0]?.ask('state', 'keyed')).toMatchObject({ timers: 1 });
  },
);

test.each([
  ['TCP with TLS', tcpWithTls],
  ['NATS with TLS and nkeys', natsWithTlsAndNkeys],
  ['ZeroMQ with CURVE', zmqWithCurve],
])(
  'nodes and clients of the last release are upgraded and rolled back one at a time over %s, while actors on disk, Fast Paxos, locks and watches stay correct, and raise no false alarm',
  async (_, network) => {
    const released = await ReleasedBuild.of(LAST_RELEASE).bundledPackages([
      ...PACKAGES,
      'transport-nats',
      'transport-zmq',
      'fast-paxos',
      'coordination',
    ]);
    const { unexpectedWarnings, fileCounts, replace, replaceClient, verify } = await startRelease(released, STORE_VERSION, network, [
      released,
      released,
    ]);
    // A client of each version pays through every mix of members.
    await replaceClient(0, CURRENT);
    for (const index of NODES.keys()) await replace(index, CURRENT);
    await replaceClient(1, CURRENT);
    await replaceClient(0, released);
    for (const index of NODES.keys()) await replace(index, released);
    await verify();
    expect(fileCounts()).toEqual([1, 1, 0]);
    expect(unexpectedWarnings).toEqual([]);
  },
);
