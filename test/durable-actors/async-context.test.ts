import { AsyncLocalStorage } from 'node:async_hooks';
import { RefusedError } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { Observable } from 'rxjs';
import { afterAll, expect, test } from 'vitest';
import { runTurn } from './run-turn.js';

const tenant = new AsyncLocalStorage<string>();
afterAll(() => tenant.disable());

class Account extends DurableActor {
  state = { calls: 0 };
  add() {
    this.state.calls++;
  }
  fail() {
    throw new Error('failed');
  }
}

test('constructors, migrations and methods see the context of neither a caller nor another turn', async () => {
  const seen = new Set<string>();
  const record = (place: string): object => seen.add(`${place}: ${tenant.getStore()}`);
  class Migrated extends Account {
    static migrations = [(state: object) => record('migration') && state];
    readonly recorded = record('constructor');
    async read() {
      record('method');
      tenant.enterWith('turn');
    }
  }
  const before = await testActors(durableActors({ actors: { Account } }));
  await Promise.all(['a', 'b'].map((key) => before.actors.Account(key).add()));
  const { actors } = await before.deploy(durableActors({ actors: { Account: Migrated } }));
  await Promise.all(['a', 'b'].map((key) => tenant.run(key, () => Promise.all([actors.Account(key).read(), actors.Account.state(key)]))));
  expect([...seen].sort()).toEqual(['constructor: undefined', 'method: undefined', 'migration: undefined']);
});

test('abort listeners and teardowns do not see the context that abandons the turn', () => {
  const seen: unknown[] = [];
  const record = (): void => void seen.push(tenant.getStore());
  class Slow extends DurableActor {
    run() {
      this.signal.addEventListener('abort', record);
      return new Observable(() => record);
    }
  }
  const { turn } = runTurn(Slow);
  tenant.run('stranger', () => turn.abandon(new RefusedError('STOPPED', 'stopped')));
  expect(seen).toEqual([undefined, undefined]);
});

test('subscribers of state$ and call$ see their own context', async () => {
  const { actors, advance } = await testActors(durableActors({ actors: { Account } }));
  const seen = new Set<string>();
  const observe = (name: string, source$: Observable<unknown>): void => {
    const record = (): void => void seen.add(`${name}: ${tenant.getStore()}`);
    tenant.run(name, () => source$.subscribe({ next: record, error: record, complete: record }));
  };
  observe('watcher', actors.Account.state$('a'));
  await advance();
  observe('first', actors.Account.call$('a', 'add', []));
  observe('second', actors.Account.call$('a', 'add', []));
  observe('third', actors.Account.call$('a', 'fail', []));
  await advance();
  expect([...seen].sort()).toEqual(['first: first', 'second: second', 'third: third', 'watcher: watcher']);
});
