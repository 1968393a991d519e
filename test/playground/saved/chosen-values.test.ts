import type { NodeView } from '@synod/playground/history';
import { expect, test } from 'vitest';
import { choicesIn } from '../../../packages/playground/src/saved/chosen-values.js';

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

test('the voters of a chosen value are the nodes that have a durable vote for it', () => {
  const nodes = [view('a', 'tea', '1.a', { chosen: 'tea' }), view('b', 'tea', '1.a'), view('c', 'tea', '1.a', { durable: false })];
  expect(choicesIn(nodes, '7')).toEqual([{ text: 'tea', at: 0, by: { ballot: '1.a', nodes: ['a', 'b'] } }]);
  // Neither of these nodes has learned that the value is chosen.
  expect(choicesIn(nodes.slice(1), '7')).toEqual([]);
});

test('if two values are reported as chosen, each is listed with its own voters', () => {
  const nodes = [view('a', 'tea', '1.a', { chosen: 'tea' }), view('b', 'coffee', '2.b', { chosen: 'coffee' }), view('c', 'coffee', '2.b')];
  expect(choicesIn(nodes, '7').map(({ text, by }) => [text, by?.nodes])).toEqual([
    ['tea', ['a']],
    ['coffee', ['b', 'c']],
  ]);
});
