import { beforeEach, expect, test, vi } from 'vitest';
import { HistoryEntry } from '../../../packages/playground/src/page/history-entry.js';

const address = { hash: '' };
let entries: string[];

beforeEach(() => {
  entries = [(address.hash = '#first')];
  vi.useFakeTimers();
  vi.stubGlobal('location', address);
  vi.stubGlobal('history', {
    replaceState: (_state: unknown, _title: string, hash: string) => entries.splice(-1, 1, (address.hash = hash)),
    pushState: (_state: unknown, _title: string, hash: string) => entries.push((address.hash = hash)),
  });
  return () => {
    vi.useRealTimers();
    vi.unstubAllGlobals();
  };
});

test('the first update is immediate, and of those that follow quickly only the last is written', () => {
  const entry = new HistoryEntry('first');
  for (const fragment of ['1', '2', '3']) entry.update(fragment);
  expect(entries).toEqual(['#1']);
  vi.runAllTimers();
  expect(entries).toEqual(['#3']);
});

test('a delayed update does not overwrite the entry to which the user has gone back', () => {
  const entry = new HistoryEntry('first');
  entry.push('first', 'second');
  entry.update('later');
  address.hash = '#first';
  vi.runAllTimers();
  expect([address.hash, entries]).toEqual(['#first', ['#first', '#second']]);
});
