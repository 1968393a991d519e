import { group, multiPaxos, state } from '@synod/core';
import { expect, test } from 'vitest';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

interface User {
  readonly name: string;
  visits: number;
}

/** A visit counts for the most recent user. The state refers to that user twice. */
const users = () =>
  group(
    'users',
    multiPaxos({ snapshot: { slots: 8 } }),
    state({
      initial: { all: {} as Record<string, User>, last: undefined as User | undefined },
      apply(value, command: { readonly comes: string } | 'visit') {
        if (command !== 'visit') {
          const user = { name: command.comes, visits: 0 };
          value.all[user.name] = user;
          value.last = user;
          return 0;
        }
        const { last } = value;
        if (last === undefined) return 0;
        last.visits++;
        return value.all[last.name]?.visits ?? 0;
      },
      read: (value, name: string) => value.all[name]?.visits ?? 0,
    }),
  );

/** Starts a cluster whose snapshots contain the user Ada with 20 visits. */
const visited = () => {
  const handle = users();
  const cluster = new VirtualCluster({ parts: [handle] }).startAll();
  const submit = (command: { readonly comes: string } | 'visit') => {
    const call = follow(cluster.node('a').of(handle).submit$(command));
    cluster.run(200);
    return call.value;
  };
  const restart = (self: string): void => {
    cluster.stop(self);
    cluster.run(1000);
    cluster.start(self);
    cluster.run(3000);
  };
  submit({ comes: 'ada' });
  for (let i = 1; i <= 20; i++) expect(submit('visit')).toBe(i);
  cluster.run(3000);
  return { cluster, handle, submit, restart };
};

test('a replica that restarts from its snapshot keeps an object that the state refers to twice', () => {
  const { cluster, handle, submit, restart } = visited();
  restart('b');
  expect(submit('visit')).toBe(21);
  cluster.run(10_000);
  expect(['a', 'b', 'c'].map((self) => cluster.node(self).status().state)).toEqual(['running', 'running', 'running']);
  const visits = ['a', 'b', 'c'].map((self) => follow(cluster.node(self).of(handle).query$('ada', { consistency: 'local' })));
  cluster.run(200);
  expect(visits.map(({ value }) => value)).toEqual([21, 21, 21]);
});

test('shared references survive a rolling restart of all nodes', () => {
  const { submit, restart } = visited();
  for (const self of ['b', 'c', 'a']) restart(self);
  expect([submit('visit'), submit('visit')]).toEqual([21, 22]);
});
