// Passes a marker through each API, on each path on which a call fails, and searches all of the nodes' outputs for it.

import { join } from 'node:path';
import { inspect } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { coordination } from '@synod/coordination';
import { group, logger, memoryTransport, multiPaxos, type Part, type RunningNode, replicated, state, stateMachine } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { epaxos } from '@synod/epaxos';
import { operator, recorder } from '@synod/operator';
import { KeyValueMachine } from '@synod/redis-store';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { expect, test } from 'vitest';
import { call } from '../redis-store/support/store.js';
import { directory } from '../support/machine.js';
import { fetchAsOperator } from '../support/operator-request.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { called } from './command.js';

/** Arguments, results and states contain this. No output may. */
const DATA = 'tulip-harbour-42';
/** The messages of the program's own errors contain this. Only callers and the log may see it. */
const MESSAGE = 'quoted-by-the-program';

const text = (value: unknown): string => inspect(value, { depth: null, maxStringLength: null, maxArrayLength: null });

/** Starts three nodes, each with the parts that `partsOf` returns for it. */
const start = async (partsOf: (self: string) => readonly Part[]) => {
  const folder = await directory();
  const [log, events, errors] = [[], [], []] as [string[], string[], string[]];
  const urls = new Map<string, string>();
  const write = (...line: unknown[]): void => void log.push(text(line));
  const nodes = new RealTimeNodes({
    parts: (self, network) => [
      memoryTransport(network),
      fileStorage({ directory: join(folder, self) }),
      logger({ debug: write, info: write, warn: write, error: write }),
      operator({ listen: '127.0.0.1:0', listening: (url) => void urls.set(self, url) }),
      recorder(),
      ...partsOf(self),
    ],
  });
  for (const node of await nodes.startAll()) node.events$.subscribe((event) => events.push(text(event)));

  /** Expects each call to fail, in sequence. */
  const fail = async (...calls: readonly (() => unknown)[]): Promise<void> => {
    for (const each of calls) {
      const error = await (async () => each())().then(() => expect.fail(`${each} has succeeded`), String);
      errors.push(error);
    }
  };
  const check = async (): Promise<void> => {
    const [open, traces] = [[...events], [] as string[]];
    for (const [id, url] of urls) {
      open.push(text(nodes.node(id).status()));
      if (nodes.node(id).status().state !== 'running') continue;
      for (const route of ['status', 'metrics', 'readyz', 'hour']) open.push(await (await fetch(`${url}/${route}`)).text());
      open.push(text(await called('why', '--at', new URL(url).host)));
      traces.push(gunzipSync(await (await fetchAsOperator(`${url}/traces`)).arrayBuffer()).toString());
    }
    const linesWith = (marker: string, outputs: readonly string[]) =>
      outputs.flatMap((output) => output.match(new RegExp(`.{0,200}${marker}`, 'g')) ?? []);
    expect(linesWith(DATA, [...open, ...traces, ...log, ...errors])).toEqual([]);
    expect(linesWith(MESSAGE, open)).toEqual([]);
  };
  const emitted = (pattern: RegExp) => expect.poll(() => events.join('\n')).toMatch(pattern);
  return { a: nodes.node('a') as RunningNode, nodes, log, errors, fail, check, emitted };
};

const throwing = (ErrorClass: ErrorConstructor) => (): never => {
  throw new ErrorClass(MESSAGE);
};

class Card {
  constructor(readonly number: string) {}
  last(): string {
    return this.number.slice(-4);
  }
}

test.each([
  ['Multi-Paxos', multiPaxos()],
  ['EPaxos', epaxos(undefined, { confirm: false })],
])('a value under %s shows no data', async (_, protocol) => {
  const accounts = replicated({
    name: 'accounts',
    protocol,
    initial: { secrets: [] as unknown[] },
    commands: {
      add: ({ secrets }, secret: unknown) => void secrets.push(secret),
      addInstance: ({ secrets }, secret: string) => void secrets.push(new Card(secret)),
      addPromise: ({ secrets }, secret: string) => void secrets.push({ secret, later: Promise.resolve(secret) }),
      returnPromise: (_value, secret: string): unknown => ({ secret, later: Promise.resolve(secret) }),
      reject: (_value, _secret: string) => throwing(Error)(),
      bug: (_value, _secret: string) => throwing(TypeError)(),
    },
    reads: {
      bugInRead: (_value, _secret: string) => throwing(TypeError)(),
      readPromise: (_value, secret: string): unknown => ({ secret, later: Promise.resolve(secret) }),
    },
  });
  const { a, fail, check, log } = await start(() => [accounts]);
  const client = a.of(accounts);
  await client.add(DATA, LONG_DEADLINE);
  await fail(
    ...(['addInstance', 'addPromise', 'returnPromise', 'reject', 'bug', 'bugInRead', 'readPromise'] as const).map(
      (name) => () => client[name](DATA, LONG_DEADLINE),
    ),
    () => client.add({ secret: DATA, later: Promise.resolve(DATA) }),
    () => client.add(DATA.repeat(1e6)),
    () => client.add(DATA, DATA as never),
  );
  expect(log.join('\n')).toMatch(/TypeError\. .*for a bug/);
  expect(log.join('\n')).not.toContain(`TypeError: ${MESSAGE}`);
  await check();
});

test('a diverged replica, a failed migration and a failed node show no data', async () => {
  const partsOf = (self: string) => {
    const notes = state({
      initial: {} as Record<string, string>,
      apply: (value, note: string) => void (value[note] = self === 'c' ? note : `${note}!`),
      read: (value, note: string) => value[note],
    });
    const first = replicated({ name: 'old', version: 1, initial: { secret: DATA }, commands: { none: () => {} } });
    const machine = () => ({ apply: throwing(Error), query: () => 0, snapshot: () => [], restore: () => {} });
    const timed = () => {
      let isDue = false;
      const advance = () => (self === 'b' ? throwing(Error)() : void (isDue = false));
      return { ...machine(), apply: () => (isDue = true), deadline: () => (isDue ? 1 : undefined), advance };
    };
    return {
      notes: group('notes', multiPaxos({ format: 11 }), notes),
      old: self === 'a' ? first : first.next({ migrate: throwing(Error) }),
      custom: group('custom', multiPaxos(), stateMachine(machine)),
      timed: group('timed', multiPaxos(), stateMachine(timed)),
    };
  };
  const parts = { a: partsOf('a'), b: partsOf('b'), c: partsOf('c') };
  const { a, fail, check, emitted } = await start((self) => Object.values(parts[self as 'a']));
  await a.of(parts.a.notes).submit(DATA, LONG_DEADLINE);
  await fail(() => a.of(parts.a.custom).submit(DATA, LONG_DEADLINE));
  for (const event of [/'repairing'/, /'migration failed'/, /'command threw'/]) await emitted(event);
  await check();
  await a.of(parts.a.timed).submit(DATA, LONG_DEADLINE);
  await emitted(/event: 'failed'/);
  await check();
});

class Vault extends DurableActor {
  state = { secrets: [] as unknown[] };
  outside = '';

  add(secret: unknown): void {
    this.state.secrets.push(secret);
  }
  addPromise(secret: string): void {
    this.state.secrets.push({ secret, later: Promise.resolve(secret) });
  }
  addOutside(secret: string): void {
    this.outside = secret;
  }
  returnSymbol(secret: string): unknown {
    return { secret, symbol: Symbol('result') };
  }
  bug(_secret: string): void {
    throwing(TypeError)();
  }
  forward(secret: string): void {
    this.send(Vault, 'other').bug(secret);
  }
}

test('actors, SQLite, locks and the store show no data', async () => {
  const [vaults, shop, jobs] = [durableActors({ actors: { Vault }, maxAttempts: 1 }), sqliteDatabase(), coordination()];
  const store = group(
    'store',
    multiPaxos(),
    stateMachine(() => new KeyValueMachine()),
  );
  const { a, fail, check, log } = await start(() => [vaults, shop, jobs, store]);

  const db = a.of(shop);
  const execute =
    (sql: string, args: unknown[] = []) =>
    () =>
      db.execute(sql, args as string[], LONG_DEADLINE);
  await execute('CREATE TABLE users (password UNIQUE CHECK (length(password) < 20))')();
  await execute('INSERT INTO users VALUES (?)', [DATA])();
  await fail(
    execute('INSERT INTO users VALUES (?)', [DATA]),
    execute('INSERT INTO users VALUES (?)', [DATA.repeat(2)]),
    execute('INSERT INTO users VALUES (?)', [{ DATA }]),
    execute(`INSERT INTO users VALUES ('${DATA}')`, [DATA]),
    execute(`INSERT OR ROLLBACK INTO users VALUES ('${DATA}')`),
    execute(`INSERT INTO users VALUES ('${DATA}' || total_changes()) -- ${DATA}`),
    execute(`INSRT INTO users VALUES ('${DATA}`),
    execute('INSERT INTO users VALUES (substr(?, 1, 3))', [DATA.repeat(1e5)]),
  );

  const vault = a.of(vaults).Vault('main');
  await vault.add(DATA);
  await vault.forward(DATA);
  await fail(
    ...(['addPromise', 'addOutside', 'returnSymbol', 'bug'] as const).map((name) => () => vault[name](DATA)),
    () => vault.add({ secret: DATA, symbol: Symbol('argument') }),
    () => vault.add(DATA.repeat(1e6)),
  );
  await expect.poll(() => log.join('\n')).toContain('attempt 1 of 1');

  const coordinator = a.of(jobs);
  await coordinator.lock('invoices', async () => {
    await fail(() => coordinator.lock('invoices', async () => DATA, { timeout: 50 }));
    return DATA;
  });
  await fail(() => coordinator.lock('invoices', async () => throwing(Error)()));

  const requests = [call('SET', 'key', DATA), call('INCRBY', 'key', DATA), call('LPUSH', 'key', DATA), call('EXPIRE', 'key', DATA)];
  const replies = await a.of(store).submit(requests, LONG_DEADLINE);
  expect(text(replies)).toContain('WRONGTYPE');
  expect(text(replies)).not.toContain(DATA);
  await check();
});
