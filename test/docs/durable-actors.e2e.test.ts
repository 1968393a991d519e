// Runs the servers of the durable actors' tutorial and guides on three nodes, with the variables that the pages give.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import { blocksOf, GENERATED, withPackagesOfClone } from './blocks.js';

const codeOf = (page: string, text: string): string => blocksOf(page).find(({ code }) => code.includes(text))!.code;

/** Saves the files in a folder that resolves the packages, and returns the path of the server. */
const save = (files: Readonly<Record<string, string>>): string => {
  mkdirSync(dirname(GENERATED), { recursive: true });
  const folder = mkdtempSync(`${GENERATED}-actors-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, code] of Object.entries(files)) writeFileSync(join(folder, name), withPackagesOfClone(code));
  return join(folder, 'server.ts');
};

/** Runs the page's three commands on free ports. */
const startNodes = async (page: string, server: string) => {
  const cluster = await ProcessCluster.open();
  const commands = codeOf(page, 'SYNOD_PEERS=').replace(/(\w)=127\.0\.0\.1:\d+/g, (_, id) => `${id}=127.0.0.1:${cluster.peerPort(id)}`);
  const nodes = commands
    .trim()
    .split('\n')
    .map((line) => {
      const variables = Object.fromEntries([...line.matchAll(/(\w+)=(\S+)/g)].map(([, name, value]) => [name, value]));
      const ports = { PORT: `${cluster.clientPort(variables.SYNOD_NODE)}`, SYNOD_OPERATOR: '127.0.0.1:0' };
      return cluster.spawn([process.execPath, server], { ...variables, ...ports, KUBERNETES_SERVICE_HOST: '' }, cluster.directory);
    });
  await Promise.all(nodes.map((node) => node.prints('has started')));
  const request = async (id: string, method: string, path: string): Promise<string> =>
    (await fetch(`http://127.0.0.1:${cluster.clientPort(id)}${path}`, { method })).text();
  return { nodes, request };
};

test("the tutorial's order is placed, declined and cancelled through different nodes", async () => {
  const page = 'packages/durable-actors/tutorial.md';
  const server = save({ 'order.ts': codeOf(page, 'class Order'), 'server.ts': codeOf(page, 'runNode(') });
  const { request } = await startNodes(page, server);
  // A read succeeds once the cluster has formed.
  for (const id of ['a', 'b', 'c']) await expect.poll(() => request(id, 'GET', '/orders/o-1')).toBe('undefined\n');

  await request('a', 'POST', '/orders/o-1/place/lamp');
  await expect.poll(() => request('b', 'GET', '/orders/o-1')).toContain('"reserved"');
  await request('b', 'POST', '/orders/o-1/pay/declined');
  await expect.poll(() => request('c', 'GET', '/orders/o-1')).toBe('{"status":"cancelled: card declined","item":"lamp"}\n');
  await expect.poll(() => request('c', 'GET', '/stock/lamp')).toBe('{"available":3}\n');
});

test("the guide's trial sends its email through the injected mailer", async () => {
  const page = 'packages/durable-actors/operations.md';
  const server = save({
    'trial.ts': codeOf('packages/durable-actors/testing.md', 'class Trial').replace('86_400_000', '10'),
    'server.ts': codeOf(page, 'runNode('),
  });
  const { nodes, request } = await startNodes(page, server);
  await expect.poll(() => request('b', 'POST', '/ada')).toBe('started\n');
  await Promise.any(nodes.map((node) => node.prints('ada: Your trial has ended')));
});
