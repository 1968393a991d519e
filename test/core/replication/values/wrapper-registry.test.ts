import { group, MemoryStorage, memoryStorage, msgpack, multiPaxos, type StateMachine, state } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import { ContainerModule } from 'inversify';
import { expect, test, vi } from 'vitest';
import { endLegacyFormat, settingsFor } from '../../../support/legacy-format.js';
import { startSingleNode } from '../../../support/virtual-cluster.js';

const wrapper = (overrides: (inner: StateMachine) => Partial<StateMachine> = () => ({})) =>
  new ContainerModule(({ onActivation }) =>
    onActivation(STATE_MACHINE, (_, inner) => ({
      apply: (command, at) => inner.apply(command, at),
      query: (query) => inner.query(query),
      snapshot: () => inner.snapshot(),
      restore: (pieces) => inner.restore(pieces),
      ...overrides(inner),
    })),
  );

const list = (padding = 0) =>
  state({
    initial: { items: [] as unknown[], padding: new Uint8Array(padding) },
    apply: ({ items }, item: string) => {
      items.push(item === 'function' ? () => {} : item);
      if (item === 'throw') throw new Error('no');
      return new Set(items);
    },
    read: ({ items }, _: string) => items,
  });

/** The commands share a batch. */
const outcomesOf = (client: { submit(command: string): Promise<unknown> }, commands: readonly string[]) =>
  Promise.all(commands.map((command) => client.submit(command).catch(({ code }) => code)));

test('a wrapped value has the rules of format 8, and is rolled back without a copy', async () => {
  const restore = vi.fn();
  const wrapped = group(
    'list',
    multiPaxos(),
    list(),
    wrapper(() => ({ restore })),
  );
  const client = (await startSingleNode(wrapped)).of(wrapped);
  const outcomes = await outcomesOf(client, ['a', 'throw', 'function', 'b']);
  expect(outcomes).toEqual([new Set('a'), 'COMMAND_THREW', 'NOT_PLAIN_DATA', new Set('ab')]);
  // Only the initial state was restored, from the log.
  expect(restore).toHaveBeenCalledOnce();
});

test.each([7, 8])('a throw also rolls back the state of the wrapper, in a log that began with format %i', async (format) => {
  const counting = wrapper((inner) => {
    let count = 0;
    return {
      apply: (command, at) => {
        count++;
        return inner.apply(command, at);
      },
      query: (query) => [count, inner.query(query)],
      snapshot: () => [msgpack().encode(count), ...inner.snapshot()],
      restore: ([first, ...rest]) => {
        count = msgpack<number>().decode(first as Uint8Array);
        inner.restore(rest);
      },
    };
  });
  const storage = memoryStorage(new MemoryStorage());
  const old = group('list', multiPaxos(settingsFor(format)), list(1 << 20), counting);
  const before = await startSingleNode(storage, old);
  await before.of(old).submit('a');
  await before.stop();
  endLegacyFormat();

  const wrapped = group('list', multiPaxos(), list(), counting);
  const client = (await startSingleNode(storage, wrapped)).of(wrapped);
  await outcomesOf(client, ['b', 'throw', 'c']);
  expect(await client.query('all')).toEqual([3, ['a', 'b', 'c']]);
});

test.each([6, 7])('in format %i a wrapped value is never copied after a command, as in earlier releases', async (format) => {
  const constant = {};
  const keeping = state({
    initial: { kept: {} },
    apply: (value, _: string) => {
      const isSame = value.kept === constant;
      value.kept = constant;
      return isSame;
    },
    read: () => 0,
  });
  const wrapped = group('keeping', multiPaxos(settingsFor(format)), keeping, wrapper());
  const client = (await startSingleNode(wrapped)).of(wrapped);
  expect([await client.submit('store'), await client.submit('store')]).toEqual([false, true]);
});
