import { coordination } from '@synod/coordination';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';

test('the factory of a product can be the callback of map', () => {
  const options = [{ name: 'eu' }, { name: 'us' }];
  const withActors = options.map((each) => ({ ...each, actors: { Cart: class extends DurableActor {} } }));
  expect(() => [options.map(sqliteDatabase), options.map(coordination), withActors.map(durableActors)]).not.toThrow();
});
