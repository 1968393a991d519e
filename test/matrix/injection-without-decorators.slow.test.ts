import { group, memoryStorage, multiPaxos, NODE_IDENTITY, type NodeIdentity, parentContainer, stateMachine } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { Container, ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { LONG_DEADLINE, startAlone } from '../support/single-node.js';

class Tariff {
  fee = 0;
}

class Ledger {
  readonly apply: () => string;
  readonly query = () => 0;
  readonly snapshot = () => [];
  readonly restore = () => {};

  constructor(tariff: Tariff, identity: NodeIdentity) {
    this.apply = () => `${identity.self} charges ${tariff.fee}`;
  }
}

class Account extends DurableActor {
  state = { fees: 0 };
  readonly #tariff: Tariff;

  constructor(tariff: Tariff) {
    super();
    this.#tariff = tariff;
  }

  charge(): number {
    return (this.state.fees += this.#tariff.fee);
  }
}

const services = new ContainerModule(({ bind }) => {
  bind(Tariff)
    .toSelf()
    .inSingletonScope()
    .onActivation(async (_, tariff) => Object.assign(tariff, { fee: 3 }));
  bind(Ledger).toResolvedValue((tariff: Tariff, identity: NodeIdentity) => new Ledger(tariff, identity), [Tariff, NODE_IDENTITY]);
  bind(Account).toResolvedValue((tariff: Tariff) => new Account(tariff), [Tariff]);
});

test.each(['node', 'parent container'])('a state machine and an actor receive an async service that the %s binds', async (where) => {
  const app = new Container();
  if (where === 'parent container') app.load(services);
  const ledger = group('ledger', multiPaxos(), stateMachine(Ledger));
  const accounts = durableActors({ actors: { Account } });
  const node = await startAlone(memoryStorage(), where === 'node' ? services : parentContainer(app), ledger, accounts);
  expect(await node.of(ledger).submit(undefined, LONG_DEADLINE)).toBe('a charges 3');
  for (const fees of [3, 6]) expect(await node.of(accounts).Account('ada', LONG_DEADLINE).charge()).toBe(fees);
});
