import { Coordinator, LockClient } from '@synod/coordination';
import { silentLogger } from '@synod/core';
import { beforeEach, expect, test, vi } from 'vitest';
import { LockTable } from '../../packages/coordination/src/lock-table.js';
import { fakeClocks } from './fake-timers.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const TODAY = Date.parse('2026-06-01T00:00:30Z');

beforeEach(() => {
  fakeClocks();
  vi.setSystemTime(TODAY);
});

const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms);

/** A table whose log time never goes back, with instances that run a job each minute. */
const cluster = (lag = 0) => {
  const table = new LockTable();
  let time = 0;
  const submit = async (command: Parameters<LockTable['apply']>[0]) =>
    table.apply(command, { index: 0, time: (time = Math.max(time, Date.now() - lag)) });
  const client = { submit } as unknown as ConstructorParameters<typeof LockClient>[0];
  const instance = (holder: string) => {
    const [runs, warnings]: [number[], string[]] = [[], []];
    const coordinator = new Coordinator(new LockClient(client, holder), { ...silentLogger, warn: (line) => void warnings.push(line) });
    const job = coordinator.every('* * * * *', 'cleanup', ({ due }) => void runs.push(due.getTime()));
    return { runs, warnings, stop: () => job.stop() };
  };
  return { submit, instance };
};

/** Runs the job once with a clock that is `ahead` ms too far, then corrects the clock. */
const afterWrongDate = async (ahead: number) => {
  const group = cluster();
  vi.setSystemTime(TODAY + ahead);
  const first = group.instance('a/1');
  await advance(MINUTE);
  expect(first.runs).toHaveLength(1);
  vi.setSystemTime(TODAY);
  return { ...group, first };
};

test('a job runs although log time is a month ahead', async () => {
  const { submit, instance } = cluster();
  vi.setSystemTime(TODAY + 30 * DAY);
  await submit({ do: 'acquire', lock: 'other', holder: 'a/1', lease: 1 });
  vi.setSystemTime(TODAY);
  const { runs } = instance('a/2');
  await advance(3 * MINUTE);
  expect(runs).toHaveLength(3);
});

test.each([HOUR, 30 * DAY])('a job that ran %i ms ahead continues when the clock of its process is set back', async (ahead) => {
  const { first } = await afterWrongDate(ahead);
  await advance(2 * MINUTE);
  // It notices when its timer fires, after half a minute.
  expect(first.runs.slice(1)).toEqual([TODAY + 90_000]);
  expect(first.warnings).toEqual([expect.stringContaining('the clock was set back')]);
});

test('a job that ran ahead continues at once after a restart of its node', async () => {
  const { first, instance } = await afterWrongDate(30 * DAY);
  await first.stop();
  const { runs } = instance('a/2');
  await advance(2 * MINUTE);
  expect(runs).toHaveLength(2);
});

test('another node skips two runs with a warning, and then takes over', async () => {
  const { first, instance } = await afterWrongDate(30 * DAY);
  await first.stop();
  const { runs, warnings } = instance('b/1');
  await advance(4 * MINUTE);
  expect(runs).toHaveLength(2);
  expect(warnings).toEqual([expect.stringMatching(/job "cleanup" skips its run of 2026-06-01T00:01.* the run of 2026-07-01T00:01/)]);
});

test('one instance whose clock is a month behind repeats no run', () => {
  const table = new LockTable();
  const granted: string[] = [];
  for (let time = TODAY; time < TODAY + 10 * HOUR; time += HOUR)
    for (const [holder, now] of [
      ['slow/1', time - 30 * DAY],
      ['right/1', time],
      ['slow/1', time - 30 * DAY],
    ] as const) {
      const result = table.apply({ do: 'acquire', lock: 'job', holder, lease: 1000, run: now, now }, { index: 0, time });
      if (result.is !== 'granted') continue;
      granted.push(holder);
      table.apply({ do: 'release', lock: 'job', token: result.token, run: now }, { index: 0, time });
    }
  // The slow instance gets only the first run, when the job had never run.
  expect(granted).toEqual(['slow/1', ...Array(10).fill('right/1')]);
});

test('a job runs by log time if that is a month behind, with one warning', async () => {
  const { runs, warnings } = cluster(30 * DAY).instance('a/1');
  await advance(4 * MINUTE);
  expect(runs.length).toBeGreaterThanOrEqual(3);
  expect(warnings).toEqual([expect.stringContaining('job "cleanup" is scheduled by log time')]);
});

test('a run that is more than a week old is skipped with a warning', async () => {
  const { runs, warnings } = cluster().instance('a/1');
  await advance(1);
  vi.setSystemTime(TODAY + 8 * DAY);
  await advance(40_000);
  expect(runs.map((due) => due - 8 * DAY)).toEqual([TODAY - 30_000, TODAY + 30_000]);
  expect(warnings).toEqual([expect.stringContaining('more than a week ago')]);
});

test('the name of a job is forgotten a week after its last run', () => {
  const table = new LockTable();
  const size = () => [...table.snapshot()].reduce((sum, piece) => sum + piece.length, 0);
  const ask = (lock: string, time: number) => table.apply({ do: 'acquire', lock, holder: 'a/1', lease: 1, run: TODAY }, { index: 0, time });
  for (let token = 1; token <= 100; token++) {
    ask(`job/${token}`, TODAY);
    table.apply({ do: 'release', lock: `job/${token}`, token, run: TODAY }, { index: 0, time: TODAY });
  }
  expect(ask('job/1', TODAY + 6 * DAY)).toEqual({ is: 'done' });
  expect(size()).toBeGreaterThan(1000);
  ask('job/other', TODAY + 7 * DAY);
  expect(size()).toBeLessThan(200);
});
