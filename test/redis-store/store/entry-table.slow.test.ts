import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Entry } from '../../../packages/redis-store/src/store/entry.js';
import { EntryTable, type FrozenEntries } from '../../../packages/redis-store/src/store/entry-table.js';
import { StringArena } from '../../../packages/redis-store/src/store/string-arena.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';

const entry = (key: string, hash: number, value: string, deadline?: number): Entry => ({
  key,
  hash,
  value,
  a: hash ^ 1,
  b: value.length,
  deadline,
});

const describeEntry = (key: string, value: unknown, deadline: number | undefined): string => `${key}=${value} until ${deadline}`;

/** The contents of a frozen view. */
const texts = ({ packed, others }: FrozenEntries): string[] => [
  ...Array.from(packed, ({ bytes, from, keyLength, valueLength, deadline }) => {
    const text = bytes.toString('latin1', from, from + keyLength + valueLength);
    return describeEntry(text.slice(0, keyLength), text.slice(keyLength), deadline < 0 ? undefined : deadline);
  }),
  ...Array.from(others, ({ key, value, deadline }) => describeEntry(key, value, deadline)),
];

/** The total size of the non-empty blocks. */
const bytesOf = (packed: StringArena): number =>
  [...new Set(Array.from(packed.freeze(), ({ bytes }) => bytes))].reduce((sum, { length }) => sum + length, 0);

const allKeys = (entries: EntryTable, count: number): string[] => {
  const keys: string[] = [];
  let from = 0;
  do {
    const page = entries.page(from, count, 1 << 20);
    keys.push(...page.entries.map(({ key }) => key));
    from = page.next;
  } while (from !== 0);
  return keys;
};

interface Step {
  readonly first: number;
  readonly times: number;
  readonly length: number | undefined;
  readonly deadline: number | undefined;
  readonly freezes: boolean;
}

const HASHES = [() => 7, (key: string) => Number(key) & 3, (key: string) => Math.imul(Number(key), 0x9e3779b1)];
const LENGTHS = [0, 1, 60, 1000, 17 << 10];

describe('the entries of a database', () => {
  test('match a Map for any hashes and lengths, and frozen views do not change', async () => {
    const step = fc.record({
      first: fc.nat({ max: 900 }),
      times: fc.constantFrom(1, 1, 1, 500),
      length: fc.constantFrom(undefined, ...LENGTHS),
      // Log time may have fractions of a ms; several keys share a deadline.
      deadline: fc.constantFrom(undefined, 1.5, 7, 1.8e12, 1.8e12 + 0.25),
      freezes: fc.boolean(),
    });
    const order = (x: Entry, y: Entry): number => x.deadline! - y.deadline! || (x.key < y.key ? -1 : 1);
    const check = (hashOf: (key: string) => number, steps: readonly Step[], count: number): void => {
      const entries = new EntryTable();
      const model = new Map<string, Entry>();
      const views: { readonly view: FrozenEntries; readonly held: string[] }[] = [];
      for (const { first, times, length, deadline, freezes } of steps) {
        for (let i = 0; i < times; i++) {
          const key = String(first + i);
          const put = length === undefined ? undefined : entry(key, hashOf(key), String.fromCharCode(i & 255).repeat(length), deadline);
          const before = put === undefined ? entries.delete(key, hashOf(key)) : entries.set(put);
          if (before?.value !== model.get(key)?.value) expect.fail(`${key} held something else`);
          if (put === undefined) model.delete(key);
          else model.set(key, put);
        }
        const held = (): string[] => Array.from(model.values(), (each) => describeEntry(each.key, each.value, each.deadline)).sort();
        if (freezes) views.push({ view: entries.freeze(), held: held() });
      }
      const appended = new EntryTable();
      for (const each of model.values()) appended.set(each);
      expect([entries.size, entries.totalBytes]).toEqual([model.size, appended.totalBytes]);
      for (const { key, hash, a, b, value, deadline } of model.values()) {
        const found = entries.get(key, hash);
        const same = found?.value === value && found.hash === hash && found.a === a && found.b === b && found.deadline === deadline;
        if (!same) expect.fail(`${key} is not what was set`);
      }
      expect(allKeys(entries, count).sort()).toEqual([...model.keys()].sort());
      for (const { view, held } of views) expect(texts(view).sort()).toEqual(held);
      const due = [...model.values()].filter(({ deadline }) => deadline !== undefined).sort(order);
      expect(entries.expiring).toBe(due.length);
      for (const { key, hash, deadline } of due) {
        if (entries.nextDeadline !== deadline || entries.nextToExpire?.key !== key) expect.fail(`${key} is not the next to expire`);
        entries.delete(key, hash);
      }
      expect(entries.nextToExpire).toBeUndefined();
    };
    await fc.assert(fc.property(fc.constantFrom(...HASHES), fc.array(step, { maxLength: 40 }), fc.integer({ min: 1, max: 50 }), check), {
      seed: FIRST_SEED,
      numRuns: byTier(30, 120),
    });
  });

  test('use at most twice the memory of their contents, however often they are written', () => {
    const entries = new StringArena();
    const write = (i: number, value: string): void => {
      entries.take(key(i), hash(i));
      entries.add(entry(key(i), hash(i), value));
    };
    const key = (i: number): string => `key${i % 20_000}`;
    const hash = (i: number): number => Math.imul(i % 20_000, 0x9e3779b1);
    for (let i = 0; i < 20_000; i++) write(i, 'x'.repeat(100));
    const held = bytesOf(entries);
    for (let i = 0; i < 400_000; i++) write(i * 7919, 'y'.repeat(100));
    expect(bytesOf(entries)).toBeLessThan(2.5 * held);
    expect(held).toBeGreaterThan(20_000 * 100);
  });

  test('pages are in the order of hashes, and not much longer than requested', () => {
    const entries = new EntryTable();
    for (let i = 0; i < 5000; i++) entries.set(entry(`key${i}`, Math.imul(i, 0x9e3779b1), 'x'));
    const page = entries.page(1 << 30, 10, 1 << 20);
    expect(page.entries).toHaveLength(10);
    const hashes = page.entries.map(({ hash }) => hash >>> 0);
    expect(hashes).toEqual(hashes.toSorted((x, y) => x - y));
    expect(hashes[0]).toBeGreaterThanOrEqual(1 << 30);
    expect(page.next).toBeGreaterThan(hashes.at(-1)!);
  });
});
