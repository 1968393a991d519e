import { DropCounter, type TransportStatus } from '@synod/core/transport';
import { VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';

const setup = () => {
  const scheduler = new VirtualTimeScheduler();
  const reports: TransportStatus[] = [];
  return { scheduler, reports, tally: new DropCounter((status) => reports.push(status), scheduler) };
};

test('drops within a second are reported once per node and reason, with their count', () => {
  const { scheduler, reports, tally } = setup();
  tally.dropped('a', 'queue full');
  tally.dropped('a', 'queue full', 3);
  tally.dropped('a', 'frame too large');
  tally.dropped('b', 'queue full');
  expect(reports).toEqual([]);
  scheduler.flush();
  expect(scheduler.now()).toBe(1_000);
  expect(reports).toEqual([
    { status: 'dropped', node: 'a', count: 4, reason: 'queue full' },
    { status: 'dropped', node: 'a', count: 1, reason: 'frame too large' },
    { status: 'dropped', node: 'b', count: 1, reason: 'queue full' },
  ]);
});

test('repeated refusals are reported with their count', () => {
  const { scheduler, reports, tally } = setup();
  tally.refused('noise');
  tally.refused('noise');
  tally.refused('other noise');
  scheduler.flush();
  expect(reports).toEqual([
    { status: 'refused', reason: 'noise (2 times)', repeated: { reason: 'noise', count: 2 } },
    { status: 'refused', reason: 'other noise' },
  ]);
});

test('a count restarts after it was reported', () => {
  const { scheduler, reports, tally } = setup();
  tally.dropped('a', 'queue full');
  scheduler.flush();
  tally.dropped('a', 'queue full');
  scheduler.flush();
  expect(reports).toEqual(Array(2).fill({ status: 'dropped', node: 'a', count: 1, reason: 'queue full' }));
});

test('drops for a forgotten node are not reported', () => {
  const { scheduler, reports, tally } = setup();
  for (const node of ['a', 'b']) tally.dropped(node, 'queue full');
  tally.forget('a');
  scheduler.flush();
  expect(reports).toMatchObject([{ node: 'b' }]);
});

test('closing reports the pending counts, and nothing afterwards', () => {
  const { scheduler, reports, tally } = setup();
  tally.dropped('a', 'queue full');
  tally.close();
  expect(reports).toHaveLength(1);
  tally.dropped('a', 'queue full');
  scheduler.flush();
  expect(reports).toHaveLength(1);
});
