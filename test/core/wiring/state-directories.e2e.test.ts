import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { group, type Part, type RunningNode, replicated, stateMachine } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { firstValueFrom } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { FileCounter } from '../../support/file-counter.js';
import { directory } from '../../support/machine.js';
import { simulateIgnoredCase } from '../../support/other-platforms.js';
import { LONG_DEADLINE, quickPaxos, startAlone } from '../../support/single-node.js';

interface Counter {
  readonly part: Part;
  /** Adds 1, and returns the total. */
  add(node: RunningNode): Promise<unknown>;
}

class Tally extends DurableActor {
  state = { total: 0 };

  add() {
    return ++this.state.total;
  }
}

const actors = (name: string, onDisk: boolean): Counter => {
  const part = durableActors({ name, actors: { Tally }, onDisk, protocol: quickPaxos() });
  return { part, add: (node) => node.of(part).Tally('t', LONG_DEADLINE).add() };
};

const ON_DISK = {
  'a state machine': (name: string): Counter => {
    const machine = stateMachine(({ directory }) => new FileCounter(directory));
    const part = group(name, quickPaxos(), machine);
    return { part, add: (node) => node.of(part).submit(1, LONG_DEADLINE) };
  },
  SQLite: (name: string): Counter => {
    const part = sqliteDatabase({ name, protocol: quickPaxos() });
    const add = async (node: RunningNode) => {
      await node.of(part).execute('CREATE TABLE IF NOT EXISTS calls (id INTEGER PRIMARY KEY)', [], LONG_DEADLINE);
      return (await node.of(part).execute<{ id: number }>('INSERT INTO calls DEFAULT VALUES RETURNING id', [], LONG_DEADLINE)).rows[0]?.id;
    };
    return { part, add };
  },
  'durable actors': (name: string): Counter => actors(name, true),
};

const value = (name: string): Counter => {
  const part = replicated({ name, protocol: quickPaxos(), initial: { total: 0 }, commands: { add: (state) => ++state.total } });
  return { part, add: (node) => node.of(part).add(undefined, LONG_DEADLINE) };
};

/** Starts a node, adds to each counter, and stops it. */
const addToAll = async (data: string, ...counters: readonly Counter[]): Promise<unknown[]> => {
  const node = await startAlone(fileStorage({ directory: data }), ...counters.map(({ part }) => part));
  const totals = await Promise.all(counters.map(({ add }) => add(node)));
  await node.stop();
  return totals;
};

const ignoringCase = async (): Promise<string> => {
  const data = await directory();
  simulateIgnoredCase(join(data, 'state'), ['Orders', 'orders']);
  return data;
};

describe.each(Object.entries(ON_DISK))('two groups whose names differ only in case, with the files of %s,', (_, onDisk) => {
  const refusal = { code: 'BAD_GROUP_NAME', message: expect.stringContaining('ignores case') };

  test('have their own directories where the file system distinguishes case', async () => {
    const data = await directory();
    expect(await addToAll(data, onDisk('Orders'), onDisk('orders'))).toEqual([1, 1]);
    expect(readdirSync(join(data, 'state')).sort()).toEqual(['Orders', 'orders']);
  });

  test('are refused at the first start where it ignores case', async () => {
    const data = await ignoringCase();
    const start = () => startAlone(fileStorage({ directory: data }), onDisk('Orders').part, onDisk('orders').part);
    if (onDisk === ON_DISK['durable actors']) {
      // They create their directory at their first checkpoint, just after the start.
      const failure = start().then(async (node) => {
        const error = await firstValueFrom(node.failure$);
        await node.stop().catch(() => {});
        throw error;
      });
      await expect(failure).rejects.toMatchObject({ code: 'STORAGE_FAILED', message: refusal.message });
    }
    await expect(start()).rejects.toMatchObject(refusal);
  });

  test('are refused when the second is added, and the first keeps its data', async () => {
    const data = await ignoringCase();
    await addToAll(data, onDisk('Orders'));
    await expect(startAlone(fileStorage({ directory: data }), onDisk('orders').part, onDisk('Orders').part)).rejects.toMatchObject(refusal);
    expect(await addToAll(data, onDisk('Orders'))).toEqual([2]);
  });
});

test.each([
  ['a value', value],
  ['durable actors in memory', (name: string) => actors(name, false)],
])('%s may differ only in case from a group that keeps files', async (_, inMemory) => {
  const data = await ignoringCase();
  for (const total of [1, 2, 3]) expect(await addToAll(data, inMemory('orders'), actors('Orders', true))).toEqual([total, total]);
});
