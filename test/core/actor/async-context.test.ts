import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextIteration } from 'node:timers/promises';
import {
  colocated,
  group,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  type Node,
  register,
  replicated,
  startNode,
  synod,
  UnknownOutcomeError,
  watch$,
} from '@synod/core';
import { schedulerOn } from '@synod/core/internal';
import { firstValueFrom, type Observable, Subject } from 'rxjs';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const user = new AsyncLocalStorage<string>();
afterAll(() => user.disable());

/** The users that commands and reads have seen. */
const seenInside = new Set<string | undefined>();
const counter = replicated({
  initial: { total: 0 },
  commands: {
    add: (value) => {
      seenInside.add(user.getStore());
      return ++value.total;
    },
  },
  reads: {
    total: (value) => {
      seenInside.add(user.getStore());
      return value.total;
    },
  },
});
const decree = group('decree', synod<string>());
const keys = group('keys', register<number>());

/** Subscribes as `name`, and returns the users that the notifications have seen. */
const usersSeenBy = (name: string, source$: Observable<unknown>): ReadonlySet<string | undefined> => {
  const seen = new Set<string | undefined>();
  const note = (): void => void seen.add(user.getStore());
  user.run(name, () => source$.subscribe({ next: note, error: note, complete: note }));
  return seen;
};

const STREAMS: Readonly<Record<string, (node: Node) => Observable<unknown>>> = {
  watch$: (node) => watch$(node.of(counter), 'total'),
  submit$: (node) => node.of(counter).submit$(['add']),
  query$: (node) => node.of(counter).query$('total'),
  changes$: (node) => node.of(counter).changes$(),
  changeMembers$: (node) => node.of(counter).changeMembers$({ remove: ['c'] }),
  'members.change$': (node) => node.members.change$({ remove: ['c'] }),
  status$: (node) => node.status$,
  events$: (node) => node.events$,
  failure$: (node) => node.failure$,
  deadLetters$: (node) => node.deadLetters$,
  propose$: (node) => node.of(decree).propose$('first'),
  decided$: (node) => node.of(decree).decided$,
  'read$ of a register': (node) => node.of(keys).read$('key'),
};

test.each(['a', 'web'])('every observable of node %s notifies its subscriber in its own context', async (id) => {
  const cluster = new VirtualCluster({ parts: [counter, decree, keys] }).startAll(['a', 'b', 'c', 'web']);
  const node = cluster.node(id);
  const seen = Object.entries(STREAMS).map(
    ([name, streamOf]) => [name, [usersSeenBy('ada', streamOf(node)), usersSeenBy('bob', streamOf(node))]] as const,
  );
  await user.run('writer', async () => {
    for (let i = 0; i < 3; i++) await cluster.settle(node.of(counter).add());
    cluster.run(1000).stop(id);
    await nextIteration();
  });
  expect(seen).toEqual(Object.keys(STREAMS).map((name) => [name, [new Set(['ada']), new Set(['bob'])]]));
});

test("the change function of a register runs in its caller's context", async () => {
  const cluster = new VirtualCluster({ parts: [keys] }).startAll();
  const changed = user.run('ada', () =>
    cluster
      .node('a')
      .of(keys)
      .change(
        'key',
        () => 1,
        () => user.getStore(),
      ),
  );
  expect(await user.run('bob', () => cluster.settle(changed))).toBe('ada');
});

test('the retry of an unknown outcome notifies its subscriber in its own context', () => {
  const outcome$ = new Subject<number>();
  const seen = usersSeenBy('ada', new UnknownOutcomeError('no reply', () => outcome$).retry$());
  user.run('bob', () => outcome$.next(1));
  expect(seen).toEqual(new Set(['ada']));
});

test("commands and reads see no caller's context, not even that of the node's start", async () => {
  const node = await user.run('starter', () =>
    startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counter),
  );
  onTestFinished(() => node.stop());
  seenInside.clear();
  await user.run('ada', async () => {
    await node.of(counter).add();
    await node.of(counter).total();
    await firstValueFrom(watch$(node.of(counter), 'total'));
  });
  expect(seenInside).toEqual(new Set([undefined]));
});

test.each([0, 1, 5])("work that is scheduled with a delay of %i ms keeps no caller's context", async (delayMs) => {
  const scheduler = schedulerOn(() => performance.now());
  const seen = new Promise((resolve) => user.run('ada', () => scheduler.schedule(() => resolve(user.getStore()), delayMs)));
  expect(await seen).toBeUndefined();
});
