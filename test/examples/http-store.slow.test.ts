import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { colocated, MemoryNetwork, memoryStorage, memoryTransport, type RunningNode, startNode } from '@synod/core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { httpStore, values } from '../../examples/http-store/src/store.js';

let nodes: readonly RunningNode[];
let servers: readonly Server[];

beforeAll(async () => {
  const network = new MemoryNetwork();
  const ids = ['a', 'b', 'c'];
  const cluster = colocated(ids);
  nodes = await Promise.all(ids.map((self) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), values)));
  servers = nodes.map((node) => httpStore(node).listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => server.listening || once(server, 'listening')));
});

afterAll(async () => {
  for (const server of servers) server.close().closeAllConnections();
  await Promise.all(nodes.map((node) => node.stop()));
});

const ask = async (at: number, method: string, key: string, body?: string, headers: Record<string, string> = {}) => {
  const { port } = servers[at]!.address() as AddressInfo;
  const response = await fetch(`http://127.0.0.1:${port}/${key}`, { method, headers, ...(body !== undefined && { body }) });
  return { status: response.status, text: await response.text(), version: response.headers.get('etag') };
};

test('a value written at one node is served by another until it is deleted', async () => {
  const { status, version } = await ask(0, 'PUT', 'greeting', 'good day ü');
  expect(status).toBe(204);
  expect(await ask(1, 'GET', 'greeting')).toEqual({ status: 200, text: 'good day ü', version });
  expect(await ask(2, 'DELETE', 'greeting')).toMatchObject({ status: 204 });
  expect(await ask(0, 'GET', 'greeting')).toMatchObject({ status: 404 });
  expect(await ask(1, 'DELETE', 'greeting')).toMatchObject({ status: 404 });
});

test('one of two conditional writes of the same version succeeds', async () => {
  const { version } = await ask(0, 'PUT', 'seat', 'free');
  const ifMatch = { 'if-match': version! };
  const taken = await Promise.all(['ada', 'bob'].map((name, i) => ask(i, 'PUT', 'seat', name, ifMatch)));
  expect(taken.map(({ status }) => status).sort()).toEqual([204, 412]);
  const winner = taken[0]!.status === 204 ? 'ada' : 'bob';
  expect(await ask(2, 'GET', 'seat')).toMatchObject({ text: winner });
});

test('an oversized value and an unknown method are refused', async () => {
  expect(await ask(0, 'PUT', 'large', 'x'.repeat(300_000))).toMatchObject({ status: 413 });
  expect(await ask(0, 'GET', 'large')).toMatchObject({ status: 404 });
  expect(await ask(0, 'POST', 'large', 'x')).toMatchObject({ status: 405 });
});

test('a request that is repeated with its id runs once and returns its first result, even after other writes', async () => {
  const order = { 'idempotency-key': 'order-17' };
  const first = await ask(0, 'PUT', 'cart', 'tea', order);
  expect(await ask(1, 'PUT', 'cart', 'tea', order)).toEqual(first);
  const { version } = await ask(2, 'PUT', 'cart', 'tea, milk', { 'idempotency-key': 'order-18', 'if-match': first.version as string });
  expect(await ask(1, 'PUT', 'cart', 'tea', order)).toEqual(first);
  expect(await ask(0, 'GET', 'cart')).toEqual({ status: 200, text: 'tea, milk', version });
  expect(await ask(0, 'PUT', 'cart', 'x', { 'idempotency-key': 'two words' })).toMatchObject({ status: 400 });
});

test('a request whose node stops can be repeated at another node with the same id, and takes effect once', async () => {
  const orders = Array.from({ length: 20 }, (_, i) => ({ key: `order-${i}`, id: { 'idempotency-key': `request-${i}` } }));
  const asked = orders.map(({ key, id }) => ask(2, 'PUT', key, 'paid', id).catch(() => undefined));
  // Some have been answered by then, some were executed and not answered, and some have not arrived.
  await Promise.race(asked);
  servers[2]?.closeAllConnections();
  const [answers] = await Promise.all([Promise.all(asked), nodes[2]?.stop()]);
  const repeated = await Promise.all(orders.map(({ key, id }) => ask(0, 'PUT', key, 'paid', id)));
  for (const [i, { key }] of orders.entries()) {
    const { status, version } = repeated[i] as (typeof repeated)[number];
    expect(status).toBe(204);
    if (answers[i]?.status === 204) expect(version).toBe(answers[i]?.version);
    expect(await ask(1, 'GET', key)).toEqual({ status: 200, text: 'paid', version });
  }
});

test('a stopped node answers 503, and the write has no effect', async () => {
  await nodes[2]!.stop();
  expect(await ask(2, 'PUT', 'late', 'x')).toMatchObject({ status: 503 });
  expect(await ask(0, 'GET', 'late')).toMatchObject({ status: 404 });
});
