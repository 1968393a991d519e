import { colocated, group, type MemoryStorage, multiPaxos, type StateMachine, state, stateMachine } from '@synod/core';
import { expect, test, vi } from 'vitest';
import { counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { settingsFor } from '../../../support/legacy-format.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

test.each([
  ['dies in the next slot', 'advance'],
  ['throws at it', 'apply'],
])('an acknowledged batch keeps its effect when a changed program %s', (_, brokenMethod) => {
  const cluster = new VirtualCluster({ topology: colocated(['a']) });
  const kill = (): void => void cluster.crash('a');
  let isBroken = false;
  const machine = (): StateMachine<'book', number, 'count', number> => {
    let count = 0;
    let expiresAt: number | undefined;
    return {
      apply(_command, { time }) {
        if (isBroken && brokenMethod === 'apply') throw new Error('changed');
        expiresAt = time + 100;
        return ++count;
      },
      deadline: () => expiresAt,
      advance() {
        expiresAt = undefined;
        if (isBroken) kill();
      },
      query: () => count,
      snapshot: () => [Uint8Array.of(count)],
      restore([piece]) {
        count = piece?.[0] ?? 0;
      },
    };
  };
  const bookings = group('bookings', multiPaxos(settingsFor(7)), stateMachine(machine));
  const start = (): void => {
    cluster.start('a', { parts: [counters, bookings] });
    cluster.run(3000);
  };
  start();
  // The log of an earlier release has no digests.
  const storage = cluster.storages.get('a') as MemoryStorage;
  const append = storage.append.bind(storage);
  const withoutDigests = vi
    .spyOn(storage, 'append')
    .mockImplementation((records) =>
      append(records.map(({ role, bytes }) => ({ role, bytes: role.endsWith(':aside') ? Uint8Array.of(0) : bytes }))),
    );
  const booked = follow(cluster.node('a').of(bookings).submit$('book'));
  cluster.run(3000);
  expect(booked.value).toBe(1);
  kill();
  withoutDigests.mockRestore();

  isBroken = true;
  for (let i = 0; i < 4; i++) {
    start();
    if (brokenMethod === 'advance') expect(cluster.node('a').status().state).not.toBe('running');
    else expect(cluster.node('a').status().groups.bookings?.quarantined?.threw).toBe('Error.');
    kill();
  }
  isBroken = false;
  start();
  const count = follow(cluster.node('a').of(bookings).query$('count'));
  cluster.run(1000);
  expect(count.value).toBe(1);
});

test.each([
  ['harmless', 'poisoned'],
  ['poisoned', 'harmless'],
])('of the groups %s and %s, only the one whose command kills the node is quarantined', (...names) => {
  const cluster = new VirtualCluster({ topology: colocated(['a']) });
  const status = () => cluster.node('a').status();
  let deaths = 0;
  const apply = (list: string[], command: string): number => {
    if (command === 'poisoned' && status().state === 'running') {
      deaths++;
      cluster.crash('a');
    }
    return list.push(command);
  };
  const groups = names.map((name) =>
    group(
      name,
      multiPaxos({ format: 11 }),
      state({ initial: [] as string[], apply, read: (list: readonly string[], _: 'all') => [...list] }),
    ),
  );
  const supervise = (seconds: number): void => {
    for (let i = 0; i < seconds; i++) {
      if (cluster.running.length === 0) cluster.start('a', { parts: [counters, ...groups] });
      cluster.run(1000);
    }
  };
  const submitToAll = (command: (name: string) => string): void => {
    for (const each of groups) follow(cluster.node('a').of(each).submit$(command(each.name)));
  };
  const quarantining = () => names.filter((name) => status().groups[name]?.quarantined !== undefined);
  supervise(2);
  submitToAll(() => 'first');
  supervise(1);
  submitToAll((name) => name);
  supervise(15);
  expect([quarantining(), deaths]).toEqual([['poisoned'], 3]);
  const list = follow(
    cluster
      .node('a')
      .of(groups[names.indexOf('harmless')] as (typeof groups)[0])
      .query$('all'),
  );
  supervise(1);
  expect(list.value).toEqual(['first', 'harmless']);
});
