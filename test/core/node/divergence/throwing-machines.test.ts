import { colocated, group, multiPaxos, type RunningNode, state } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { firstValueFrom, lastValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { keepValueFormat7 } from '../../../support/legacy-format.js';
import { startSingleNode, VirtualCluster } from '../../../support/virtual-cluster.js';

const machine = {
  initial: { total: 0 },
  apply: (value: { total: number }, add: number) => {
    value.total += add;
    if (add > 5) throw new Error('too much');
    return value.total;
  },
  read: ({ total }: { total: number }, _: 'total') => total,
};
const counter = state(machine);
/** A program that does not throw. */
const other = state({ ...machine, apply: (value, add: number) => (value.total += add) });

/** A cluster of three whose `start` stops all nodes gracefully, and starts them with the given program. */
const deployed = () => {
  const cluster = new VirtualCluster().autoAdvance();
  let nodes: readonly RunningNode[] = [];
  return {
    start: async (counters: typeof bad) => {
      await Promise.all(nodes.map((node) => node.stop()));
      const start = (id: string) => cluster.startAsync(id, { parts: [counters] });
      const started = await Promise.all([start('a'), start('b'), start('c')]);
      nodes = started;
      return started;
    },
  };
};

const bad = group('counters', multiPaxos(), counter);
const repaired = group('counters', multiPaxos(), other);

test.each([
  ['multiPaxos', bad],
  ['fastPaxos', group('counters', fastPaxos(), counter)],
])('under %s, a command that throws has no effect, its caller gets an error, and the cluster keeps running', async (_, counters) => {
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
  // The leader reports the throw, perhaps after a follower has answered its caller.
  await expect.poll(() => reasons[0]).toMatch(/threw at .*: Error\.$/);
  expect(await nodes[2].of(counters).submit(4)).toBe(7);
  const again = await start(counters);
  expect(await Promise.all(again.map((node) => node.of(counters).query('total')))).toEqual([7, 7, 7]);
  expect(again.map((node) => node.status().state)).toEqual(['running', 'running', 'running']);
});

test('a fixed program does not execute a command that was reported as having no effect', async () => {
  const { start } = deployed();
  const earlier = await start(bad);
  const answers = await Promise.allSettled([1, 6, 2, 7].map((add) => earlier[0].of(bad).submit(add)));
  // The reads make every node learn which commands threw. Otherwise a node would execute them after the fix, and then stop.
  expect(await Promise.all(earlier.map((node) => node.of(bad).query('total')))).toEqual([3, 3, 3]);
  expect(answers.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled', 'rejected']);
  const nodes = await start(repaired);
  expect(await nodes[2].of(repaired).submit(6)).toBe(9);
  expect(await Promise.all(nodes.map((node) => node.of(repaired).query('total')))).toEqual([9, 9, 9]);
});

test('a program that would throw at a command that its predecessor executed keeps the write', async () => {
  const cluster = new VirtualCluster({ topology: colocated(['a']) }).autoAdvance();
  const first = cluster.start('a', { parts: [repaired] });
  for (const add of [1, 6, 2]) await first.of(repaired).submit(add);
  cluster.crash('a');
  expect(await (await cluster.startAsync('a', { parts: [bad] })).of(bad).query('total')).toBe(9);
});

test('in log format 11, a program that throws at a command that its predecessor executed stops the node, and loses no data', async () => {
  const [bad, repaired] = [group('counters', multiPaxos({ format: 11 }), counter), group('counters', multiPaxos({ format: 11 }), other)];
  const cluster = new VirtualCluster({ topology: colocated(['a']) }).autoAdvance();
  const first = cluster.start('a', { parts: [repaired] });
  for (const add of [1, 6, 2]) await first.of(repaired).submit(add);
  // A crash saves no snapshot.
  cluster.crash('a');
  const second = cluster.create('a', { parts: [bad] });
  const failure = firstValueFrom(second.failure$);
  await lastValueFrom(second.start$(), { defaultValue: undefined });
  expect(await failure).toMatchObject({
    code: 'REPLAY_DIFFERS',
    message: expect.stringMatching(/replaying slot 3 .* than when it was first executed/),
  });
  const third = await cluster.startAsync('a', { parts: [repaired] });
  expect(await third.of(repaired).query('total')).toBe(9);
  await third.stop();
  // The graceful stop left nothing to replay.
  const fourth = await cluster.startAsync('a', { parts: [bad] });
  expect(await fourth.of(bad).query('total')).toBe(9);
});

test.each([
  ['epaxos', group('counters', epaxos(counter, undefined, { confirm: false }))],
  ['speculativePaxos', group('counters', speculativePaxos(counter, { confirm: false }))],
])('under %s in format 7, a throw stops the node, and the error gives the position, the cause and the remedy', async (_, counters) => {
  keepValueFormat7();
  const node = await startSingleNode(counters);
  const client = node.of(counters);
  expect(await client.submit(2)).toBe(2);
  expect(await client.submit(6).catch((thrown: Error) => thrown)).toMatchObject({
    code: 'UNKNOWN_OUTCOME',
    cause: { code: 'APPLY_FAILED', cause: { message: 'too much' } },
    message: expect.stringMatching(
      /the state machine threw at (slot|instance) \d+ \(1 byte\): Error: too much\. Every replica stops at this command, .* until "apply" returns a result for it \(role \w+ of group counters\)$/,
    ),
  });
});
