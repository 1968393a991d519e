import { multiPaxos } from '@synod/core';
import { DurableActor, durableActors, history } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { expect, test } from 'vitest';
import { toJsonValue } from '../../../packages/durable-actors/src/inspection/json-value.js';
import { ALLOWED, describeExactly, REFUSED } from '../../support/data-samples.js';
import { ActorCluster } from '../actor-cluster.js';

/** `create` supplies the data that does not come from a caller. */
const cellOf = (create: () => unknown) =>
  class Cell extends DurableActor {
    state = { part: null as unknown };
    readonly log = history<unknown>(this, 'log');
    put(part: unknown) {
      return (this.state.part = part);
    }
    store() {
      this.state.part = create();
    }
    give() {
      return { part: create() };
    }
    forward() {
      this.send(Cell, this.key).put(create());
    }
    append() {
      this.log.append({ part: create() });
    }
    fail() {
      throw Object.assign(new Error('failed'), { part: create(), kept: 1 });
    }
    get() {
      return this.state.part;
    }
    describe() {
      return describeExactly(this.state.part);
    }
  };

test.each(ALLOWED)('%s keeps its type and contents in arguments, results, messages and the state', async (_, create) => {
  const { actors, advance } = await testActors(durableActors({ actors: { Cell: cellOf(create) } }));
  const [sent, stored, forwarded] = [actors.Cell('sent'), actors.Cell('stored'), actors.Cell('forwarded')];
  await Promise.all([stored.store(), forwarded.forward()]);
  await advance(1);
  const results = [await sent.put(create()), await sent.get(), await stored.get(), await forwarded.get(), (await sent.give()).part];
  for (const result of results) expect(describeExactly(result)).toBe(describeExactly(create()));
  expect(await stored.describe()).toBe(describeExactly(create()));
});

const expectRefusals = async (cell: ReturnType<Awaited<ReturnType<typeof start>>['Cell']>, problem: string): Promise<void> => {
  const paths = { store: 'state.part', give: 'result.part', forward: 'arguments[0]', append: 'entry.part' };
  for (const [method, path] of Object.entries(paths))
    await expect(cell[method as keyof typeof paths]()).rejects.toMatchObject({
      code: 'NOT_PLAIN_DATA',
      message: expect.stringContaining(path + problem),
    });
  const error = await cell.fail().catch((thrown) => thrown);
  expect([error.part, error.kept, await cell.get()]).toEqual([undefined, 1, null]);
};

const start = async (create: () => unknown) => (await testActors(durableActors({ actors: { Cell: cellOf(create) } }))).actors;

test.each(REFUSED)('data is refused everywhere if it%s', async (problem, create) => {
  const cell = (await start(create)).Cell('a');
  await expect(cell.put(create())).rejects.toThrow(`arguments[0]${problem}`);
  await expectRefusals(cell, problem);
});

test('a state cannot have a getter, whose value an argument or result keeps', async () => {
  const create = () => ({
    get total() {
      return 1;
    },
  });
  class Sums extends cellOf(create) {
    override state = { part: new Map<string, unknown>() };
    set() {
      this.state.part.set('a', [create()]);
    }
    define() {
      Object.defineProperty(this.state, 'total', { get: () => 1, enumerable: true });
    }
  }
  const sums = (await testActors(durableActors({ actors: { Sums } }))).actors.Sums('a');
  await expect(sums.store()).rejects.toThrow('state.part.total is a getter');
  await expect(sums.set()).rejects.toThrow('state.part.get("a")[0].total is a getter');
  await expect(sums.define()).rejects.toThrow('total is a getter');
  expect([await sums.give(), await sums.put(create())]).toEqual([{ part: { total: 1 } }, { total: 1 }]);
  class Initial extends DurableActor {
    state = create();
  }
  await expect(testActors(durableActors({ actors: { Initial } }))).rejects.toThrow('state.total is a getter');
});

test('a hidden property is refused at the top of a state that has other fields than the initial one', async () => {
  class Hiding extends DurableActor {
    state = {};
    hide() {
      this.state = Object.defineProperty({ name: 'a' }, 'id', { value: 1 });
    }
  }
  const { actors } = await testActors(durableActors({ actors: { Hiding } }));
  await expect(actors.Hiding('a').hide()).rejects.toThrow('state has the property id');
});

test('an argument or result with a symbol key is refused', async () => {
  const create = () => ({ [Symbol('a')]: 1 });
  const cell = (await start(create)).Cell('a');
  await expect(cell.put(create())).rejects.toThrow('arguments[0] has the key Symbol(a)');
  await expect(cell.give()).rejects.toThrow('result.part has the key Symbol(a)');
});

test.each([
  ['Temporal.Instant', () => new Temporal.Instant(0n)],
  ['Float16Array', () => Float16Array.of(1)],
])('in log format 11, no turn stores or returns a %s', async (type, create) => {
  const cluster = new ActorCluster(() => durableActors({ actors: { Cell: cellOf(create) }, protocol: multiPaxos({ format: 11 }) }));
  await expectRefusals(cluster.actors('a').Cell('a'), ` is a ${type} (only values and durable actors take it, from log format 12 on`);
});

test('an initial state with the current Temporal.Instant is stored once a method has read it', async () => {
  class Session extends DurableActor {
    state = { startedAt: Temporal.Now.instant() };
    startedAt() {
      return this.state.startedAt;
    }
  }
  const { actors } = await testActors(durableActors({ actors: { Session } }));
  const first = await actors.Session('a').startedAt();
  expect(String((await actors.Session.state('a'))?.startedAt)).toBe(String(first));
});

test('an export shows an object of Temporal as its text', () => {
  expect(toJsonValue(new Temporal.PlainDate(2027, 3, 1))).toEqual({ $temporal: '2027-03-01', type: 'PlainDate' });
});
