import { expect, test } from 'vitest';
import { EventReporter } from '../../../../packages/core/src/operations/monitoring/event-reporter.js';

test('an unresponsive leader of many groups is logged once, and again if the problem persists', () => {
  const lines: string[] = [];
  const log = (line: string): void => void lines.push(line);
  const reports = new EventReporter({ debug: log, info: log, warn: log, error: log });
  const events: string[] = [];
  reports.events$.subscribe(({ group }) => events.push(String(group)));
  const at = (now: number): void => {
    for (const group of ['one', 'two', 'three'])
      reports.emitRoleNotice({ event: 'served through another', group, node: 'b', reason: 'leader c does not answer' }, now);
  };
  at(0);
  at(10_000);
  expect([events.length, lines]).toEqual([6, ['leader c does not answer']]);
  at(40_000);
  expect(lines).toHaveLength(2);
});
