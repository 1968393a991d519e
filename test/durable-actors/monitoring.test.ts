import type { GroupStatus } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { METRICS } from '@synod/operator';
import { expect, test } from 'vitest';
import { actorTotalsOf } from '../../packages/playground/src/live/actor-totals.js';
import { ActorCluster } from './actor-cluster.js';

class Job extends DurableActor {
  begin() {
    this.after(3_600_000).fail();
    this.send(Job, this.key).fail();
  }
  fail() {
    throw new Error('failed');
  }
}

test('the metrics and the live page show turns, inbox depth, timers and dead letters', async () => {
  const cluster = new ActorCluster(() => durableActors({ actors: { Job }, maxAttempts: 2 }));
  await cluster.actors('a').Job('dead').begin();
  await cluster.sleep(2000);
  await cluster.actors('a').Job('waiting').begin();
  await cluster.sleep(200);

  const nodes = cluster.running.map((id) => ({ status: cluster.node(id).status(), measures: cluster.node(id).measures() }));
  const valuesOf = (name: string, event?: string): number[] => {
    const metric = METRICS.find((each) => each.name === `synod_actors_${name}`);
    const values = metric?.type === 'histogram' ? [] : nodes.flatMap((node) => metric?.read(node) ?? []);
    return values.filter(({ labels }) => labels.event === event).map(({ value }) => value);
  };
  expect(['stored', 'inbox_messages', 'timers', 'dead_letters'].map((name) => valuesOf(name))).toEqual([2, 1, 2, 1].map((n) => [n, n, n]));
  expect(valuesOf('turns_total', 'failures').reduce((sum, value) => sum + value)).toBe(3);

  const reports = nodes.map(({ status }) => status.groups.actors as GroupStatus);
  expect(actorTotalsOf(reports)).toMatchObject({ actors: 2, turns: 5, messages: 1, timers: 2, deadLetters: 1 });
  expect(actorTotalsOf([{ roles: [] }])).toBeUndefined();
});
