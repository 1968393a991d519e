import type { TracedEvent } from '@synod/core/tracing';
import { expect, test } from 'vitest';
import { NodeViewBuilder } from '../../../packages/playground/src/history/node-view-builder.js';

test.each([
  [{ round: 2, node: 'a' }, '2.a'],
  [{ round: 0, node: '' }, '1.a'],
])("a register's vote with the next ballot %j shows the promise %s", (next, promised) => {
  const builder = new NodeViewBuilder('b', () => [{ at: 'value', text: 'tea' }]);
  builder.onEvent({ at: 1, node: 'b', event: 'vote', ballot: { round: 1, node: 'a' }, next } as TracedEvent);
  expect(builder.view).toMatchObject({ promised: { ballot: promised }, cells: [{ vote: { ballot: '1.a' } }] });
});

test('a vote in a fast round shows a promise for the whole ballot', () => {
  const builder = new NodeViewBuilder('b', () => [{ at: '3', text: 'tea' }]);
  builder.onEvent({ at: 1, node: 'b', event: 'vote', ballot: { round: 1, node: 'a', step: -1 } } as TracedEvent);
  expect(builder.view.promised).toEqual({ ballot: '1.a', durable: false });
});
