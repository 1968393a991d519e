import { coordination } from '@synod/coordination';
import { type ClientOf, clientToken, colocated, parentContainer, replicated, watch$ } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { Container, ContainerModule, inject } from 'inversify';
import { firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { startSingleNode, VirtualCluster } from '../../support/virtual-cluster.js';

const counters = replicated({
  name: 'counters',
  initial: { total: 0 },
  commands: { add: (value, by: number) => (value.total += by) },
  reads: { total: (value) => value.total },
});
const locks = coordination();

/** The clients that instances of `Visitor` have received. */
const injected: ClientOf<typeof counters>[] = [];
class Visitor extends DurableActor {
  constructor(client: ClientOf<typeof counters>) {
    super();
    injected.push(client);
  }
  greet(): string {
    return 'hello';
  }
}
inject(clientToken(counters))(Visitor, undefined, 0);
const visitors = durableActors({ actors: { Visitor } });

test("the application's container gets the clients of a value, of actors and of locks", async () => {
  const app = new Container();
  const node = await startSingleNode(parentContainer(app), counters, visitors, locks);
  expect(app.get(clientToken(counters))).toBe(node.of(counters));
  expect(await app.get(clientToken(visitors)).Visitor('ada').greet()).toBe('hello');
  expect(await app.get(clientToken(locks)).lock('import', () => app.get(clientToken(counters)).add(2))).toBe(2);
});

test('a double in the parent container or in a part replaces the client', async () => {
  type Double = Partial<ClientOf<typeof counters>>;
  const double = { add: async () => 1 };
  const app = new Container();
  app.bind<Double>(clientToken(counters)).toConstantValue(double);
  for (const part of [
    parentContainer(app),
    new ContainerModule(({ bind }) => void bind<Double>(clientToken(counters)).toConstantValue(double)),
  ]) {
    await startSingleNode(part, counters, visitors);
    expect(injected.at(-1)).toBe(double);
  }
});

test('nodes that share a container inject their own clients, and the container outlives each of them', async () => {
  const app = new Container();
  const start = () => startSingleNode(parentContainer(app), counters, visitors);
  const [first, second] = [await start(), await start()];
  expect([injected.at(-1) === second.of(counters), app.get(clientToken(counters)) === first.of(counters)]).toEqual([true, true]);
  await first.stop();
  expect(app.get(clientToken(counters))).toBe(second.of(counters));
  await second.stop();
  expect(() => app.get(clientToken(counters)).add(1)).toThrow(expect.objectContaining({ code: 'NOT_RUNNING' }));
});

test('a client that is injected before its node has joined works afterwards', async () => {
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters, visitors] });
  cluster.start('a');
  injected.length = 0;
  const node = cluster.start('b', { join: ['a'] });
  const client = injected[0]!;
  cluster.runUntil(() => node.status().state === 'running');
  expect(await cluster.settle(client.add(2))).toBe(2);
  expect(await cluster.settle(firstValueFrom(watch$(client, 'total')))).toBe(2);
});

test('a value that has no client is refused, and an unbound token says what to do', () => {
  expect(() => clientToken(undefined as never)).toThrow(expect.objectContaining({ code: 'BAD_PART' }));
  expect(() => new Container().get(clientToken(counters))).toThrow('parentContainer');
});
