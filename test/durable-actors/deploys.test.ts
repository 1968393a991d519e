import { colocated } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { expect, test } from 'vitest';
import { ActorCluster } from './actor-cluster.js';

class First extends DurableActor {
  state = { name: '' };
  rename(name: string) {
    this.state = { ...this.state, name };
  }
  read() {
    return this.state;
  }
}

class WithField extends DurableActor {
  state = { name: '', visits: 0 };
  rename(name: string) {
    this.state.name = name;
  }
  visit() {
    return ++this.state.visits;
  }
  invite(key: string, afterMs?: number) {
    (afterMs === undefined ? this.send(WithField, key) : this.after(afterMs)).visit();
  }
  read() {
    return this.state;
  }
}

class Migrated extends DurableActor {
  static migrations = { splitName: ({ name }: { name: string }) => ({ names: name.split(' ') }) };
  state = { names: [] as string[] };
  rename(name: string) {
    this.state.names = name.split(' ');
  }
  read() {
    return this.state;
  }
}

const first = durableActors({ actors: { User: First }, maxAttempts: 3 });
const withField = durableActors({ actors: { User: WithField } });
const migrated = durableActors({ actors: { User: Migrated } });
const KEYS = Array.from({ length: 12 }, (_, i) => `k${i}`);

test('a new field gets its default, and older code keeps it', async () => {
  const before = await testActors(first);
  await before.actors.User('u').rename('a');
  const after = await before.deploy(withField);
  expect(await after.actors.User.state('u')).toEqual({ name: 'a', visits: 0 });
  await after.actors.User('u').visit();
  const rolledBack = await after.deploy(first);
  await rolledBack.actors.User('u').rename('b');
  expect(await rolledBack.actors.User('u').read()).toEqual({ name: 'b', visits: 1 });
  expect(await (await rolledBack.deploy(withField)).actors.User('u').read()).toEqual({ name: 'b', visits: 1 });
});

test('a migration runs when an actor is next used, and older code does not touch its result', async () => {
  const before = await testActors(first);
  await Promise.all([before.actors.User('read').rename('a b'), before.actors.User('written').rename('a b')]);
  const after = await before.deploy(migrated);
  expect(await after.actors.User('read').read()).toEqual({ names: ['a', 'b'] });
  await after.actors.User('written').rename('c d');

  const rolledBack = await after.deploy(first);
  expect(await rolledBack.actors.User('read').read()).toEqual({ name: 'a b' });
  const refusal = expect(rolledBack.actors.User('written').rename('e')).rejects.toMatchObject({ code: 'NEWER_VERSION' });
  await rolledBack.advance(6000);
  await refusal;
  expect(await (await rolledBack.deploy(migrated)).actors.User.state('written')).toEqual({ names: ['c', 'd'] });
});

test('an actor whose migration throws fails its turns, and can be deleted', async () => {
  const before = await testActors(first);
  await before.actors.User('u').rename(7 as never);
  const { actors } = await before.deploy(migrated);
  await expect(actors.User('u').read()).rejects.toThrow('name.split is not a function');
  await actors.User.delete('u');
  expect(await actors.User('u').read()).toEqual({ names: [] });
});

test('a timer for a method that no node has becomes a dead letter', async () => {
  const before = await testActors(withField);
  await before.actors.User('u').invite('u', 1000);
  const { actors, advance } = await before.deploy(first);
  await advance(4000);
  expect(await actors.deadLetters.list()).toMatchObject([{ method: 'visit', attempts: 3, error: { code: 'NO_SUCH_METHOD' } }]);
});

test('during a rolling deploy, calls, messages and timers for a new method go to the node that has it', async () => {
  const cluster = new ActorCluster((id) => (id === 'c' ? withField : first) as typeof withField);
  const { User } = cluster.actors('c');
  await Promise.all(KEYS.map((key) => User(key).rename(key)));
  await Promise.all(
    KEYS.flatMap((key) => [User(key).visit(), User('host').invite(key), User(key).invite(key, 100), User(key).rename('x')]),
  );
  await cluster.sleep(900);
  expect(await Promise.all(KEYS.map((key) => User.state(key)))).toEqual(KEYS.map(() => ({ name: 'x', visits: 3 })));
});

test('during a rolling deploy, migrated actors go to the node that has the migration', async () => {
  const cluster = new ActorCluster((id) => (id === 'c' ? migrated : first) as typeof migrated);
  await Promise.all(KEYS.map((key) => cluster.actors('a').User(key).rename('a b')));
  const states = await Promise.all(KEYS.map((key) => cluster.actors('c').User.state(key)));
  expect(states).toEqual(KEYS.map(() => ({ names: ['a', 'b'] })));
  // Now c owns every actor, and migrates all of them.
  await cluster.whileAlone('c', () => Promise.all(KEYS.map((key) => cluster.actors('c').User(key).rename('c d'))));
  expect(await Promise.all(KEYS.map((key) => cluster.actors('a').User(key).read()))).toEqual(KEYS.map(() => ({ names: ['c', 'd'] })));
});

test('hosts whose code cannot run a retried call do not use up its reruns', async () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'];
  const cluster = new ActorCluster((id) => (id === 'c' ? migrated : first) as typeof migrated, { topology: colocated(nodes) });
  const { User } = cluster.actors('c');
  await cluster.whileAlone('c', () => Promise.all(KEYS.map((key) => User(key).rename('a b'))));
  await cluster.sleep(2000);
  // The replies to the first attempts are lost, so every call continues as a retry.
  cluster.intercept = ({ items }) => !items.some((item) => item.kind === 'reply' && item.status === 'unsupported');
  const reading = Promise.all(KEYS.map((key) => User(key).read()));
  await cluster.sleep(200);
  cluster.intercept = () => true;
  expect(await reading).toEqual(KEYS.map(() => ({ names: ['a', 'b'] })));
});

test('during a rolling deploy, a turn that reads a migrated actor moves to the node that has the migration', async () => {
  const partOf = (id: string) => {
    const User = (id === 'c' ? Migrated : First) as typeof Migrated;
    class Reader extends DurableActor {
      state = { seen: [] as unknown[] };
      async peek() {
        this.state.seen.push(await this.stateOf(User, 'u'));
      }
      peekLater() {
        this.after(10).peek();
      }
    }
    return durableActors({ actors: { User, Reader }, maxAttempts: 1 });
  };
  const cluster = new ActorCluster(partOf);
  await cluster.whileAlone('c', () => cluster.actors('c').User('u').rename('a b'));
  await cluster.sleep(2000);
  const { Reader } = cluster.actors('a');
  await Promise.all(KEYS.flatMap((key) => [Reader(key).peek(), Reader(key).peekLater()]));
  await cluster.sleep(900);
  const names = ['a', 'b'];
  expect(await Promise.all(KEYS.map((key) => Reader.state(key)))).toEqual(KEYS.map(() => ({ seen: [{ names }, { names }] })));

  await cluster.stopGracefullyAsync('c');
  await expect(Reader('k0').peek()).rejects.toMatchObject({ code: 'NEWER_VERSION' });
});
