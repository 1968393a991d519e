import { group, MEMORY, MemoryFullError, multiPaxos, state } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { describe, expect, test } from 'vitest';
import { simulatedThreads } from '../../../packages/core/src/simulation/simulated-threads.js';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { follow } from '../../support/follow.js';
import { constantPart } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const machine = () => state({ initial: [] as string[], apply: (items, item: string) => items.push(item), read: (_, __: 'none') => 0 });
const PATIENT = { deadline: 60_000 };
const SHORT_LOG = { snapshot: { slots: 5, bytes: 2 ** 20 }, tail: 1 };

const PROTOCOLS = {
  'Multi-Paxos': () => group('data', multiPaxos(SHORT_LOG), machine()),
  'Fast Paxos': () => group('data', fastPaxos(SHORT_LOG), machine()),
  EPaxos: () => group('data', epaxos(machine(), undefined, { snapshot: 5, confirm: false })),
  'Speculative Paxos': () => group('data', speculativePaxos(machine(), { tail: 1, logBytes: 2 ** 17, confirm: false })),
};

describe.each([
  ['the main thread', false],
  ['a worker thread', true],
])('in %s', (_thread, isInWorker) => {
  test.each(Object.entries(PROTOCOLS))('a replica of %s keeps its earlier report while it copies a state', (_name, create) => {
    const data = create() as ReturnType<(typeof PROTOCOLS)['Multi-Paxos']>;
    const full = new Set<string>();
    const cluster = new VirtualCluster({
      network: { ...calm, delay: always(20) },
      parts: (id) => [
        data,
        constantPart(MEMORY, { isShort: () => full.has(id) }),
        ...(isInWorker && id === 'c' ? [simulatedThreads(1, data)] : []),
      ],
    }).startAll();
    const web = cluster.start('web').of(data);
    cluster.run(2000).isolate('c');
    cluster.run(5000);
    for (let i = 0; i < 150; i++) expect(cluster.outcome(web.submit$(`${i}`.padEnd(8000), PATIENT))).toBe(i + 1);
    cluster.run(5000).network.heal();
    // With a full too, the report of c decides.
    const c = cluster.node('c');
    const isCopying = (): boolean => /fetching the state/.test(c.status().groups.data?.catchingUp ?? '');
    full.add('a');
    cluster.runUntil(isCopying, 10_000);
    full.add('c');
    const writes: { error?: unknown }[] = [];
    for (; isCopying(); cluster.run(50)) writes.push(follow(web.submit$('x', PATIENT)));
    expect(c.status().memory).toEqual({ isFull: true });
    // The replaced state is garbage, which the budget finds a moment later.
    for (let i = 0; i < 20; i++, cluster.run(50)) writes.push(follow(web.submit$('x', PATIENT)));
    expect(writes.filter(({ error }) => error !== undefined)).toHaveLength(0);
    for (let i = 0; i < 6; i++, cluster.run(1000)) follow(web.submit$('x'));
    expect(cluster.outcome(web.submit$('x'))).toBeInstanceOf(MemoryFullError);
  });
});
