import { expect, test } from 'vitest';
import { DigestSeries } from '../../../../packages/core/src/replication/divergence/digest-series.js';

const seriesOf = (digests: Readonly<Record<number, string>>, capacity?: number): DigestSeries<string> => {
  const series = new DigestSeries<string>(capacity);
  for (const [position, digest] of Object.entries(digests)) series.set(Number(position), digest);
  return series;
};

test('a digest that arrives late is inserted in order, or replaces the one at its position', () => {
  const series = seriesOf({ 2: 'a', 6: 'b' });
  series.set(4, 'c');
  series.set(2, 'd');
  expect(series.entries().join(' ')).toBe('2,d 4,c 6,b');
  expect([series.at(5), series.range(3, 8, '-').join(''), series.end]).toEqual([undefined, '-c-b-', 7]);
});

test('only positions that both series have can differ', () => {
  const [one, other] = [seriesOf({ 1: 'x', 2: 'a', 4: 'b', 7: 'c' }), seriesOf({ 1: 'y', 3: 'z', 4: 'b', 7: 'd', 8: 'e' })];
  expect([0, 2, 8].map((from) => one.firstDifference(other, from))).toEqual([1, 7, Infinity]);
});

test('a full series drops a quarter at once, so that the cost of a digest does not grow with the capacity', () => {
  const series = seriesOf({}, 8);
  const sizes = Array.from({ length: 12 }, (_, position) => {
    series.set(position, 'a');
    return series.entries().length;
  });
  expect([sizes.slice(7), series.at(3), series.at(4)]).toEqual([[8, 7, 8, 7, 8], undefined, 'a']);
});
