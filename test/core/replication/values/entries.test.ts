import { Entries, MemoryStorage, entries as many, memoryStorage, multiPaxos, replicated } from '@synod/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { startSingleNode } from '../../../support/virtual-cluster.js';

interface Counted {
  count: number;
}

const change = fc.record({
  what: fc.constantFrom('set', 'add', 'add all', 'delete'),
  key: fc.integer({ min: 0, max: 8 }).map((n) => `k${n}`),
  count: fc.nat(9),
});

const apply = (entries: Entries<Counted>, { what, key, count }: { what: string; key: string; count: number }): void => {
  if (what === 'set') entries.set(key, { count });
  if (what === 'delete') entries.delete(key);
  const found = entries.get(key);
  // In place, as commands do.
  if (what === 'add' && found !== undefined) found.count++;
  if (what === 'add all') for (const [, value] of entries) value.count++;
};

const restored = (pieces: Iterable<Uint8Array>): Entries<Counted> => {
  const entries = new Entries<Counted>();
  for (const piece of pieces) entries.add(piece);
  return entries;
};

const contents = (entries: Entries<Counted>) => JSON.stringify([...entries]);

test('a snapshot has the entries and the order from its start, despite changes while it is read', async () => {
  await fc.assert(
    fc.property(fc.array(change), fc.array(change), fc.array(change), (before, during, after) => {
      const entries = new Entries<Counted>();
      for (const each of before) apply(entries, each);
      const expected = contents(entries);
      const early = entries.pieces();
      for (const each of during) apply(entries, each);
      const between = contents(entries);
      const late = entries.pieces();
      for (const each of after) apply(entries, each);
      expect(contents(restored(early))).toBe(expected);
      expect(contents(restored(late))).toBe(between);
    }),
  );
});

test('a large snapshot is chunked, and the entries can change between chunks', () => {
  const entries = new Entries<Counted>();
  for (let i = 0; i < 20_000; i++) entries.set(`key ${i}`, { count: i });
  const expected = contents(entries);
  const other = new Entries<Counted>();
  let pieces = 0;
  for (const piece of entries.pieces()) {
    expect(piece.length).toBeLessThan(100_000);
    other.add(piece);
    pieces++;
    for (const [, value] of entries) value.count = -1;
    entries.delete(`key ${19_999 - pieces}`);
  }
  expect(pieces).toBeGreaterThan(3);
  expect(contents(other)).toBe(expected);
});

test('a replicated value of entries survives a restart', async () => {
  const stock = replicated({
    initial: many<Counted>({ tea: { count: 1 } }),
    commands: {
      add: (items, name: string) => ++(items.get(name) ?? items.set(name, { count: 0 })).count,
    },
    reads: { all: (items) => Object.fromEntries(items) },
    // So that a snapshot is taken soon.
    protocol: multiPaxos({ snapshot: { slots: 5, bytes: 4096 } }),
  });
  const kept = new MemoryStorage();
  const start = () => startSingleNode(memoryStorage(kept), stock);
  let node = await start();
  for (let i = 0; i < 20; i++) await node.of(stock).add(i % 2 === 0 ? 'tea' : 'milk');
  await node.stop();
  node = await start();
  expect(await node.of(stock).all()).toEqual({ tea: { count: 11 }, milk: { count: 10 } });
  await node.stop();
});
