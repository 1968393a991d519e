import { forNodeCron } from '@synod/coordination';
import { createTask } from 'node-cron';
import { expect, test } from 'vitest';
import { eventually } from './fake-timers.js';
import { instances } from './instances.js';

test('each run of a node-cron task executes on only one of three instances', async () => {
  const runs: string[] = [];
  const skipped: string[] = [];
  const tasks = (await instances()).map(({ coordinator }) => {
    const task = createTask('* * * * * *', ({ date }) => void runs.push(date.toISOString()), {
      name: 'backup',
      distributed: true,
      runCoordinator: forNodeCron(coordinator),
    });
    task.on('execution:skipped', ({ reason }) => void skipped.push(reason as string));
    return task;
  });
  for (const task of tasks) task.start();
  await eventually(() => expect(skipped.length).toBeGreaterThanOrEqual(4));
  await eventually(() => expect(runs.length).toBeGreaterThanOrEqual(2));
  for (const task of tasks) task.destroy();
  expect(new Set(runs).size).toBe(runs.length);
  expect(new Set(skipped)).toEqual(new Set(['not-elected']));
});
