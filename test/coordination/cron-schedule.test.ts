import { Coordinator, LockClient } from '@synod/coordination';
import { silentLogger } from '@synod/core';
import { describe, expect, test, vi } from 'vitest';
import { CronSchedule } from '../../packages/coordination/src/cron-schedule.js';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';
import { FakeGroup } from './fake-group.js';
import { fakeClocks } from './fake-timers.js';

const HOUR = 3_600_000;

test('two schedules under one name at two instances both run', async () => {
  fakeClocks();
  vi.setSystemTime(new Date('2026-06-01T00:00Z'));
  const group = new FakeGroup(new LockTableV2());
  const runs: string[] = [];
  const every = (holder: string, schedule: string) => {
    const coordinator = new Coordinator(new LockClient(group.client(), holder), silentLogger);
    return coordinator.every(schedule, 'report', ({ due }) => void runs.push(`${holder} ${due.toISOString().slice(0, 16)}`));
  };
  const jobs = [every('old', '0 3 * * *'), every('new', '0 4 * * *')];
  await vi.advanceTimersByTimeAsync(29 * HOUR);
  const stopped = Promise.all(jobs.map((job) => job.stop()));
  await vi.advanceTimersByTimeAsync(100);
  await stopped;
  expect(runs).toEqual(['old 2026-06-01T03:00', 'new 2026-06-01T04:00', 'old 2026-06-02T03:00', 'new 2026-06-02T04:00']);
});

describe('with daylight saving time', () => {
  const due = (schedule: string, after: string, count: number): readonly string[] => {
    const times = new CronSchedule(schedule, 'Europe/Berlin');
    const all: number[] = [];
    for (let time = Date.parse(after); all.length < count; all.push(time)) time = times.next(time)!;
    return all.map((time) => new Date(time).toISOString().slice(5, 16));
  };

  test('a job that is due in the skipped hour runs at the next valid time', () => {
    expect(due('30 2 * * *', '2026-03-28T12:00Z', 2)).toEqual(['03-29T01:00', '03-30T00:30']);
  });

  test('a job that is due in the repeated hour runs only the first time', () => {
    expect(due('30 2 * * *', '2026-10-24T12:00Z', 2)).toEqual(['10-25T00:30', '10-26T01:30']);
  });

  test('an hourly job keeps running every hour', () => {
    expect(due('0 * * * *', '2026-10-24T23:30Z', 3)).toEqual(['10-25T00:00', '10-25T01:00', '10-25T02:00']);
    expect(due('0 * * * *', '2026-03-28T23:30Z', 3)).toEqual(['03-29T00:00', '03-29T01:00', '03-29T02:00']);
  });
});

test('a schedule that is never due is refused, unlike one that is rare or has ended', () => {
  expect(() => new CronSchedule('0 0 30 2 *', 'UTC')).toThrow(
    expect.objectContaining({ code: 'BAD_SCHEDULE', message: expect.stringContaining('never due') }),
  );
  expect(new CronSchedule('0 0 29 2 *', 'UTC').next(0)).toBe(Date.UTC(1972, 1, 29));
  expect(new CronSchedule('0 0 0 1 1 * 2020', 'UTC').next(Date.UTC(2021))).toBeUndefined();
});
