import { MemoryStorage } from '@synod/core';
import { firstValueFrom, from, lastValueFrom, Subject } from 'rxjs';
import { expect, test } from 'vitest';
import type { Journal, JournalRecord } from '../../../packages/core/src/actor/durability-gate.js';
import { SharedJournal } from '../../../packages/core/src/threads/shared-journal.js';

const identity = { node: 'a', cluster: 'test', newGeneration: 'g' };
const record = (role: string, byte: number): JournalRecord => ({ role, bytes: Uint8Array.of(byte) });
const written = (done: Parameters<typeof from>[0]): Promise<unknown> => lastValueFrom(from(done), { defaultValue: undefined });

test('a checkpoint replaces the earlier records of its writer, however they interleave with other records', async () => {
  const storage = new MemoryStorage();
  await firstValueFrom(storage.open(identity));
  const journal = new SharedJournal(storage, 0);
  const [one, other] = [journal.createWriter(), journal.createWriter()];
  await written(one.append([record('g/one', 1), record('g/two', 2)]));
  await written(other.append([record('h/one', 3), record('h/one', 4), record('h/one', 5)]));
  await written(one.append([record('g/one', 6), record('g/one', 7)]));
  // In the numbering of its writer, g/one has records 0, 2 and 3. The checkpoint covers all but the last.
  await written(journal.checkpoint('g/one', one.sharedPositionOf(3), [Uint8Array.of(16)]));
  // These checkpoints cover the first two records of h/one, and the only record of g/two.
  await written(journal.checkpoint('h/one', other.sharedPositionOf(2), [Uint8Array.of(34)]));
  await written(journal.checkpoint('g/two', one.sharedPositionOf(2), [Uint8Array.of(2)]));
  await written(storage.close());
  const { roles } = await firstValueFrom(storage.open(identity));
  expect(Object.fromEntries([...roles].map(([role, { records }]) => [role, [...records].map(([byte]) => byte)]))).toEqual({
    'g/one': [7],
    'h/one': [5],
    'g/two': [],
  });
});

test('records written during an append are batched into one append', () => {
  const appends: { readonly records: readonly JournalRecord[]; readonly done$: Subject<void> }[] = [];
  const slow: Journal = {
    append: (records) => {
      const done$ = new Subject<void>();
      appends.push({ records, done$ });
      return done$;
    },
    checkpoint: () => [],
  };
  const journal = new SharedJournal(slow, 7);
  const done: string[] = [];
  for (const name of ['first', 'second', 'third'])
    journal
      .createWriter()
      .append([record(name, 1)])
      .subscribe({ complete: () => done.push(name) });
  expect(appends.map(({ records }) => records.map(({ role }) => role))).toEqual([['first']]);
  appends[0]?.done$.complete();
  expect(done).toEqual(['first']);
  expect(appends.map(({ records }) => records.map(({ role }) => role))).toEqual([['first'], ['second', 'third']]);
  appends[1]?.done$.complete();
  expect(done).toEqual(['first', 'second', 'third']);
});
