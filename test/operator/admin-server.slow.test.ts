import { once } from 'node:events';
import { request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { colocated, group, MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport, multiPaxos, startNode } from '@synod/core';
import type { Recovered, StorageIdentity } from '@synod/core/storage';
import { operator } from '@synod/operator';
import { concat, concatMap, firstValueFrom, from, type Observable, ReplaySubject, Subject } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { fetchAsOperator } from '../support/operator-request.js';
import { counter, threeNodes } from './nodes.js';

const post = (url: string, body: unknown, headers: Record<string, string> = {}) =>
  fetch(url, { method: 'POST', body: JSON.stringify(body), headers });

const act = (url: string, body: unknown) => fetchAsOperator(url, { method: 'POST', body: JSON.stringify(body) });

/** Posts with headers that `fetch` does not allow, and resolves with the status. */
const statusWith = (url: string, headers: Record<string, string>): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    const asked = request(url, { method: 'POST', headers }, (response) => resolve(response.resume().statusCode));
    asked.on('error', reject).end('{}');
  });

test('a node reports liveness and readiness, and why it is not ready', async () => {
  const { node, url } = await threeNodes();
  expect(await (await fetch(`${url('a')}/livez`)).text()).toBe('ok\n');
  const ready = await fetch(`${url('a')}/readyz`);
  expect([ready.status, await ready.text()]).toEqual([200, 'ok\n']);
  await Promise.all([node('b').stop(), node('c').stop()]);
  await expect.poll(async () => (await fetch(`${url('a')}/readyz`)).status).toBe(503);
  expect(await (await fetch(`${url('a')}/readyz`)).text()).toMatch(/^group counters: no node leads/);
  expect((await fetch(`${url('a')}/livez`)).status).toBe(200);
});

test('a node is alive while it loads its data, but has started only afterwards', async () => {
  const disk = new MemoryStorage();
  const loaded$ = new ReplaySubject<never>();
  const open = disk.open.bind(disk);
  disk.open = (identity) => concat(loaded$, open(identity));
  let url: string | undefined;
  const adminServer = operator({ listen: '127.0.0.1:0', listening: (at) => (url = at) });
  const starting = startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(disk),
    group('counters', multiPaxos(), counter),
    adminServer,
  );
  const probes = () => Promise.all(['livez', 'startupz'].map(async (path) => (await fetch(`${url}/${path}`)).status));
  await expect.poll(() => url).toBeDefined();
  expect(await probes()).toEqual([200, 503]);
  loaded$.complete();
  const node = await starting;
  onTestFinished(() => node.stop());
  expect(await probes()).toEqual([200, 200]);
});

test('health checks succeed while many other connections are open', async () => {
  let url = '';
  const adminServer = operator({ listen: '127.0.0.1:0', listening: (at) => (url = at) });
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(),
    group('counters', multiPaxos(), counter),
    adminServer,
  );
  onTestFinished(() => node.stop());
  const open: Socket[] = [];
  const liveness = async (): Promise<string> => (await fetch(`${url}/livez`, { headers: { connection: 'close' } })).text();
  const crowd = async (bytes: string): Promise<void> => {
    const sockets = Array.from({ length: 120 }, () => connect(Number(new URL(url).port), '127.0.0.1').on('error', () => {}));
    open.push(...sockets);
    await Promise.all(sockets.map((socket) => once(socket, 'connect')));
    for (const socket of sockets) socket.write(bytes);
    if (bytes.endsWith('\r\n\r\n')) await Promise.all(sockets.map((socket) => Promise.race([once(socket, 'data'), once(socket, 'close')])));
  };
  try {
    for (const bytes of ['', 'GET /livez HTTP/1.1\r\n', 'GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n']) {
      await crowd(bytes);
      expect(await liveness()).toBe('ok\n');
    }
    // Event streams stay open.
    expect(open.slice(240).filter((socket) => !socket.destroyed).length).toBeGreaterThan(79);
  } finally {
    for (const socket of open) socket.destroy();
  }
});

test('the port serves the status of the node, and streams its events', async () => {
  const { node, url, leader } = await threeNodes();
  const status = await (await fetch(`${url('b')}/status`)).json();
  expect(status).toMatchObject({
    node: 'b',
    state: 'running',
    groups: { counters: { leader: leader() } },
    members: { list: [{ node: 'a' }, { node: 'b' }, { node: 'c' }], leaving: [] },
  });
  const events = await fetch(`${url('b')}/events`);
  const received = (async () => {
    let text = '';
    for await (const chunk of events.body as unknown as AsyncIterable<Uint8Array>) text += new TextDecoder().decode(chunk);
    return text;
  })();
  const before = leader();
  await node(before).transferLeadership();
  await node('b').stop();
  const text = await received;
  expect(text).toMatch(/^event: status\ndata: \{"node":"b"/);
  expect(text).toMatch(/event: event\ndata: \{[^\n]*"event":"(following|leading)"/);
  expect(text).toContain('"event":"stopped"');
});

/** A storage that opens only after a promise has resolved. */
class LateDisk extends MemoryStorage {
  constructor(private readonly looked: Promise<unknown>) {
    super();
  }

  override open(identity: StorageIdentity): Observable<Recovered> {
    return from(this.looked).pipe(concatMap(() => super.open(identity)));
  }
}

test('a node that has not read its data reports no members, since the configured members may be outdated', async () => {
  const urls = new Subject<string>();
  const looked = firstValueFrom(urls).then(async (url) => (await fetch(`${url}/status`)).json());
  const adminServer = operator({ listen: '127.0.0.1:0', listening: (url) => urls.next(url) });
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(new LateDisk(looked)), group('counters', multiPaxos(), counter)];
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts, adminServer);
  onTestFinished(() => node.stop());
  const status = await looked;
  expect([status.state, status.members]).toEqual(['starting', undefined]);
});

test('leadership is transferred on demand, and a failed transfer reports why', async () => {
  const { url, leader } = await threeNodes();
  const before = leader();
  const to = ['a', 'b', 'c'].find((id) => id !== before) as string;
  const moved = await act(`${url(before)}/transfer`, { to });
  expect([moved.status, await moved.json()]).toEqual([200, { leaders: { counters: to } }]);
  const refused = await act(`${url(to)}/transfer`, { to: 'x' });
  expect(refused.status).toBe(409);
  expect(await refused.json()).toMatchObject({ error: { code: 'NO_SUCCESSOR' } });
});

test('a membership change reports its progress and its outcome', async () => {
  const { url } = await threeNodes();
  const lines = (await (await act(`${url('a')}/members`, { remove: ['c'] })).text()).trim().split('\n');
  expect(JSON.parse(lines.at(-1) as string)).toMatchObject({ done: true, members: [{ node: 'a' }, { node: 'b' }] });
  const refused = (await (await act(`${url('a')}/members`, { remove: ['a', 'b'] })).text()).trim().split('\n');
  expect(JSON.parse(refused.at(-1) as string)).toMatchObject({ error: { code: expect.any(String), message: expect.any(String) } });
});

test('an invalid request is refused with an explanation', async () => {
  const { url } = await threeNodes();
  const answers = await Promise.all([
    act(`${url('a')}/transfer`, { too: 'b' }),
    act(`${url('a')}/transfer`, { to: 5 }),
    act(`${url('a')}/members`, ['b']),
    fetchAsOperator(`${url('a')}/transfer`, { method: 'POST', body: '{' }),
    fetch(`${url('a')}/transfer`),
    fetch(`${url('a')}/nothing`),
  ]);
  expect(answers.map(({ status }) => status)).toEqual([400, 400, 400, 400, 405, 404]);
  expect(await answers[0]?.json()).toEqual({
    error: { code: 'BAD_REQUEST', message: 'there is no field "too"; there are to, groups, deadline' },
  });
  expect(await answers[5]?.text()).toMatch(/^there is no \/nothing; there are \/livez, /);
});

test('with the opt-out only programs on this machine may act, and no web page', async () => {
  const { url } = await threeNodes({ insecure: true });
  const at = `${url('a')}/transfer`;
  expect(await statusWith(at, {})).toBe(200);
  expect(await statusWith(at, { host: 'localhost:7300' })).toBe(200);
  expect(await statusWith(at, { host: 'evil.example:7300' })).toBe(401);
  expect(await statusWith(at, { origin: 'http://localhost:3000' })).toBe(401);
  expect(await statusWith(at, { 'sec-fetch-site': 'same-origin' })).toBe(401);
});

const TOKEN = 'the-right-one';
const PUBLIC_PATHS = ['/livez', '/readyz', '/startupz', '/metrics', '/status', '/nodes', '/hour', '/events', '/', '/live'];
const DATA_ROUTES = {
  '/sqlite': 'GET',
  '/sqlite/execute': 'POST',
  '/sqlite/import': 'POST',
  '/actors': 'GET',
  '/actors/turns': 'GET',
  '/actors/show': 'GET',
  '/actors/keys': 'POST',
  '/actors/history': 'GET',
  '/actors/delete': 'POST',
  '/actors/dead-letters': 'GET',
  '/actors/amend': 'POST',
  '/actors/amend-dead-letters': 'POST',
};
const ACTION_ROUTES = {
  '/backup': 'GET',
  '/traces': 'GET',
  '/init': 'POST',
  '/transfer': 'POST',
  '/upgrade': 'POST',
  '/clocks': 'POST',
  '/repair': 'POST',
  '/skip': 'POST',
  '/members': 'POST',
};

/** Resolves with the status of each route. POST requests have an invalid body, so that an authorized one changes nothing. */
const statusesOf = async (url: string, routes: Readonly<Record<string, string>>, headers: Record<string, string> = {}) => {
  const statuses: Record<string, number> = {};
  for (const [path, method] of Object.entries(routes)) {
    const response = await fetch(`${url}${path}`, { method, headers, ...(method === 'POST' && { body: '{' }) });
    await response.body?.cancel();
    statuses[path] = response.status;
  }
  return statuses;
};

const allWith = (routes: object, status: unknown) => Object.fromEntries(Object.keys(routes).map((path) => [path, status]));

test('with a token, every route requires it except the public ones', async () => {
  const url = (await threeNodes({ token: TOKEN })).url('a');
  const routes = { ...ACTION_ROUTES, ...DATA_ROUTES };
  const listed = (await (await fetch(`${url}/nothing`)).text()).trim().split('there are ')[1]?.split(', ');
  expect(listed).toEqual([...PUBLIC_PATHS, ...Object.keys(routes)]);

  expect(await statusesOf(url, routes)).toEqual(allWith(routes, 401));
  expect(await statusesOf(url, routes, { authorization: 'Bearer the-wrong-one' })).toEqual(allWith(routes, 401));
  const authorized = await statusesOf(url, routes, { authorization: `Bearer ${TOKEN}` });
  expect(Object.entries(authorized).filter(([, status]) => status === 401 || status === 403)).toEqual([]);
  const publicRoutes = Object.fromEntries(PUBLIC_PATHS.map((path) => [path, 'GET']));
  expect(await statusesOf(url, publicRoutes)).toEqual(allWith(publicRoutes, 200));
});

test('a request without the token has no effect, whatever its method and query', async () => {
  const { url, node } = await threeNodes({ token: TOKEN });
  expect((await post(`${url('a')}/members?token=${TOKEN}`, { remove: ['c'] })).status).toBe(401);
  expect((await fetch(`${url('a')}/backup`, { method: 'HEAD' })).status).toBe(405);
  // An authorized change completes after any earlier one.
  await (await post(`${url('a')}/members`, { roles: { b: ['acceptor', 'learner'] } }, { authorization: `Bearer ${TOKEN}` })).text();
  expect(node('a').members.list()).toHaveLength(3);
});

test('a node without credentials refuses every protected route, even from this machine', async () => {
  const url = (await threeNodes()).url('a');
  const routes = { ...ACTION_ROUTES, ...DATA_ROUTES };
  expect(await statusesOf(url, routes)).toEqual(allWith(routes, 401));
});
