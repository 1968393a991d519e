import { randomUUID } from 'node:crypto';
import { type ActorClass, actorContext, DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { firstValueFrom } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { ActorStore } from '../../../packages/durable-actors/src/store/actor-store.js';
import { ActorCluster } from '../actor-cluster.js';

type Fields = Record<string, unknown>;
type Migrations = NonNullable<ActorClass['migrations']>;

const release = (initial: () => Fields, migrations: Migrations = {}, format?: number) => {
  class Shop extends DurableActor {
    static migrations = migrations;
    state = initial();
    assign(fields: Fields) {
      Object.assign(this.state, fields);
    }
    remove(field: string) {
      delete this.state[field];
    }
    read() {
      return this.state;
    }
  }
  return durableActors({ actors: { Shop }, ...(format !== undefined && { log: { format } }) });
};
type Release = ReturnType<typeof release>;

/** Restarts the nodes of a cluster with another release, one at a time. */
const clusterOf = (first: Release) => {
  let current = first;
  const cluster = new ActorCluster(() => current);
  const deploy = async (next: Release, ids = ['a', 'b', 'c']): Promise<void> => {
    current = next;
    for (const id of ids) {
      cluster.restart(id);
      await cluster.sleep(3000);
    }
  };
  return { cluster, deploy, shops: (id = 'a') => cluster.actors(id).Shop };
};

describe('a nested field', () => {
  const first = () => ({ stats: { orders: 0 } });
  const second = () => ({ stats: { orders: 0, refunds: 0 } });

  test('that a release adds gets its default, and does not return after its deletion, even through older code', async () => {
    let bed = await testActors(release(first));
    await bed.actors.Shop('s').assign({ stats: { orders: 1 } });
    bed = await bed.deploy(release(second));
    expect(await bed.actors.Shop.state('s')).toEqual({ stats: { orders: 1, refunds: 0 } });
    await bed.actors.Shop('s').assign({ stats: {} });
    bed = await bed.deploy(release(first));
    await bed.actors.Shop('s').assign({ open: true });
    bed = await bed.deploy(release(second));
    expect(await bed.actors.Shop('s').read()).toEqual({ stats: {}, open: true });
  });

  test('is added to a state from log format 11, unless a turn may have deleted it then', async () => {
    const { cluster, deploy, shops } = clusterOf(release(first, {}, 11));
    await shops()('s').assign({ stats: {} });
    expect(await shops()('s').read()).toEqual({ stats: {} });
    await deploy(release(first));
    await cluster.sleep(3_700_000);
    expect(cluster.node('a').status().groups.actors?.format).toBe(12);
    await deploy(release(second));
    const expected = { stats: { refunds: 0 } };
    expect(await shops()('s').read()).toEqual(expected);
    expect(await firstValueFrom(shops('b').state$('s'))).toEqual(expected);
    await shops()('s').assign({ open: true });
    expect(await shops('c').state('s')).toEqual({ ...expected, open: true });
  });
});

test('a random key of the initial state is not added again, even after its deletion', async () => {
  const { actors } = await testActors(release(() => ({ [randomUUID()]: 1, admins: { [randomUUID()]: 1 } })));
  const state = await actors.Shop('s').read();
  expect(await actors.Shop('s').read()).toEqual(state);
  await actors.Shop('s').remove(Object.keys(state)[0] as string);
  for (const admins of [{}, { ada: 1 }, {}]) await actors.Shop('s').assign({ admins });
  expect(await actors.Shop('s').read()).toEqual({ admins: {} });
});

test('a stored field that the initial state lacks stays until a turn deletes it', async () => {
  const before = await testActors(release(() => ({ total: 0, coupon: undefined })));
  await before.actors.Shop('s').assign({ coupon: 20 });
  const { actors } = await before.deploy(release(() => ({ total: 0 })));
  await actors.Shop('s').assign({ total: 1 });
  expect(await actors.Shop('s').read()).toEqual({ total: 1, coupon: 20 });
  await actors.Shop('s').remove('coupon');
  expect(await actors.Shop('s').read()).toEqual({ total: 1 });
});

describe('migrations', () => {
  const double = ({ n }: { n: number }) => ({ n: 2 * n });
  const increment = ({ n }: { n: number }) => ({ n: n + 1 });
  const unnamed = [(state: { n: number }) => double(state), (state: { n: number }) => increment(state)];
  const withMigrations = (migrations: Migrations): Release => release(() => ({ n: 0 }), migrations);
  const deployAll = async (first: Migrations, ...later: Migrations[]) => {
    let bed = await testActors(withMigrations({}));
    await bed.actors.Shop('s').assign({ n: 5 });
    for (const migrations of [first, ...later]) bed = await bed.deploy(withMigrations(migrations));
    return bed.actors.Shop.state('s');
  };

  test.each<[string, Migrations, ...Migrations[]]>([
    ['inserted', { double }, { increment, double }],
    ['renamed', { double }, { twice: double }],
    ['replaced after a rollback', { double }, {}, { increment }],
    ['inserted into an array', [double], [increment, double]],
    ['inserted without a name', unnamed.slice(0, 1), unnamed.toReversed()],
    ['reordered after they have got names', unnamed, { double, increment }, { increment, double }],
  ])('are refused if they are %s', async (_, ...releases) => {
    await expect(deployAll(...releases)).rejects.toMatchObject({
      code: 'BAD_ACTOR',
      message: expect.stringContaining('Restore their names'),
    });
  });

  test('may be appended, rolled back, and given names in their order', async () => {
    expect(await deployAll(unnamed.slice(0, 1), { double }, {}, unnamed, [double, increment])).toEqual({ n: 11 });
  });

  test('that conflict run on no node of a cluster', async () => {
    const { deploy, shops } = clusterOf(withMigrations({ double }));
    const keys = ['k', 'l', 'm', 'n', 'o', 'p'];
    for (const key of keys) await shops()(key).assign({ n: 5 });
    await deploy(withMigrations({ increment, double }), ['a']);
    for (const key of keys) expect(await shops()(key).read()).toEqual({ n: 5 });
    await expect(shops().state('k')).rejects.toMatchObject({ code: 'BAD_ACTOR' });
  });

  test('are recorded only from log format 12 on, and outlast a snapshot', () => {
    const [store, copy] = [new ActorStore(), new ActorStore()];
    const declared = { name: 'Shop', migrations: ['double'], firstFields: [['stats', 'orders']] };
    for (const format of [11, 12]) {
      store.legacyReplay.setFormat(format);
      store.apply({ maxInboxMessages: 1, maxStoredBytes: 1, operations: [{ kind: 'declareClass', declared }] }, { index: 0, time: 0 });
      copy.restore(store.snapshot());
      expect([...copy.tables.classes.values()]).toEqual(format === 12 ? [declared] : []);
    }
  });
});

describe('the fields of an instance', () => {
  test('see the stored state, and change it through a reference, except in a task', async () => {
    class Cart extends DurableActor {
      state = { items: [] as string[] };
      readonly ctx = actorContext(this);
      readonly size = this.state.items.length;
      readonly #items = this.state.items;
      add(item: string) {
        this.#items.push(item);
        return this.size;
      }
      addInTask() {
        this.ctx.startTask('add', { maxAttempts: 1 }).add('late');
      }
    }
    const { actors, advance } = await testActors(durableActors({ actors: { Cart } }));
    expect([await actors.Cart('c').add('a'), await actors.Cart('c').add('b')]).toEqual([0, 1]);
    await actors.Cart('c').addInTask();
    await advance();
    expect(await actors.Cart.state('c')).toEqual({ items: ['a', 'b'] });
    expect(await actors.deadLetters.list()).toMatchObject([{ error: { message: expect.stringContaining('changed its copy') } }]);
  });

  test('may build the initial state, which does not replace the stored one', async () => {
    class Base extends DurableActor {
      state: { limit: number; notes: string[]; plan?: string } = { limit: 1, notes: [] };
    }
    class Account extends Base {
      override state = { ...(this as Base).state, plan: 'free' };
      readonly #notes = this.state.notes;
      constructor() {
        super();
        this.state.limit = 1;
        this.state.notes.push('opened');
      }
      raise() {
        this.state.limit++;
      }
      note() {
        this.#notes.push('lost');
      }
    }
    const { actors } = await testActors(durableActors({ actors: { Account } }));
    for (let i = 0; i < 2; i++) await actors.Account('a').raise();
    await expect(actors.Account('a').note()).rejects.toMatchObject({ code: 'LOST_WRITE' });
    expect(await actors.Account.state('a')).toEqual({ limit: 3, notes: ['opened'], plan: 'free' });
  });
});
