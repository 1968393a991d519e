import { group, multiPaxos, state } from '@synod/core';
import { expect, test } from 'vitest';
import { Cluster, follow } from '../cluster.js';

interface User {
  readonly name: string;
  visits: number;
}

/** A visit counts for the user who came last. It uses no clock, no chance, and nothing from outside. */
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
      query: (value, name: string) => value.all[name]?.visits ?? 0,
    }),
  );

/** The cluster, and what a command is told. Ada has come, and 20 visits are in the snapshots of all. */
const visited = () => {
  const cluster = new Cluster();
  const handle = users();
  for (const self of ['a', 'b', 'c']) cluster.add(self, handle);
  cluster.run(2000);
  const submit = (command: { readonly comes: string } | 'visit') => {
    const told = follow(cluster.node('a').of(handle).submit$(command));
    cluster.run(200);
    return told.value;
  };
  const restart = (self: string): void => {
    follow(cluster.node(self).stop$());
    cluster.run(1000);
    cluster.add(self, handle);
    cluster.run(3000);
  };
  submit({ comes: 'ada' });
  for (let i = 1; i <= 20; i++) expect(submit('visit')).toBe(i);
  cluster.run(3000);
  return { cluster, handle, submit, restart };
};

test('replicas do the same after one has started again from its snapshot, also if the state has one object in two places', () => {
  const { cluster, handle, submit, restart } = visited();
  restart('b');
  expect(submit('visit')).toBe(21);
  cluster.run(10_000);
  expect(['a', 'b', 'c'].map((self) => cluster.node(self).status().state)).toEqual(['running', 'running', 'running']);
  const visits = ['a', 'b', 'c'].map((self) => follow(cluster.node(self).of(handle).query$('ada', { consistency: 'local' })));
  cluster.run(200);
  expect(visits.map(({ value }) => value)).toEqual([21, 21, 21]);
});

test('commands have the same effect after all nodes have started again, one after the other', () => {
  const { submit, restart } = visited();
  for (const self of ['b', 'c', 'a']) restart(self);
  expect([submit('visit'), submit('visit')]).toEqual([21, 22]);
});
