import { group, LOGGER, multiPaxos, silentLogger, state } from '@synod/core';
import { ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { managedStateOf, valueMachine } from '../../../../packages/core/src/replication/values/value-machine.js';
import { VersionedMachine } from '../../../../packages/core/src/replication/versioned-machine.js';
import { startSingleNode } from '../../../support/virtual-cluster.js';

interface Total {
  total: number;
}
const at = { index: 0, time: 0 };

/** Counts the warnings while these commands are applied. */
const warnings = <State, Command>(initial: State, apply: (value: State, command: Command) => unknown, ...commands: Command[]): number => {
  let count = 0;
  const machine = valueMachine({ initial, apply, query: () => 0 }, () => count++);
  for (const command of commands) machine.apply(command, at);
  return count;
};

test.each([
  [0, 'number'],
  ['', 'string'],
  [null, 'null'],
  [undefined, 'undefined'],
])('a state that no command can change is refused: %j', (initial, kind) => {
  expect(() => state({ initial, apply: (value) => value, read: (value) => value })).toThrow(
    `initial is ${kind}, which no command can change`,
  );
  // A machine that never uses its state, such as a sequencer, is accepted.
  expect(() => state({ initial, apply: (_value, _command, { index }) => index, read: () => null })).not.toThrow();
});

test('an object that appears twice in the initial value is copied separately', () => {
  const none = { count: 0 };
  const machine = valueMachine(
    { initial: { today: none, week: none, names: new Map([['a', 1]]) }, apply: (value) => ++value.today.count, query: (value) => value },
    () => {},
  );
  machine.apply(undefined, at);
  expect(machine.query(undefined)).toEqual({ today: { count: 1 }, week: { count: 0 }, names: new Map([['a', 1]]) });
  expect(none).toEqual({ count: 0 });
});

test('a state with a lone surrogate has the same digest after a snapshot', () => {
  const begin = () =>
    valueMachine(
      { initial: { names: [] as string[] }, apply: (value, name: string) => value.names.push(name.slice(0, 3)), query: () => 0 },
      () => {},
    );
  const [live, restored] = [begin(), begin()];
  live.apply('ab\u{1f600}', at);
  restored.restore(live.snapshot());
  expect(managedStateOf(live)?.digest()).toBe(managedStateOf(restored)?.digest());
  live.apply('c', at);
  expect(managedStateOf(live)?.digest()).not.toBe(managedStateOf(restored)?.digest());
});

test('an "apply" that returns the next state and changes nothing causes one warning', () => {
  const add = (value: Total, by: number): Total => ({ ...value, total: value.total + by });
  expect(warnings({ total: 0 }, add, 1, 2, 3)).toBe(1);
  expect(warnings([] as number[], (value, item: number) => [...value, item], 1)).toBe(1);
  expect(warnings({}, (value, { key }: { key: string }) => ({ ...value, [key]: 1 }), { key: 'a' })).toBe(1);
});

test('an "apply" that changes the state may return what it wants', () => {
  const add = (value: Total, by: number): Total => {
    value.total += by;
    return { total: value.total + 1 };
  };
  expect(warnings({ total: 0 }, add, 1, -1, 0)).toBe(0);
  expect(warnings({ total: 0 }, (value) => ({ ...value }), 1, 2)).toBe(0);
  expect(warnings({ total: 0 }, (value) => value, 1, 2)).toBe(0);
  expect(warnings({}, () => ({ ok: false }), { key: 'a' })).toBe(0);
});

test('an async "apply" causes one warning', () => {
  const add = async (value: Total, by: number): Promise<number> => {
    value.total += by;
    return value.total;
  };
  expect(warnings({ total: 0 }, add, 1, 2)).toBe(1);
});

test('the warning reaches the logger of the node', async () => {
  const logged: string[] = [];
  const logger = new ContainerModule(({ bind }) => {
    bind(LOGGER).toConstantValue({ ...silentLogger, warn: (message) => logged.push(message) });
  });
  const counter = group(
    'counter',
    multiPaxos({ format: 11 }),
    state({ initial: { total: 0 }, apply: (value, by: number) => ({ total: value.total + by }), read: ({ total }) => total }),
  );
  const node = await startSingleNode(counter, logger);
  expect(await node.of(counter).submit(2)).toEqual({ total: 2 });
  expect(logged).toEqual([expect.stringContaining('Modify it in place')]);
  await node.stop();
});

test('a program with a later version has the same digest as older programs while version 1 is active', () => {
  const create = () => valueMachine({ initial: { total: 1 }, apply: (value) => ++value.total, query: (value) => value.total }, () => {});
  const versioned = new VersionedMachine([
    { version: 1, create },
    { version: 2, create },
  ]);
  const digest = managedStateOf(create())?.digest();
  expect(digest).toMatch(/^[0-9a-f]+$/);
  expect(versioned.digestOfValue).toBe(digest);
  versioned.switchTo(2);
  expect(versioned.digestOfValue).toBe(`2 ${digest}`);
});
