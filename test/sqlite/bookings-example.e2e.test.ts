import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { ProcessCluster, type ProcessClusterOptions } from '../support/process-cluster.js';

const NODES = ['a', 'b', 'c'] as const;
const program = fileURLToPath(new URL('../../examples/bookings/src/main.ts', import.meta.url));

const launch: ProcessClusterOptions['launch'] = (id, cluster, args) => {
  const peers = NODES.map((node) => `127.0.0.1:${cluster.peerPort(node)}`).join();
  const options = ['--data', cluster.directory, '--peers', peers, '--http', `${cluster.clientPort(id)}`];
  return { command: [process.execPath, program, id, ...options, ...args], ready: 'serves http' };
};

/** Reads the rows from the database file of a stopped node. */
const rowsOf = (data: string): unknown => {
  const directory = join(data, 'state/bookings');
  const newest = Math.max(...readdirSync(directory).map((name) => Number.parseInt(name, 10) || 0));
  const db = connect(join(directory, `${newest}.sqlite`), { readonly: true });
  try {
    return db.prepare('SELECT * FROM seats ORDER BY seat').raw().all();
  } finally {
    db.close();
  }
};

test('the bookings example loses no booking while nodes are killed and upgraded in turn, and all databases end up equal', async () => {
  const cluster = await ProcessCluster.open({ launch });
  const ask = async (id: string, method: string, path: string) => {
    const response = await fetch(`http://127.0.0.1:${cluster.clientPort(id)}/${path}`, { method });
    return { status: response.status, body: (await response.json()) as unknown };
  };
  await Promise.all(NODES.map((id) => cluster.start(id, '--first')));
  await expect.poll(async () => (await ask('a', 'GET', '')).body).toEqual([]);
  const booked: string[] = [];
  let isOver = false;
  // The load is light while a process starts, which would otherwise compete with it for the CPU.
  let isStarting = false;
  onTestFinished(() => {
    isOver = true;
  });
  const callers = NODES.flatMap((home, i) =>
    Array.from({ length: 4 }, async (_, caller) => {
      for (let nth = 0; !isOver; nth++) {
        const seat = `${home}${caller}-${nth}`;
        const answered = await ask(NODES[(i + nth) % 3] as string, 'PUT', `${seat}?who=${seat}`).catch(() => undefined);
        if (answered?.status === 200) booked.push(seat);
        if (answered?.status !== 200) await wait(20);
        if (isStarting) await wait(500);
      }
    }),
  );
  const bookMore = (count: number) => expect.poll(() => booked.length).toBeGreaterThan(booked.length + count);
  for (const id of [...NODES, ...NODES]) {
    await bookMore(20);
    await cluster.node(id).kill('SIGKILL');
    await bookMore(50);
    // Without `--first`, the node runs the second version.
    isStarting = true;
    await cluster.start(id);
    isStarting = false;
  }
  isOver = true;
  await Promise.all(callers);
  await expect.poll(async () => (await ask('a', 'PUT', 'x1?who=ada').catch(() => undefined))?.status).toBe(200);
  // A node that stalls loses its transaction and answers 503. Booking the same seat again is idempotent.
  for (const seat of ['x2', 'x3', 'x4']) await expect.poll(async () => (await ask('b', 'PUT', `${seat}?who=ada`)).status).toBe(200);
  // The second version limits the seats per person.
  await expect.poll(async () => (await ask('c', 'PUT', `x${Math.random()}?who=ada`)).status).toBe(409);
  const all = (await ask('b', 'GET', '')).body as readonly { readonly seat: string }[];
  const seats = new Set(all.map(({ seat }) => seat));
  expect(booked.filter((seat) => !seats.has(seat))).toEqual([]);
  // A linearizable read makes each node catch up before it stops.
  for (const id of NODES) expect((await ask(id, 'GET', '')).body).toHaveLength(all.length);
  await Promise.all(NODES.map((id) => cluster.node(id).kill('SIGTERM')));
  const [a, b, c] = NODES.map((id) => rowsOf(join(cluster.directory, id)));
  expect(a).toHaveLength(all.length);
  expect(b).toEqual(a);
  expect(c).toEqual(a);
});
