import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, expect, test } from 'vitest';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { freePorts } from '../support/machine.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

const NODES = ['a', 'b', 'c'] as const;
type Id = (typeof NODES)[number];
const program = fileURLToPath(new URL('../../examples/bookings/dist/main.js', import.meta.url));

const running = new Map<Id, ChildProcess>();
const data = mkdtempSync(join(tmpdir(), 'synod-bookings-'));
let ports: readonly number[] = [];

afterEach(() => {
  for (const child of running.values()) child.kill('SIGKILL');
  rmSync(data, { recursive: true, force: true });
});

const httpOf = (id: Id): number => ports[3 + NODES.indexOf(id)] as number;

const start = async (id: Id, ...more: string[]): Promise<void> => {
  const peers = ports
    .slice(0, 3)
    .map((port) => `127.0.0.1:${port}`)
    .join();
  const child = spawn(process.execPath, [program, id, '--data', data, '--peers', peers, '--http', `${httpOf(id)}`, ...more], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  running.set(id, child);
  await once(child.stdout as NonNullable<typeof child.stdout>, 'data');
};

const end = async (id: Id, signal: NodeJS.Signals): Promise<void> => {
  const child = running.get(id) as ChildProcess;
  const ended = once(child, 'exit');
  child.kill(signal);
  await ended;
};

const ask = async (id: Id, method: string, path: string): Promise<{ readonly status: number; readonly body: unknown }> => {
  const response = await fetch(`http://127.0.0.1:${httpOf(id)}/${path}`, { method });
  return { status: response.status, body: await response.json() };
};

/** What its file says, as any tool for SQLite reads it. */
const rowsOf = (id: Id): unknown => {
  const directory = join(data, id, 'state/bookings');
  const newest = Math.max(...readdirSync(directory).map((name) => Number.parseInt(name, 10) || 0));
  const db = connect(join(directory, `${newest}.sqlite`), { readonly: true });
  try {
    return db.prepare('SELECT * FROM seats ORDER BY seat').raw().all();
  } finally {
    db.close();
  }
};

test('bookings survive as nodes are killed in turn and go to the next version, and all databases are equal', async () => {
  ports = await freePorts(6);
  await Promise.all(NODES.map((id) => start(id, '--first')));
  await expect.poll(async () => (await ask('a', 'GET', '')).body).toEqual([]);
  const booked: string[] = [];
  let isOver = false;
  const callers = NODES.flatMap((home, i) =>
    Array.from({ length: 4 }, async (_, caller) => {
      for (let nth = 0; !isOver; nth++) {
        const seat = `${home}${caller}-${nth}`;
        const answered = await ask(NODES[(i + nth) % 3] as Id, 'PUT', `${seat}?who=${seat}`).catch(() => undefined);
        if (answered?.status === 200) booked.push(seat);
        else await wait(20);
      }
    }),
  );
  for (const id of [...NODES, ...NODES]) {
    const before = booked.length;
    await end(id, 'SIGKILL');
    await expect.poll(() => booked.length).toBeGreaterThan(before + 50);
    // Each begins its second life with the next version.
    await start(id);
  }
  isOver = true;
  await Promise.all(callers);
  await expect.poll(async () => (await ask('a', 'PUT', 'x1?who=ada').catch(() => undefined))?.status).toBe(200);
  // A node that stalls loses its transaction and answers 503. Booking the same seat again is idempotent.
  for (const seat of ['x2', 'x3', 'x4']) await expect.poll(async () => (await ask('b', 'PUT', `${seat}?who=ada`)).status).toBe(200);
  // The rule of the second version.
  await expect.poll(async () => (await ask('c', 'PUT', `x${Math.random()}?who=ada`)).status).toBe(409);
  const all = (await ask('b', 'GET', '')).body as readonly { readonly seat: string }[];
  const seats = new Set(all.map(({ seat }) => seat));
  expect(booked.filter((seat) => !seats.has(seat))).toEqual([]);
  // Whoever answers has executed everything, and was perhaps behind until then.
  for (const id of NODES) expect((await ask(id, 'GET', '')).body).toHaveLength(all.length);
  await Promise.all(NODES.map((id) => end(id, 'SIGTERM')));
  const [a, b, c] = NODES.map(rowsOf);
  expect(a).toHaveLength(all.length);
  expect(b).toEqual(a);
  expect(c).toEqual(a);
});
