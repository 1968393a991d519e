import { forNodeCron } from '@synod/coordination';
import { createTask } from 'node-cron';
import { expect, test, vi } from 'vitest';
import { instances } from './instances.js';

test('tasks of node-cron run on one of three instances each time', async () => {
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
  await vi.waitFor(() => expect(skipped.length).toBeGreaterThanOrEqual(4), { timeout: 60_000 });
  await expect.poll(() => runs.length).toBeGreaterThanOrEqual(2);
  for (const task of tasks) task.destroy();
  expect(new Set(runs).size).toBe(runs.length);
  expect(new Set(skipped)).toEqual(new Set(['not-elected']));
});
