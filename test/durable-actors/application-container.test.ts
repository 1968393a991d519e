import { colocated, type Node, parentContainer, service } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { Container, decorate, inject, injectable, type ServiceIdentifier } from 'inversify';
import { expect, test } from 'vitest';
import { startSingleNode, VirtualCluster } from '../support/virtual-cluster.js';

/** Returns an actor whose method passes its injected dependency to `use`. */
const actorsUsing = <T>(token: ServiceIdentifier<T>, use: (dependency: T) => unknown) => {
  class User extends DurableActor {
    state = {};

    constructor(private readonly dependency: T) {
      super();
    }

    async run() {
      return use(this.dependency);
    }
  }
  decorate(inject(token), User, 0);
  return durableActors({ actors: { User } });
};

test('a service part binds the node in time for the actors, and stops after their running turns', async () => {
  const [app, steps] = [new Container(), [] as string[]];
  const cluster = new VirtualCluster({ topology: colocated(['a']) }).autoAdvance();
  const actors = actorsUsing<Node>('node', async ({ id }) => {
    steps.push(`turn on ${id}`);
    await cluster.sleep(1500);
    steps.push('turn ends');
  });
  const lifecycle = service((node) => {
    app.bind('node').toConstantValue(node);
    return { start: async () => {}, stop: async () => steps.push('service stops') };
  });
  const node = await cluster.startAsync('a', { parts: [parentContainer(app), actors, lifecycle] });
  expect(node.hasRunningTurns?.()).toBe(false);
  const call = node.of(actors).User('ada').run();
  await cluster.until(() => steps.length > 0);
  expect(node.hasRunningTurns?.()).toBe(true);
  await Promise.all([call, node.stop()]);
  expect(steps).toEqual(['turn on a', 'turn ends', 'service stops']);
});

test('a node that is bound after its start needs a lazy provider', async () => {
  const app = new Container();
  const eager = actorsUsing<Node>('node', ({ id }) => id);
  await expect(startSingleNode(parentContainer(app), eager)).rejects.toMatchObject({ code: 'BAD_ACTOR' });
  app.bind('getNode').toConstantValue(() => app.get('node'));
  const lazy = actorsUsing<() => Node>('getNode', (getNode) => getNode().id);
  const node = await startSingleNode(parentContainer(app), lazy);
  app.bind('node').toConstantValue(node);
  expect(await node.of(lazy).User('ada').run()).toBe('a');
});

test.each([true, false])('turns share an instance of a class only if it is bound (%s)', async (isBound) => {
  class Pool {
    uses = 0;
  }
  decorate(injectable(), Pool);
  const app = new Container();
  app.bind(Pool).toSelf().inSingletonScope();
  const actors = actorsUsing(Pool, (pool) => ++pool.uses);
  const user = (await startSingleNode(actors, ...(isBound ? [parentContainer(app)] : []))).of(actors).User('ada');
  expect([await user.run(), await user.run()]).toEqual([1, isBound ? 2 : 1]);
});
