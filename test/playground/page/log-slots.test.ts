import { expect, test } from 'vitest';
import { isRestored, visibleSlots, withSnapshotRow } from '../../../packages/playground/src/page/log-slots.js';

const slotsOf = (...nodes: readonly (readonly string[])[]): string =>
  visibleSlots(nodes.map((cells) => ({ cells: cells.map((at) => ({ at })) }))).join(' ');

test('the log table shows consecutive slots up to the newest one on any node, including gaps', () => {
  expect(slotsOf(['0', '1'], [])).toBe('0 1 2 3 4');
  expect(slotsOf(['2', '9'], ['11'])).toBe('7 8 9 10 11');
});

test('protocols without numbered slots have no log table', () => {
  expect([slotsOf(['value']), slotsOf(['a.1', 'b.1']), slotsOf([])]).toEqual(['', '', '']);
});

test("a restored snapshot covers the slots that the node has not executed, and is one row of the node's card", () => {
  const cells = [{ at: '0', isExecuted: true }, { at: '1' }, { at: '3', isExecuted: true }];
  expect(['0', '1', '2', '3', '4'].filter((slot) => isRestored({ cells, restoredBelow: 3 }, slot))).toEqual(['1', '2']);
  expect(withSnapshotRow({ cells, restoredBelow: 3 }).map(({ at }) => at)).toEqual(['0–2', '3']);
});
