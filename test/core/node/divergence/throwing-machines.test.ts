import {
  colocated,
  createNode,
  group,
  LOGGER,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  silentLogger,
  startNode,
  state,
} from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { fastPaxos } from '@synod/fast-paxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { ContainerModule } from 'inversify';
import { firstValueFrom, lastValueFrom } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';

const machine = {
  initial: { total: 0 },
  apply: (value: { total: number }, add: number) => {
    value.total += add;
    if (add > 5) throw new Error('too much');
    return value.total;
  },
  query: ({ total }: { total: number }, _: 'total') => total,
};
const counter = state(machine);
/** A program that does not throw. */
const other = state({ ...machine, apply: (value, add: number) => (value.total += add) });

const silence = new ContainerModule(({ bind }) => {
  bind(LOGGER).toConstantValue(silentLogger);
});
const cluster = colocated(['a', 'b', 'c']);
const alone = colocated(['a']);

/** A cluster that can be stopped and started again, as another program. */
const deployed = () => {
  const disks = new Map(cluster.nodes.map((node) => [node, new MemoryStorage()]));
  let nodes: { stop(): Promise<void> }[] = [];
  const stop = () => Promise.all(nodes.map((node) => node.stop()));
  onTestFinished(async () => {
    await stop();
  });
  return {
    start: async (counters: typeof bad) => {
      await stop();
      const network = new MemoryNetwork();
      const started = await Promise.all(
        cluster.nodes.map((self) =>
          startNode({ self, cluster }, memoryTransport(network), memoryStorage(disks.get(self)), counters, silence),
        ),
      );
      nodes = started;
      return started as [(typeof started)[0], (typeof started)[0], (typeof started)[0]];
    },
  };
};

const bad = group('counters', multiPaxos(), counter);
const repaired = group('counters', multiPaxos(), other);

test.each([
  ['multiPaxos', bad],
  ['fastPaxos', group('counters', fastPaxos(), counter)],
])(
  'by %s a command at which the state machine throws has no effect, its caller is told so, and the cluster goes on',
  async (_, counters) => {
    const { start } = deployed();
    const nodes = await start(counters);
    const reasons: unknown[] = [];
    for (const node of nodes) node.events$.subscribe(({ event, reason }) => event === 'command threw' && reasons.push(reason));
    const first = nodes[0].of(counters);
    expect(await first.submit(2)).toBe(2);
    const [failed, done] = await Promise.allSettled([first.submit(6), first.submit(1)]);
    expect(failed).toMatchObject({
      reason: { name: 'RefusedError', code: 'COMMAND_THREW', message: expect.stringMatching(/threw at slot \d+.* no effect/) },
    });
    expect(done).toEqual({ status: 'fulfilled', value: 3 });
    expect(reasons[0]).toMatch(/threw at .*: Error: too much\.$/);
    expect(await nodes[2].of(counters).submit(4)).toBe(7);
    const again = await start(counters);
    expect(await Promise.all(again.map((node) => node.of(counters).query('total')))).toEqual([7, 7, 7]);
    expect(again.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
  },
);

test('a program that is repaired does not execute a command of which the caller was told that it has no effect', async () => {
  const { start } = deployed();
  const earlier = await start(bad);
  const answers = await Promise.allSettled([1, 6, 2, 7].map((add) => earlier[0].of(bad).submit(add)));
  // A node that has not heard yet at what the others threw would execute that, hear of it, and stop.
  expect(await Promise.all(earlier.map((node) => node.of(bad).query('total')))).toEqual([3, 3, 3]);
  expect(answers.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled', 'rejected']);
  const nodes = await start(repaired);
  expect(await nodes[2].of(repaired).submit(6)).toBe(9);
  expect(await Promise.all(nodes.map((node) => node.of(repaired).query('total')))).toEqual([9, 9, 9]);
});

test('a program that throws at what another has executed stops, and nothing of that is lost', async () => {
  const disk = new MemoryStorage();
  const partsOf = (counters: typeof bad) =>
    [{ self: 'a', cluster: alone }, memoryTransport(new MemoryNetwork()), memoryStorage(disk), counters, silence] as const;
  const first = createNode(...partsOf(repaired));
  await lastValueFrom(first.start$(), { defaultValue: undefined });
  for (const add of [1, 6, 2]) await first.of(repaired).submit(add);
  // As if it were killed: its state is not saved.
  await lastValueFrom(first.stop$(), { defaultValue: undefined });
  const second = createNode(...partsOf(bad));
  const failure = firstValueFrom(second.failure$);
  await lastValueFrom(second.start$(), { defaultValue: undefined });
  expect(await failure).toMatchObject({
    code: 'APPLY_FAILED',
    message: expect.stringMatching(/another version of your program may have executed it/),
  });
  const third = await startNode(...partsOf(repaired));
  expect(await third.of(repaired).query('total')).toBe(9);
  await third.stop();
  // It was stopped properly, and leaves nothing that is to be executed again.
  const fourth = await startNode(...partsOf(bad));
  onTestFinished(() => fourth.stop());
  expect(await fourth.of(bad).query('total')).toBe(9);
});

test.each([
  ['epaxos', group('counters', epaxos(counter, undefined, { upgrade: 'never' }))],
  ['speculativePaxos', group('counters', speculativePaxos(counter, { upgrade: 'never' }))],
])('by %s a throw in format 7 stops the node, and the caller is told where, why, and what to do', async (_, counters) => {
  const node = await startNode({ self: 'a', cluster: alone }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters, silence);
  onTestFinished(() => node.stop());
  const client = node.of(counters);
  expect(await client.submit(2)).toBe(2);
  expect(await client.submit(6).catch((thrown: Error) => thrown)).toMatchObject({
    code: 'UNKNOWN_OUTCOME',
    cause: { code: 'APPLY_FAILED', cause: { message: 'too much' } },
    message: expect.stringMatching(
      /the state machine threw at (slot|instance) \d+ \(6\): Error: too much\. Every replica stops at this command, .* until "apply" returns a result for it \(role \w+ of group counters\)$/,
    ),
  });
});
