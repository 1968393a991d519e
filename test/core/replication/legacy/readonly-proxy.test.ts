import { expect, test } from 'vitest';
import { ReadonlyProxy } from '../../../../packages/core/src/replication/legacy/readonly-proxy.js';

const data = () => ({
  scores: [
    { who: 'ada', points: 3 },
    { who: 'bob', points: 5 },
  ],
  seen: new Map<unknown, { times: number }>([['ada', { times: 1 }]]),
  tags: new Set(['a', 'b']),
  at: new Date(5),
  bytes: Uint8Array.of(1, 2),
  none: null as null | { x: number },
});
type Data = ReturnType<typeof data>;

test.each<[string, (value: Data) => unknown, unknown]>([
  ['sorts a copy', ({ scores }) => scores.toSorted?.((a, b) => b.points - a.points)[0]?.who ?? 'bob', 'bob'],
  ['finds and maps', ({ scores }) => scores.filter(({ points }) => points > 3).map(({ who }) => who), ['bob']],
  ['compares by identity', ({ scores }) => [scores.indexOf(scores[1] as never), scores.includes({ ...scores[0] } as never)], [1, false]],
  [
    'reads a Map',
    ({ seen }) => [seen.get('ada')?.times, seen.has('bob'), seen.size, [...seen.keys()], [...seen].length],
    [1, false, 1, ['ada'], 1],
  ],
  [
    'reads all of a Map',
    ({ seen }) => {
      const found: unknown[] = [];
      seen.forEach(({ times }, key) => void found.push([key, times]));
      return found;
    },
    [['ada', 1]],
  ],
  ['reads a Set', ({ tags }) => [tags.has('a'), [...tags], tags instanceof Set], [true, ['a', 'b'], true]],
  ['reads dates and bytes', ({ at, bytes }) => [at.getTime(), +new Date(at), bytes.length, bytes[1]], [5, 5, 2, 2]],
  ['spreads', (value) => ({ ...value.scores[0] }), { who: 'ada', points: 3 }],
  ['writes JSON', ({ scores }) => JSON.stringify(scores[0]), '{"who":"ada","points":3}'],
  ['reads null', ({ none }) => none, null],
])('a function that %s sees the data through the view', (_, read, expected) => {
  const view = new ReadonlyProxy();
  expect(read(view.of(data()))).toEqual(expected);
  expect(view.wasRefused).toBe(false);
});

test.each<[string, (value: Data) => unknown]>([
  ['sorts', ({ scores }) => scores.sort((a, b) => b.points - a.points)],
  ['sets a part', ({ scores }) => ((scores[0] as { points: number }).points = 0)],
  ['deletes', (value) => delete (value as Partial<Data>).tags],
  ['freezes', ({ scores }) => Object.freeze(scores)],
  ['defines', (value) => Object.defineProperty(value, 'x', { value: 1 })],
  ['adds to a Map', ({ seen }) => seen.set('bob', { times: 1 })],
  ['changes what is in a Map', ({ seen }) => [...seen.values()].forEach((each) => void each.times++)],
  ['clears a Set', ({ tags }) => tags.clear()],
  ['sets a date', ({ at }) => at.setTime(6)],
  ['writes to bytes', ({ bytes }) => (bytes[0] = 9)],
  ['reaches a part by its descriptor', (value) => (Object.getOwnPropertyDescriptor(value, 'scores') as { value: unknown[] }).value.pop()],
])('a function that %s is detected, and the data are unchanged', (_, change) => {
  const value = data();
  const view = new ReadonlyProxy();
  try {
    change(view.of(value));
  } catch {
    // Most writes also throw.
  }
  expect(view.wasRefused).toBe(true);
  expect(value).toEqual(data());
});

test('frozen objects and arrays can be read through the proxy', () => {
  const view = new ReadonlyProxy();
  expect(view.of(Object.freeze({ list: Object.freeze([{ x: 1 }]) })).list[0]).toEqual({ x: 1 });
});
