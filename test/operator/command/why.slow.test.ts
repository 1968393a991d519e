import { MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport, type Part } from '@synod/core';
import { ADMIN_ADDRESS } from '@synod/core/internal';
import type { LogRecord, Recovered, StorageIdentity } from '@synod/core/storage';
import { TRANSPORT, type TransportStatus } from '@synod/core/transport';
import { operator } from '@synod/operator';
import { ContainerModule } from 'inversify';
import { concat, firstValueFrom, ignoreElements, type Observable, type SchedulerLike, Subject, timer } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { MemoryTransport } from '../../../packages/core/src/transport/memory-transport.js';
import { counters } from '../../support/counters.js';
import { constantPart } from '../../support/part.js';
import { RealTimeNodes } from '../../support/real-time-nodes.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { called } from '../command.js';
import { threeNodes } from '../nodes.js';

/** Polls `synod why` until it has a finding with `code`, and returns that. `meanwhile` runs before each poll. */
const whyUntil = async (at: string, code: string, meanwhile?: () => Promise<unknown>) => {
  let findings: readonly { readonly code: string; readonly text: string; readonly advice: string; readonly nodes: readonly string[] }[] =
    [];
  await expect
    .poll(
      async () => {
        await meanwhile?.();
        ({ findings } = JSON.parse((await called('why', '--json', '--at', at)).out));
        return findings.map((each) => each.code);
      },
      { timeout: 60_000 },
    )
    .toContain(code);
  return findings.find((each) => each.code === code) as (typeof findings)[number];
};

test('a healthy cluster is reported as healthy, with its leader', async () => {
  const { at, leader } = await threeNodes();
  const { exit, out } = await called('why', '--at', at());
  expect([exit, out]).toEqual([0, `All is well: a, b and c are up, group counters serves, and ${leader()} leads.\n`]);
});

test('one port is enough to check every member', async () => {
  const { at, node, start } = await threeNodes();
  expect((await called('why', '--at', at('b'))).out).toMatch(/^All is well: a, b and c are up/);
  await node('a').stop();
  await start('a');
  expect(await whyUntil(at('b'), 'NO_VOTE')).toMatchObject({ nodes: ['a'] });
});

test('a member whose port cannot be reached is never reported as well', async () => {
  const urls: string[] = [];
  const port = (): Part => operator({ listen: '127.0.0.1:0', listening: (url) => void urls.push(url) });
  // Node c publishes the address of another node, as a loopback port on another machine does.
  const misleading = constantPart(ADMIN_ADDRESS, () => urls[1]?.replace('http://', ''));
  const nodes = new RealTimeNodes({
    parts: (self, network) => [memoryTransport(network), memoryStorage(), counters, self === 'c' ? misleading : port()],
  });
  for (const id of nodes.ids) await nodes.start(id);
  await nodes.node('a').of(counters).submit({ add: 1 }, { deadline: 60_000 });
  const { exit, out } = await called('why', '--at', urls[0] as string);
  expect([exit, out]).toEqual([1, expect.stringMatching(/\d\. Node c could not be checked: its operator port could not be reached/)]);
  expect(out).not.toContain('All is well');
});

test('a lost quorum is reported first, with the nodes to start', async () => {
  const { at, node } = await threeNodes();
  const all = at();
  await Promise.all([node('b').stop(), node('c').stop()]);
  await whyUntil(all, 'NO_LEADER');
  const { exit, out } = await called('why', '--at', all);
  expect(exit).toBe(1);
  expect(out).toMatch(/^1\. Nothing can be decided in group counters\. No node leads/);
  expect(out).toContain('Start b and c, or repair the network');
});

/** A disk whose free space the test sets. */
class SharedDisk extends MemoryStorage {
  room = 1e12;

  freeBytes(): number {
    return this.room;
  }
}

test('full disks are reported with their free space', async () => {
  const disks: Record<string, SharedDisk> = { a: new SharedDisk(), b: new SharedDisk(), c: new SharedDisk() };
  const { at } = await threeNodes({}, { storage: (self) => disks[self] as SharedDisk });
  // The disks fill only now, because `threeNodes` submits a command.
  Object.assign(disks.b as SharedDisk, { room: 5_000_000 });
  Object.assign(disks.c as SharedDisk, { room: 7_000_000 });
  const { text, nodes } = await whyUntil(at(), 'DISKS_FULL');
  expect(nodes).toEqual(['b', 'c']);
  expect(text).toContain('b (5.0 MB left) and c (7.0 MB left)');
});

/** A disk that takes 40 ms. */
class SlowDisk extends MemoryStorage {
  constructor(private readonly scheduler: SchedulerLike) {
    super();
  }

  override append(records: readonly LogRecord[]): Observable<never> {
    return concat(timer(40, this.scheduler).pipe(ignoreElements()), super.append(records));
  }
}

// The nodes run in virtual time, because they discard the sync times that they measure on a busy machine.
test('one slow disk is found by comparing the nodes', async () => {
  const addresses: string[] = [];
  const port = (): Part => operator({ listen: '127.0.0.1:0', listening: (url) => void addresses.push(new URL(url).host) });
  const cluster = new VirtualCluster({ parts: () => [counters, port()] });
  cluster.storages.set('b', new SlowDisk(cluster.scheduler));
  onTestFinished(() => void cluster.stop(...cluster.running));
  cluster.startAll();
  await expect.poll(() => cluster.run(100).running.length === 3 && addresses.length === 3).toBe(true);
  const write = async (): Promise<void> => {
    for (let i = 0; i < 25; i++) {
      await cluster.settle(cluster.node('a').of(counters).submit({ add: 3 }));
      cluster.run(100);
    }
  };
  const { nodes, text } = await whyUntil(addresses.join(), 'SLOW_DISK', write);
  expect(nodes).toEqual(['b']);
  expect(text).toMatch(/^Recently, the disk of b took 40 ms to make a record durable \(a 0\.0 ms and c 0\.0 ms\)/);
});

test('a node that lost its data is reported as having no vote, with the command that replaces it', async () => {
  const { at, node, start } = await threeNodes();
  await node('c').stop();
  await start('c', new MemoryStorage());
  const { text, advice } = await whyUntil(at(), 'NO_VOTE');
  expect(text).toMatch(/^Node c has no vote in group counters\. The cluster has other data on record for it/);
  expect(advice).toContain('synod members replace c');
});

/** Keeps a second copy of what is written, until `copied` is set. */
class CopiedDisk extends MemoryStorage {
  readonly copy = new MemoryStorage();
  copied = false;

  override open(identity: StorageIdentity): Observable<Recovered> {
    return this.copied ? super.open(identity) : concat(this.copy.open(identity).pipe(ignoreElements()), super.open(identity));
  }

  override append(records: readonly LogRecord[]): Observable<never> {
    return this.copied ? super.append(records) : concat(this.copy.append(records), super.append(records));
  }

  override close(): Observable<never> {
    return this.copied ? super.close() : concat(this.copy.close(), super.close());
  }
}

test('an old copy of the data is reported as the reason why a node stopped', async () => {
  const disk = new CopiedDisk();
  const { at, node, start } = await threeNodes({}, { storage: (self) => (self === 'c' ? disk : new MemoryStorage()) });
  await node('c').stop();
  disk.copied = true;
  await start('c', disk);
  await expect.poll(() => node('c').status().groups.counters?.admitted).toBe(true);
  await node('c').stop();
  await start('c', disk.copy);
  await firstValueFrom(node('c').failure$);
  const { text, advice } = await whyUntil(at(), 'OLD_DATA');
  expect(text).toContain('it had an old copy of its data');
  expect(advice).toMatch(/^Restore its newest data/);
});

/** A transport whose link to one peer can be cut. */
class PulledCable extends MemoryTransport {
  readonly #pulled$ = new Subject<TransportStatus>();
  override readonly status$ = this.#pulled$;
  #other: string | undefined;

  pull(other: string): void {
    this.#other = other;
    this.#pulled$.next({ status: 'disconnected', node: other, reason: 'no answer from 10.0.0.2:7101' });
  }

  override send(node: string, frame: Uint8Array): boolean {
    return node !== this.#other && super.send(node, frame);
  }
}

test('a partition between two nodes is distinguished from nodes that are down', async () => {
  const network = new MemoryNetwork();
  const cables = new Map<string, PulledCable>();
  const transport = (self: string) =>
    new ContainerModule(({ bind }) => {
      const cable = new PulledCable(self, network);
      cables.set(self, cable);
      bind(TRANSPORT).toConstantValue(cable);
    });
  const { at } = await threeNodes({}, { transport });
  cables.get('a')?.pull('b');
  cables.get('b')?.pull('a');
  const { text } = await whyUntil(at(), 'CUT_OFF');
  expect(text).toBe('b cannot reach a, which is running and is connected to c: no answer from 10.0.0.2:7101.');
});
