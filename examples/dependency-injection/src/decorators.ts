import { Container, inject, injectable } from 'inversify';
import { colocated, MemoryNetwork, memoryStorage, memoryTransport, parentContainer, startNode } from 'synod';
import { DurableActor, durableActors } from 'synod/durable-actors';
import { Tariff } from './services.ts';

@injectable()
class Account extends DurableActor {
  readonly #tariff: Tariff;

  constructor(@inject(Tariff) tariff: Tariff) {
    super();
    this.#tariff = tariff;
  }

  quote(amount: number): number {
    return this.#tariff.afterFee(amount);
  }
}

const app = new Container();
app.bind(Tariff).toConstantValue(await new Tariff().load());

const accounts = durableActors({ actors: { Account } });
const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), parentContainer(app), accounts];
await using node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);
console.log('after the fee:', await node.of(accounts).Account('ada', { deadline: 60_000 }).quote(10));
