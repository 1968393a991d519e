import { type Logger, silentLogger } from '@synod/core';
import { DropCounter } from '@synod/core/transport';
import { expect, onTestFinished, test, vi } from 'vitest';
import { PROBE_TIMEOUT_MS } from '../../packages/transport-zmq/src/identity-probe.js';
import { RefusalLog } from '../../packages/transport-zmq/src/refusal-log.js';

const made = () => {
  const reported: unknown[] = [];
  const lines: string[] = [];
  const warn: Logger['warn'] = (message) => lines.push(message);
  const tally = new DropCounter((status) => reported.push(status));
  return { refusals: new RefusalLog(tally, { ...silentLogger, warn }), tally, reported, lines };
};

test('a refusal is counted each time, and logged once for each reason and key', () => {
  const { refusals, tally, reported, lines } = made();
  for (let i = 0; i < 10; i++) for (const key of ['one', 'two']) refusals.record('at clientBind: a key', key);
  tally.close();
  expect(reported).toEqual([
    { status: 'refused', reason: 'at clientBind: a key (20 times)', repeated: { reason: 'at clientBind: a key', count: 20 } },
  ]);
  expect(lines).toEqual(Array(2).fill('transport-zmq: refused at clientBind: a key'));
});

test('refusals are only counted after 1,000 distinct keys have been logged', () => {
  const { refusals, tally, reported, lines } = made();
  for (let i = 0; i < 5_000; i++) refusals.record('at clientBind: a key', `${i}`);
  tally.close();
  expect(reported).toEqual([
    { status: 'refused', reason: 'at clientBind: a key (5000 times)', repeated: { reason: 'at clientBind: a key', count: 5000 } },
  ]);
  expect(lines).toHaveLength(1_001);
  expect(lines.at(-1)).toContain('only counted');
});

test('failed handshakes around an identity probe are not reported, but later ones are', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { refusals, tally, reported, lines } = made();
  refusals.recordUnlessProbed('before');
  vi.advanceTimersByTime(PROBE_TIMEOUT_MS - 1);
  refusals.onProbed();
  vi.advanceTimersByTime(PROBE_TIMEOUT_MS - 1);
  refusals.recordUnlessProbed('after');
  vi.advanceTimersByTime(1);
  for (let i = 0; i < 3; i++) refusals.recordUnlessProbed('later');
  vi.advanceTimersByTime(PROBE_TIMEOUT_MS);
  tally.close();
  expect(lines).toEqual(['transport-zmq: refused later']);
  expect(reported).toMatchObject([{ repeated: { reason: 'later', count: 3 } }]);
});

test('an unexplained failure can be reported before its delay ends, and is counted once', () => {
  const { refusals, tally, reported, lines } = made();
  refusals.recordUnlessProbed('modified');
  refusals.recordDeferred();
  expect(lines).toEqual(['transport-zmq: refused modified']);
  refusals.recordDeferred();
  tally.close();
  expect(reported).toMatchObject([{ status: 'refused', reason: 'modified' }]);
});
