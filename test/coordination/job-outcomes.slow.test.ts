import { AsyncLocalStorage } from 'node:async_hooks';
import { coordination, type JobContext } from '@synod/coordination';
import type { Node } from '@synod/core';
import { expect, onTestFinished, test } from 'vitest';
import { RETENTION_MS } from '../../packages/coordination/src/completed-runs.js';
import { LockTable } from '../../packages/coordination/src/lock-table.js';
import { METRICS, type ScalarMetric } from '../../packages/operator/src/metrics/catalogue.js';
import { clusterOnFakeTimers, eventually, sleep } from './fake-timers.js';
import { instances, untilQueuesAreSupported } from './instances.js';

const EVERY_SECOND = '* * * * * *';
const jobsOf = (node: Node) => node.status().groups.coordination?.['synod:jobs'];
const fail = (): never => {
  throw new Error('the password is hunter2');
};

test("a client's failing job shows in the status and the metrics of the members, until it succeeds", async () => {
  const jobs = coordination();
  const cluster = clusterOnFakeTimers({ parts: [jobs] });
  const [a, , , web] = await Promise.all([
    cluster.startAsync('a'),
    cluster.startAsync('b'),
    cluster.startAsync('c'),
    cluster.startAsync('web'),
  ]);
  let work = (): void => {};
  web.of(jobs).every(EVERY_SECOND, 'invoices', () => work());
  await eventually(() => expect(jobsOf(a)).toMatchObject([{ kind: 'job', name: 'invoices', consecutiveFailures: 0 }]));
  const lastSuccessAt = jobsOf(a)?.[0]?.lastSuccessAt as number;

  work = fail;
  await eventually(() => expect(jobsOf(a)).toMatchObject([{ node: 'web', consecutiveFailures: 3, lastSuccessAt }]));
  expect(JSON.stringify(a.status())).not.toContain('hunter2');
  const metrics = METRICS.filter(({ name }) => name.startsWith('synod_job_')) as ScalarMetric[];
  const labels = { group: 'coordination', kind: 'job', name: 'invoices' };
  expect(metrics.flatMap((metric) => metric.read({ status: a.status(), measures: a.measures() }))).toEqual([
    { labels, value: 3 },
    { labels, value: lastSuccessAt / 1000 },
  ]);

  work = () => {};
  await eventually(() => expect(jobsOf(a)?.[0]?.consecutiveFailures).toBe(0));
  expect(jobsOf(a)?.[0]?.lastSuccessAt).toBeGreaterThan(lastSuccessAt);
});

test.each([
  ['returns', () => {}],
  ['keeps running', () => new Promise<void>(() => {})],
])("a singleton's failures add up across instances, and end once its work %s", async (_, succeed) => {
  const all = await instances();
  await untilQueuesAreSupported(all);
  let starts = 0;
  for (const { coordinator } of all) coordinator.singleton('mailer', () => (++starts <= 4 ? fail() : succeed()));
  await eventually(() => expect(jobsOf(all[0].node)).toMatchObject([{ kind: 'singleton', name: 'mailer', consecutiveFailures: 4 }]));
  await eventually(() => expect(jobsOf(all[0].node)).toMatchObject([{ consecutiveFailures: 0, lastSuccessAt: expect.any(Number) }]));
});

test.each([
  [2, 0],
  [9, 1],
])(
  'a job with 2 retries that throws %i times makes 3 attempts with a backoff, and has %i failures',
  async (throws, consecutiveFailures) => {
    const all = await instances();
    await untilQueuesAreSupported(all);
    const delays: number[] = [];
    const work = ({ due }: JobContext) => delays.push(Math.round((Date.now() - due.getTime()) / 1000)) <= throws && fail();
    for (const { coordinator } of all) coordinator.every('10 * * * * *', 'report', work, { retries: 2 });
    await eventually(() => expect(jobsOf(all[0].node)).toMatchObject([{ consecutiveFailures }]));
    await sleep(5000);
    expect(delays).toEqual([0, 1, 3]);
  },
);

test('a stop between two attempts is no failure, and releases the lock', async () => {
  const [a, b] = await instances();
  await untilQueuesAreSupported([a, b]);
  const standby = a.coordinator.every('10 * * * * *', 'report', fail, { retries: 10 });
  await eventually(() => expect(a.log.join()).toContain('attempt 2 of 11 failed'));
  await standby.stop();
  expect([jobsOf(a.node), await b.coordinator.holderOf('every', 'report')]).toEqual([undefined, undefined]);
});

test.each([-1, 1.5, 11, Number.POSITIVE_INFINITY, '3'])('retries: %s is refused', async (retries) => {
  const [{ coordinator }] = await instances();
  expect(() => coordinator.every(EVERY_SECOND, 'report', fail, { retries: retries as number })).toThrow('a whole number from 0 to 10');
});

test('work and the listeners of its signal run in the context in which it was registered', async () => {
  const user = new AsyncLocalStorage<string>();
  onTestFinished(() => user.disable());
  const [{ coordinator, node }] = await instances();
  const seen: Record<string, unknown[]> = { lock: [], singleton: [], job: [] };
  const workOf = (name: string) => (turn: Pick<JobContext, 'signal'>) =>
    new Promise((resolve) => {
      seen[name]?.push(user.getStore());
      turn.signal.addEventListener('abort', () => resolve(seen[name]?.push(user.getStore())));
    });
  const locked = user.run('ada', () => coordinator.lock('x', workOf('lock')));
  user.run('bob', () => coordinator.singleton('x', workOf('singleton')));
  user.run('eve', () => coordinator.every(EVERY_SECOND, 'x', workOf('job')));
  await eventually(() => expect(Object.values(seen).flat()).toHaveLength(3));
  await Promise.all([locked, user.run('operator', () => node.stop())]);
  expect(seen).toEqual({ lock: ['ada', 'ada'], singleton: ['bob', 'bob'], job: ['eve', 'eve'] });
});

test('outcomes survive a snapshot, last until a week after the next run is due, and the status lists the failing ones first', () => {
  const table = new LockTable();
  table.legacyReplay.setFormat(11);
  const monthMs = 4 * RETENTION_MS;
  for (let token = 1; token <= 600; token++) {
    const [lock, at] = [`job/tenant/${token}`, { index: 0, time: 0 }];
    table.apply({ do: 'acquire', lock, holder: 'a/1', lease: 100 }, at);
    table.apply({ do: 'release', lock, token, outcome: token === 600 ? { hasFailed: true, nextInMs: monthMs } : { hasFailed: false } }, at);
  }
  const copy = new LockTable();
  copy.restore(table.snapshot());
  expect([...copy.snapshot()]).toEqual([...table.snapshot()]);
  const namesAt = (time: number) => {
    copy.apply({ do: 'expire', elapsed: [] }, { index: 1, time });
    return copy.jobStatuses()?.map(({ name }) => name);
  };
  expect(namesAt(RETENTION_MS - 1)).toEqual(['tenant/600', ...Array.from({ length: 99 }, (_, i) => `tenant/${i + 1}`)]);
  expect(namesAt(monthMs + RETENTION_MS - 1)).toEqual(['tenant/600']);
  expect(namesAt(monthMs + RETENTION_MS)).toBeUndefined();
});
