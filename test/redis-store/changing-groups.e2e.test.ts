import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as today from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ReleasedBuild } from '../released/released-build.js';
import { freePorts } from '../support/machine.js';
import { WAIT_TIMEOUT_MS } from '../support/probe.js';

const NODES = ['a', 'b', 'c'] as const;
type Name = (typeof NODES)[number];

/** The packages of the current version or of a release. */
interface Parts {
  readonly core: typeof today;
  readonly tcpTransport: typeof tcpTransport;
  readonly fileStorage: typeof fileStorage;
}

const released = ReleasedBuild.last();

test('groups are added and retired during rolling upgrades that start from a release', async () => {
  const [core, tcp, file] = await Promise.all(
    ['core', 'transport-tcp', 'storage-file'].map((name) => import(released.url(`packages/${name}/dist/index.js`).href)),
  );
  const before: Parts = { core, tcpTransport: tcp.tcpTransport, fileStorage: file.fileStorage };
  const now: Parts = { core: today, tcpTransport, fileStorage };
  const directory = mkdtempSync(join(tmpdir(), 'synod-groups-'));
  const ports = await freePorts(NODES.length);
  const peers = Object.fromEntries(NODES.map((node, i) => [node, `127.0.0.1:${ports[i]}`])) as Record<Name, string>;

  const start = async ({ core, tcpTransport, fileStorage }: Parts, self: Name, ...names: readonly string[]) => {
    const counter = (name: string) =>
      core.replicated({ name, initial: { total: 0 }, commands: { add: (value: { total: number }, by: number) => (value.total += by) } });
    const groups = new Map(names.map((name) => [name, counter(name)]));
    const transport = tcpTransport({ listen: peers[self], peers });
    const storage = fileStorage({ directory: join(directory, self) });
    const node = await core.startNode({ self, cluster: core.colocated(NODES) }, transport, storage, ...groups.values());
    const add = (name: string): Promise<number> =>
      node.of(groups.get(name) as ReturnType<typeof counter>).add(1, { deadline: WAIT_TIMEOUT_MS });
    return { node, add };
  };
  const nodes = new Map<Name, Awaited<ReturnType<typeof start>>>();
  onTestFinished(async () => {
    await Promise.all([...nodes.values()].map(({ node }) => node.stop()));
    rmSync(directory, { recursive: true });
  });
  const replace = async (parts: Parts, self: Name, ...names: readonly string[]): Promise<void> => {
    await nodes.get(self)?.node.stop();
    nodes.set(self, await start(parts, self, ...names));
  };
  const on = (self: Name) => nodes.get(self) as Awaited<ReturnType<typeof start>>;
  let added = 0;
  /** Replaces the nodes one by one, and waits until each is ready. */
  const rollOut = async (...names: readonly string[]): Promise<void> => {
    for (const self of NODES) {
      await replace(now, self, ...names);
      await vi.waitFor(() => expect(whyNotReady(on(self).node.status())).toBeUndefined(), WAIT_TIMEOUT_MS);
      for (const any of NODES) expect(await on(any).add('counters')).toBe(++added);
    }
  };

  await Promise.all(NODES.map((self) => replace(before, self, 'counters')));
  expect(await on('a').add('counters')).toBe(++added);
  await rollOut('counters', 'jobs');
  expect(await on('b').add('jobs')).toBe(1);
  await rollOut('counters');
  await rollOut('counters', 'jobs');
  expect(await on('c').add('jobs')).toBe(2);
});
