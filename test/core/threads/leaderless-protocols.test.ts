import { colocated, decorate, group, type Part, state } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { firstValueFrom, map } from 'rxjs';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { FakeWorker, timed } from './fake-worker.js';

const box = () =>
  state({
    initial: { content: null as unknown },
    apply: (value, content: unknown) => (value.content = content),
    read: (value, _: null) => value.content,
  });

const startWithWorker = async <Value extends Part>(value: Value) => {
  const worker = new FakeWorker({ value });
  const cluster = new VirtualCluster({ topology: colocated(['a']), mayFail: true });
  return { worker, cluster, node: await cluster.settle(cluster.startAsync('a', { parts: [value, worker.part] })) };
};

test('a learner of EPaxos in a worker answers local reads, whose deadlines hold while it is blocked', async () => {
  const value = group('value', epaxos(box(), undefined, { confirm: false }));
  const { worker, cluster, node } = await startWithWorker(value);
  const client = node.of(value);
  await cluster.settle(client.submit('kept'));
  for (const consistency of ['local', 'sequential'] as const)
    expect(await cluster.settle(client.query(null, { consistency }))).toBe('kept');
  worker.block();
  const { ms, outcome } = await timed(cluster, client.query(null, { consistency: 'local', deadline: 500 }));
  expect(outcome).toMatchObject({ name: 'RefusedError', code: 'UNAVAILABLE' });
  expect(ms).toBeLessThan(600);
  worker.unblock();
  expect(await cluster.settle(client.query(null, { consistency: 'local' }))).toBe('kept');
  await cluster.settle(node.stop());
});

test.each([
  ['epaxos', () => group('value', epaxos(box(), undefined, { confirm: false }))],
  ['speculativePaxos', () => group('value', speculativePaxos(box(), { confirm: false }))],
])('under %s, a value in a worker is upgraded to format 8', async (_, create) => {
  const value = create();
  const cluster = new VirtualCluster();
  const nodes = [];
  for (const name of ['a', 'b', 'c'])
    nodes.push(await cluster.settle(cluster.startAsync(name, { parts: [value, new FakeWorker({ value }).part] })));
  cluster.run(5000);
  const content = new Map([['seats', new Set([1n])]]);
  for (const node of nodes) {
    expect(node.status().groups.value?.valueFormat).toBe(12);
    expect(await cluster.settle(node.of(value).submit(content))).toEqual(content);
    expect(await cluster.settle(node.of(value).query(null, { consistency: 'local' }))).toEqual(content);
  }
});

test('a message that cannot be passed to a worker fails the node, which then stops', async () => {
  const withCallback = decorate(
    'leader',
    (actor) => (mailbox$, context) =>
      actor(mailbox$, context).pipe(
        map((effect) =>
          effect.effect === 'send' && effect.message.kind === 'look'
            ? { ...effect, message: { ...effect.message, callback() {} } }
            : effect,
        ),
      ),
  );
  const value = group('value', epaxos(box(), undefined, { confirm: false }), withCallback);
  const { worker, cluster, node } = await startWithWorker(value);
  await cluster.settle(node.of(value).submit('kept'));
  const failure = firstValueFrom(node.failure$);
  await expect(cluster.settle(node.of(value).query(null, { consistency: 'local' }))).rejects.toMatchObject({ name: 'StoppedError' });
  expect((await failure).message).toContain('could not pass a message to a worker thread');
  await cluster.settle(node.stop());
  expect(worker.isTerminated).toBe(true);
});
