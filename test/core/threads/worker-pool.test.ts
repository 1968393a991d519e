import { decorate, group, multiPaxos, state, stateMachine } from '@synod/core';
import { THREADS, type Threads } from '@synod/core/internal';
import { ContainerModule } from 'inversify';
import { EMPTY, throwError } from 'rxjs';
import { expect, test } from 'vitest';
import { simulatedThreads } from '../../../packages/core/src/simulation/simulated-threads.js';
import { startSingleNode } from '../../support/virtual-cluster.js';

const counters = () =>
  group(
    'counters',
    multiPaxos(),
    state({ initial: { total: 0 }, apply: (value, add: number) => (value.total += add), read: (value, _: 'total') => value.total }),
  );

const given = (threads: Threads): ContainerModule => new ContainerModule(({ bind }) => void bind(THREADS).toConstantValue(threads));

test('a group that the worker module does not export runs in the main thread', async () => {
  const [here, there] = [
    counters(),
    group(
      'others',
      multiPaxos(),
      state({ initial: { all: 0 }, apply: (value, _: 'add') => ++value.all, read: (value, _: 'all') => value.all }),
    ),
  ];
  const node = await startSingleNode(here, there, simulatedThreads(2, there));
  expect([await node.of(here).submit(2), await node.of(there).submit('add')]).toEqual([2, 1]);
  await node.stop();
});

/** Returns a group whose state machine has its own files, and calls `onClose` with the number of commands that it has executed. */
const onDiskGroup = (onClose: (executed: number) => void) =>
  group(
    'files',
    multiPaxos(),
    stateMachine(() => {
      let executed = 0;
      const snapshot = () => [Uint8Array.of(executed)];
      return {
        apply: (_: 'add') => ++executed,
        query: (_: 'count') => executed,
        snapshot,
        restore: ([chunk]: Iterable<Uint8Array>) => void (executed = chunk![0]!),
        onDisk: { checkpoint: snapshot, saved() {}, bytes: () => 1, close: () => onClose(executed) },
      };
    }),
  );

test('a stop closes the state machine that a worker has run, once', async () => {
  const closed: number[] = [];
  const files = onDiskGroup((executed) => closed.push(executed));
  const node = await startSingleNode(files, simulatedThreads(1, files));
  await node.of(files).submit('add');
  await node.stop();
  expect(closed.filter((executed) => executed > 0)).toEqual([1]);
});

test("a stop fails with the error of closing a worker's state machine", async () => {
  const files = onDiskGroup((executed) => {
    if (executed > 0) throw new Error('cannot close');
  });
  const node = await startSingleNode(files, simulatedThreads(1, files));
  await node.of(files).submit('add');
  await expect(node.stop()).rejects.toThrow('cannot close');
});

test('the node fails to start with the error of a thread that cannot start', async () => {
  const broken = { post: () => {}, messages$: throwError(() => new Error('no such module')), close: () => EMPTY };
  const threads = given({ count: 1, open: () => broken });
  await expect(startSingleNode(counters(), threads)).rejects.toThrow('no such module');
});

test('a node-level actor decorator is refused, because it would not apply in worker threads', async () => {
  const threads = given({ count: 1, open: () => ({ post: () => {}, messages$: EMPTY, close: () => EMPTY }) });
  const parts = [counters(), threads, decorate('learner', (actor) => actor)];
  await expect(startSingleNode(...parts)).rejects.toThrow('does not apply to actors in worker threads');
});
