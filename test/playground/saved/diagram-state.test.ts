import type { NodeView } from '@synod/playground/history';
import { Signs } from '@synod/playground/page/legend';
import { expect, test } from 'vitest';
import { withNamed } from '../../../packages/playground/src/saved/diagram-state.js';
import { namedIn } from '../../../packages/playground/src/saved/relevant-lines.js';

const vote = { ballot: '1.a', text: 'tea', durable: true };
const viewOf = (slot: number, more: Partial<NodeView> = {}): NodeView =>
  ({ node: 'a', cells: [{ at: String(slot), vote }], ...more }) as NodeView;

test('a vote is not shown as lost if its slot is too old to be retained', () => {
  const isLost = (newest: number): boolean | undefined =>
    withNamed([viewOf(newest)], 1, namedIn('slot 7', ['a']), [{ at: 0, node: 'a', cell: '7', vote }])[0]?.cells.some(
      ({ isForgotten }) => isForgotten,
    );
  expect([isLost(6), isLost(8), isLost(207)]).toEqual([true, true, false]);
});

test('the legend does not say that a traced vote is on disk', () => {
  const legendOf = (view: NodeView): string => JSON.stringify(Signs({ nodes: [view] }));
  expect(legendOf(viewOf(7))).toContain('vote on disk');
  expect(legendOf(viewOf(7, { asOf: 'as of 12:00:00.000' }))).not.toContain('disk');
});
