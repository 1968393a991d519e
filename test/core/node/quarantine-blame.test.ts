import { colocated, group, type MemoryStorage, multiPaxos, type StateMachine, stateMachine } from '@synod/core';
import { expect, test, vi } from 'vitest';
import { Cluster, follow } from './cluster.js';

test.each([
  ['dies in the next slot', 'advance'],
  ['throws at it', 'apply'],
])('an acknowledged batch is not quarantined when a changed program %s', (_, brokenMethod) => {
  const cluster = new Cluster(colocated(['a']));
  const kill = (): void => void follow(cluster.node('a').stop$());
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
  const bookings = group('bookings', multiPaxos(), stateMachine(machine));
  const start = (): void => {
    cluster.add('a', bookings);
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
    expect(cluster.node('a').status().state).not.toBe('running');
  }
  isBroken = false;
  start();
  const count = follow(cluster.node('a').of(bookings).query$('count'));
  cluster.run(1000);
  expect(count.value).toBe(1);
});
