import { once } from 'node:events';
import { request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { colocated, group, MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport, multiPaxos, startNode } from '@synod/core';
import type { Recovered, StorageIdentity } from '@synod/core/storage';
import { operator } from '@synod/operator';
import { concatMap, firstValueFrom, from, type Observable, Subject } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { counter, threeNodes } from './nodes.js';

const post = (url: string, body: unknown, headers: Record<string, string> = {}) =>
  fetch(url, { method: 'POST', body: JSON.stringify(body), headers });

/** With headers that `fetch` does not let a program choose. */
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

test('health checks succeed while many other connections are open', async () => {
  let url = '';
  const door = operator({ listen: '127.0.0.1:0', listening: (at) => (url = at) });
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(),
    group('counters', multiPaxos(), counter),
    door,
  );
  onTestFinished(() => node.stop());
  const open: Socket[] = [];
  const isWell = async (): Promise<string> => (await fetch(`${url}/livez`, { headers: { connection: 'close' } })).text();
  const crowd = async (says: string): Promise<void> => {
    const sockets = Array.from({ length: 120 }, () => connect(Number(new URL(url).port), '127.0.0.1').on('error', () => {}));
    open.push(...sockets);
    await Promise.all(sockets.map((socket) => once(socket, 'connect')));
    for (const socket of sockets) socket.write(says);
    if (says.endsWith('\r\n\r\n')) await Promise.all(sockets.map((socket) => Promise.race([once(socket, 'data'), once(socket, 'close')])));
  };
  try {
    for (const says of ['', 'GET /livez HTTP/1.1\r\n', 'GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n']) {
      await crowd(says);
      expect(await isWell()).toBe('ok\n');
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
  const told = (async () => {
    let text = '';
    for await (const chunk of events.body as unknown as AsyncIterable<Uint8Array>) text += new TextDecoder().decode(chunk);
    return text;
  })();
  const before = leader();
  await node(before).handOver();
  await node('b').stop();
  const text = await told;
  expect(text).toMatch(/^event: status\ndata: \{"node":"b"/);
  expect(text).toMatch(/event: event\ndata: \{[^\n]*"event":"(following|leading)"/);
  expect(text).toContain('"event":"stopped"');
});

/** It opens once somebody has looked. */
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
  const door = operator({ listen: '127.0.0.1:0', listening: (url) => urls.next(url) });
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(new LateDisk(looked)), group('counters', multiPaxos(), counter)];
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts, door);
  onTestFinished(() => node.stop());
  const status = await looked;
  expect([status.state, status.members]).toEqual(['starting', undefined]);
});

test('leadership is transferred on demand, and a failed transfer reports why', async () => {
  const { url, leader } = await threeNodes();
  const before = leader();
  const to = ['a', 'b', 'c'].find((id) => id !== before) as string;
  const moved = await post(`${url(before)}/transfer`, { to });
  expect([moved.status, await moved.json()]).toEqual([200, { leaders: { counters: to } }]);
  const refused = await post(`${url(to)}/transfer`, { to: 'x' });
  expect(refused.status).toBe(409);
  expect(await refused.json()).toMatchObject({ error: { code: 'NO_SUCCESSOR' } });
});

test('a membership change reports its progress and its outcome', async () => {
  const { url } = await threeNodes();
  const lines = (await (await post(`${url('a')}/members`, { remove: ['c'] })).text()).trim().split('\n');
  expect(JSON.parse(lines.at(-1) as string)).toMatchObject({ done: true, members: [{ node: 'a' }, { node: 'b' }] });
  const refused = (await (await post(`${url('a')}/members`, { remove: ['a', 'b'] })).text()).trim().split('\n');
  expect(JSON.parse(refused.at(-1) as string)).toMatchObject({ error: { code: expect.any(String), message: expect.any(String) } });
});

test('an invalid request is refused with an explanation', async () => {
  const { url } = await threeNodes();
  const answers = await Promise.all([
    post(`${url('a')}/transfer`, { too: 'b' }),
    post(`${url('a')}/transfer`, { to: 5 }),
    post(`${url('a')}/members`, ['b']),
    fetch(`${url('a')}/transfer`, { method: 'POST', body: '{' }),
    fetch(`${url('a')}/transfer`),
    fetch(`${url('a')}/nothing`),
  ]);
  expect(answers.map(({ status }) => status)).toEqual([400, 400, 400, 400, 405, 404]);
  expect(await answers[0]?.json()).toEqual({
    error: { code: 'BAD_REQUEST', message: 'there is no field "too"; there are to, groups, deadline' },
  });
  expect(await answers[5]?.text()).toMatch(/^there is no \/nothing; there are \/livez, /);
});

test('without a token only programs on this machine may act, and no web page', async () => {
  const { url } = await threeNodes();
  const at = `${url('a')}/transfer`;
  expect(await statusWith(at, {})).toBe(200);
  expect(await statusWith(at, { host: 'localhost:7300' })).toBe(200);
  expect(await statusWith(at, { host: 'evil.example:7300' })).toBe(403);
  expect(await statusWith(at, { origin: 'http://localhost:3000' })).toBe(403);
  expect(await statusWith(at, { 'sec-fetch-site': 'same-origin' })).toBe(403);
});

test('with a token only requests that present it may act', async () => {
  const { url } = await threeNodes({ token: 'the-right-one' });
  const at = `${url('a')}/transfer`;
  expect((await post(at, {})).status).toBe(401);
  expect((await post(at, {}, { authorization: 'Bearer the-wrong-one' })).status).toBe(401);
  expect((await post(at, {}, { authorization: 'Bearer the-right-one' })).status).toBe(200);
  expect((await fetch(`${url('a')}/readyz`)).status).toBe(200);
});
