import { randomUUID } from 'node:crypto';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { print, printOutcome, VALUES } from './support/index.mjs';

class Account extends DurableActor {
  state = { id: randomUUID(), plan: 'free' };

  signUp(plan) {
    this.state.plan = plan;
  }
  plan() {
    return this.state.plan;
  }
  failAfterWrite() {
    this.state.plan = 'broken';
    throw new Error('refused');
  }
  close() {
    this.deleteSelf();
  }
}

class Box extends DurableActor {
  state = { value: 'empty' };

  put(value) {
    this.state.value = value;
  }
}

const { actors, deploy } = await testActors(durableActors({ actors: { Account, Box } }));
const storedPlan = async (key) => (await actors.Account.state(key))?.plan;
await actors.Account('ada').signUp('pro');
print('assignment of another value', await storedPlan('ada'));
await actors.Account('ben').signUp('free');
print('assignment of the default', await storedPlan('ben'));
print('read of an absent actor', [await actors.Account('cy').plan(), await storedPlan('cy')]);
await printOutcome('failed turn', () => actors.Account('ada').failAfterWrite());
print('state after a failed turn', await storedPlan('ada'));
await actors.Account('ada').close();
print('state after deleteSelf', await storedPlan('ada'));

for (const [name, value] of Object.entries(VALUES))
  await printOutcome(`stored ${name}`, async () => {
    await actors.Box(name).put(value);
    return actors.Box.state(name);
  });
print('page of keys', await actors.Box.keys({ limit: 3 }));

class ListBox extends DurableActor {
  static migrations = [({ value }) => ({ values: [value] })];
  state = { values: [], label: 'new field' };
}
const next = await deploy(durableActors({ actors: { Account, Box: ListBox } }));
print('migrated state', await next.actors.Box.state('text'));
