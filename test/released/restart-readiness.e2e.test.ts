import * as core from '@synod/core';
import { SimulatedNetwork } from '@synod/core/internal/simulation';
import { calm, SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import { whyNotReady } from '@synod/operator';
import { expect, onTestFinished, test } from 'vitest';
import { Trace } from '../../packages/core/src/simulation/trace.js';
import { part } from '../support/part.js';
import { EPOCH_MS } from '../support/virtual-cluster.js';
import { ReleasedBuild } from './released-build.js';

const RELEASE_0_12: typeof core = await import(ReleasedBuild.of('ad6dedc4').url('packages/core/dist/index.js').href);
const ALL = ['proposer', 'leader', 'acceptor', 'learner'];
const ROLES = { a: ALL, b: ALL, c: ['acceptor'], x: ['proposer', 'learner'] };

test.each([
  ['retain the entries that it missed', 10_000],
  ['have restarted from snapshots', 10],
])('a read replica restarts beside idle peers of 0.12 that %s, and is ready once it has caught up', async (_, slots) => {
  const [scheduler, random] = [new VirtualScheduler(), new SeededRandom(3)];
  const network = new SimulatedNetwork(scheduler, random.split('network'), new Trace(scheduler), calm);
  const run = async (ms: number): Promise<void> => {
    await new Promise((resolve) => process.nextTick(resolve));
    scheduler.runUntil(scheduler.now() + ms);
  };
  const storages = new Map<string, core.MemoryStorage>();
  const start = (self: string) => {
    const synod = self === 'x' ? core : RELEASE_0_12;
    const protocol = synod.multiPaxos({ snapshot: { slots } });
    const counter = synod.replicated({ protocol, initial: { count: 0 }, commands: { add: (value) => ++value.count } });
    const process = scheduler.child();
    const environment = part(({ bind }) => {
      bind(synod.SCHEDULER).toConstantValue(process);
      bind(synod.WALL_CLOCK).toConstantValue({ now: () => EPOCH_MS + scheduler.now() });
      bind(synod.RANDOM).toConstantValue(random.split(`${self} at ${scheduler.now()}`));
      bind(synod.LOGGER).toConstantValue(synod.silentLogger);
      bind(synod.TRANSPORT).toConstantValue(network.transport(self, process));
    });
    if (!storages.has(self)) storages.set(self, new synod.MemoryStorage());
    const node = synod.createNode({ self, cluster: synod.topology(ROLES) }, counter, environment, synod.memoryStorage(storages.get(self)));
    node.start$().subscribe();
    const stop = (): void => void node.stop$().subscribe();
    onTestFinished(stop);
    return { node, stop, add: () => node.of(counter).add(), applied: () => node.status().groups.replicated?.applied };
  };
  let [a, b, x] = [start('a'), start('b'), start('x')];
  start('c');
  await run(2000);
  x.stop();
  for (let count = 0; count < 40; count++, await run(20)) void a.add();
  if (slots < 40) {
    for (const peer of [a, b]) peer.stop();
    [a, b] = [start('a'), start('b')];
  }
  // The replica is behind at its first restart, and level at its second.
  for (let restarts = 0; restarts < 2; restarts++) {
    await run(5000);
    const end = a.applied() ?? 0;
    expect(end).toBeGreaterThan(40);
    x = start('x');
    for (let ms = 0; ms < 3000 && whyNotReady(x.node.status()) !== undefined; ms++) await run(1);
    expect(whyNotReady(x.node.status())).toBeUndefined();
    expect(x.applied()).toBeGreaterThanOrEqual(end);
    x.stop();
  }
});
