import { type ActorError, actorContext, DurableActor, durableActors } from '@synod/durable-actors';
import type { DurableActorsStatus } from '@synod/durable-actors/internal';
import { expect, test } from 'vitest';
import { ActorCluster } from '../actor-cluster.js';

class Job extends DurableActor {
  state = { text: '' };
  readonly ctx = actorContext(this);

  post(method: 'hang' | 'fail' | 'grow', count = 1) {
    for (let i = 0; i < count; i++) this.ctx.send()[method]();
  }
  begin() {
    this.ctx.startTask('long', { timeout: 600_000, onError: 'failed' }).hang();
  }
  async hang() {
    await new Promise(() => {});
  }
  fail() {
    throw new Error('failed');
  }
  grow() {
    this.state.text = 'x'.repeat(50_000);
  }
  failed(_: ActorError) {}
}

const startCluster = () => {
  const options = { actors: { Job }, minBackoff: 600_000, maxBackoff: 600_000, turnTimeout: 2000, maxStoredBytes: 40_000 };
  const cluster = new ActorCluster(() => durableActors(options));
  const statusOf = (id: string) => cluster.node(id).status().groups.actors?.durableActors as DurableActorsStatus;
  return { cluster, statusOf, job: (key: string) => cluster.actors('a').Job(key) };
};

test('a turn counts as stuck after half of its timeout, and a task never does', async () => {
  const { cluster, statusOf, job } = startCluster();
  const stuckTurns = (): number => cluster.running.reduce((sum, id) => sum + statusOf(id).stuckTurns, 0);
  await job('task').begin();
  await job('turn').post('hang');
  await cluster.sleep(500);
  expect(stuckTurns()).toBe(0);
  await cluster.sleep(1000);
  expect(stuckTurns()).toBe(1);
  expect(Math.max(...cluster.running.map((id) => statusOf(id).longestTurnMs))).toBeGreaterThan(1000);
  await cluster.sleep(1000);
  expect(stuckTurns()).toBe(0);
  expect(statusOf('a')).toMatchObject({ failingMessages: 1, waitingForRoom: 0 });
});

test('a message that waits for room is counted apart from failing ones', async () => {
  const { cluster, statusOf, job } = startCluster();
  await job('large').post('grow');
  await cluster.sleep(500);
  expect(statusOf('b')).toMatchObject({ waitingForRoom: 1, failingMessages: 0, storeVersion: 4 });
});

test('a backlog counts as growing only while messages keep accumulating', async () => {
  const { cluster, statusOf, job } = startCluster();
  for (let i = 0; i < 4; i++) {
    await job('blocked').post('fail', 10);
    await cluster.sleep(i < 3 ? 20_000 : 500);
    if (i === 0) expect(statusOf('b').backlogGrowth).toBe(0);
  }
  expect(statusOf('b').backlogGrowth).toBeGreaterThanOrEqual(30);
  await cluster.sleep(35_000);
  expect(statusOf('b')).toMatchObject({ messages: 40, backlogGrowth: 0 });
});
