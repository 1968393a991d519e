import type { NodeView } from '@synod/playground/history';
import { placesOf, sizeFor } from '@synod/playground/page/geometry';
import { hullAround } from '@synod/playground/page/hull';
import { majoritiesIn, sharedBy } from '@synod/playground/page/majorities';
import { talliesIn } from '@synod/playground/page/vote-tally';
import { expect, test } from 'vitest';

const promising = (promises: Readonly<Record<string, string>>): readonly NodeView[] =>
  Object.entries(promises).map(([node, ballot]) => ({ node, promised: { ballot, durable: true }, cells: [] }) as unknown as NodeView);

const tea = { text: 'tea', at: 1, by: { nodes: ['a', 'b'], ballot: '1.a' } };

test('the majority of a decision and that of the next ballot have a node in common', () => {
  const both = majoritiesIn(promising({ a: '1.a', b: '1.c', c: '1.c' }), [tea], true);
  expect(both.map(({ does, nodes }) => [does, nodes])).toEqual([
    ['votes', ['a', 'b']],
    ['promises', ['b', 'c']],
  ]);
  expect(sharedBy(both)).toEqual(['b']);
});

test('the promises for a register are compared with the quorum of its last value', () => {
  const milk = { text: 'milk', at: 2, by: { nodes: ['b', 'c'], ballot: '2.b' } };
  const both = majoritiesIn(promising({ a: '3.a', b: '2.b', c: '3.a' }), [tea, milk], false);
  expect([both.map(({ text }) => text), sharedBy(both)]).toEqual([['milk', undefined], ['c']]);
});

test('promises at the decision’s own ballot are not a second majority, and a log does not show a single majority', () => {
  const nodes = promising({ a: '1.a', b: '1.a', c: '1.a' });
  expect(majoritiesIn(nodes, [tea], true).map(({ does }) => does)).toEqual(['votes']);
  expect(majoritiesIn(nodes, [tea], false)).toEqual([]);
});

test('if a rule is disabled, two values can have quorums with no node in common', () => {
  const coffee = { text: 'coffee', at: 2, by: { nodes: ['c'], ballot: '1.c' } };
  const clash = majoritiesIn(promising({ a: '1.a', c: '1.c' }), [{ ...tea, by: { nodes: ['a'], ballot: '1.a' } }, coffee], true);
  expect(clash.map(({ text }) => text)).toEqual(['tea', 'coffee']);
  expect(sharedBy(clash)).toEqual([]);
});

test('the outline of a majority excludes the other nodes', () => {
  const places = placesOf(['a', 'b', 'c'], sizeFor(3, false));
  const [a, b, c] = [...places.values()] as [{ x: number; y: number }, { x: number; y: number }, { x: number; y: number }];
  const numbers = (hullAround([b, c], 4).match(/-?[\d.]+/g) ?? []).map(Number);
  const heights = numbers.filter((_, i) => i % 2 === 1);
  expect(Math.min(...heights)).toBeGreaterThan(a.y + 75);
  expect(Math.max(...numbers.filter((_, i) => i % 2 === 0))).toBeGreaterThan(Math.max(b.x, c.x));
});

test('a tally counts the latest round of its slot, and a collision stays visible beside the next slot', () => {
  const fast = (text: string) => ({ ballot: '1.e-1', text, durable: true, step: -1 });
  const classic = { vote: { ballot: '1.e', text: 'sugar', durable: true }, former: fast('sugar') };
  const tallied = (...cells: readonly (readonly object[])[]) =>
    talliesIn(
      cells.map(
        (own) => ({ cells: [{ vote: fast('tea') }, ...own].map((cell, i) => ({ at: `${5 + i}`, ...cell })) }) as unknown as NodeView,
      ),
    ).map(({ slot, round, counts }) => `${slot} ${round.ballot}: ${counts.flat().join(' ')}`);
  expect(tallied([{ vote: fast('sugar') }], [{ vote: fast('milk') }], [{ vote: fast('milk') }])).toEqual(['6 1.e-1: milk 2 sugar 1']);
  expect(tallied([{ vote: fast('milk') }], [classic, { vote: fast('milk') }])).toEqual(['6 1.e: sugar 1', '7 1.e-1: milk 1']);
});
