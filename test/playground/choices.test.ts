import type { NodeView } from '@synod/playground/history';
import { expect, test } from 'vitest';
import { choicesIn } from '../../packages/playground/src/saved/chosen-values.js';

const view = (
  node: string,
  text: string,
  ballot: string,
  more: { readonly chosen?: string; readonly durable?: boolean } = {},
): NodeView => {
  const { chosen, durable = true } = more;
  const cell = { at: '7', vote: { ballot, text, durable }, ...(chosen !== undefined && { chosen }) };
  return { node, cells: [{ at: '6', chosen: 'milk' }, cell] } as unknown as NodeView;
};

test('who has chosen something is known by the votes on disk for what some node knows to be chosen', () => {
  const nodes = [view('a', 'tea', '1.a', { chosen: 'tea' }), view('b', 'tea', '1.a'), view('c', 'tea', '1.a', { durable: false })];
  expect(choicesIn(nodes, '7')).toEqual([{ text: 'tea', at: 0, by: { ballot: '1.a', nodes: ['a', 'b'] } }]);
  // Nobody knows it yet.
  expect(choicesIn(nodes.slice(1), '7')).toEqual([]);
});

test('where two values are taken for chosen, each has its voters', () => {
  const nodes = [view('a', 'tea', '1.a', { chosen: 'tea' }), view('b', 'coffee', '2.b', { chosen: 'coffee' }), view('c', 'coffee', '2.b')];
  expect(choicesIn(nodes, '7').map(({ text, by }) => [text, by?.nodes])).toEqual([
    ['tea', ['a']],
    ['coffee', ['b', 'c']],
  ]);
});
