import type { NodeEvent } from '@synod/core';
import type { Certificate } from '@synod/core/transport';
import { expect, test } from 'vitest';
import { CertificateMonitor } from '../../../../packages/core/src/operations/monitoring/certificate-monitor.js';

const DAY = 24 * 3_600_000;
const START = Date.parse('2026-05-01T00:00Z');

/** A monitor with one certificate. `at` sets the time, and returns the new events. */
const node = (first: Pick<Certificate, 'from' | 'until'>) => {
  let [now, certificate] = [START, { name: 'tls.cert', ...first }];
  const events: NodeEvent[] = [];
  const record = (event: NodeEvent): void => void events.push(event);
  const watch = new CertificateMonitor('a', [() => [certificate]], { now: () => now }, { emit: record, warn: record });
  const at = (time: number, renewed?: Pick<Certificate, 'from' | 'until'>): readonly (string | undefined)[] => {
    now = time;
    if (renewed !== undefined) certificate = { ...certificate, ...renewed };
    watch.check(now);
    return events.splice(0).map(({ event, reason }) => `${event}: ${reason}`);
  };
  return { at, warning: () => watch.all[0]?.warning };
};

test('a certificate causes a daily warning from two weeks before it expires until it is renewed', () => {
  const { at, warning } = node({ from: START, until: START + 90 * DAY });
  expect([at(START), at(START + 75 * DAY), warning()]).toEqual([[], [], undefined]);
  const then = 'from then on new TLS connections fail, and dropped connections cannot be reopened. Renew it before then';
  const reason = `node a has a certificate, tls.cert, that expires in 13 days, on 2026-07-30 00:00 UTC: ${then}`;
  expect(at(START + 76.5 * DAY)).toEqual([`certificate runs out: ${reason}`]);
  expect(warning()).toBe(reason);
  expect(at(START + 77 * DAY)).toEqual([]);
  expect(at(START + 77.6 * DAY)).toEqual([expect.stringContaining('in 12 days')]);
  expect(at(START + 78 * DAY, { from: START + 78 * DAY, until: START + 168 * DAY })).toEqual(['certificate right again: undefined']);
  expect(warning()).toBeUndefined();
});

test('a certificate that has expired or is not yet valid is reported at once', () => {
  expect(node({ from: START - DAY, until: START }).at(START)).toEqual([expect.stringContaining('expired on 2026-05-01 00:00 UTC')]);
  expect(node({ from: START + 1, until: START + DAY }).at(START)).toEqual([
    expect.stringMatching(/is not valid until.*this machine's clock/),
  ]);
});

test('the status reports an unusable replacement certificate, and that a restart would fail', () => {
  const notReplaced = 'tls.key and tls.cert do not belong together';
  const known = { name: 'tls.cert', from: START, until: START + 90 * DAY, notReplaced };
  const watch = new CertificateMonitor('a', [() => [known]], { now: () => START }, { emit: () => {}, warn: () => {} });
  watch.check(START);
  expect(watch.all[0]?.warning).toMatch(
    /^node a cannot use its new certificates: tls\.key and tls\.cert do not belong together\. .* expire on 2026-07-30 .*would fail to restart/,
  );
});

test('a certificate that is renewed daily causes a warning only when a renewal is overdue', () => {
  const { at } = node({ from: START, until: START + DAY });
  expect(at(START)).toEqual([expect.stringContaining('expires in 24 hours')]);
  expect(at(START + 0.5 * DAY, { from: START + 0.5 * DAY, until: START + 1.5 * DAY })).toEqual(['certificate right again: undefined']);
  expect(at(START + DAY)).toEqual([]);
  expect(at(START + 1.3 * DAY)).toEqual([expect.stringContaining('expires in 4 hours')]);
});
