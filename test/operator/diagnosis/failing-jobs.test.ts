import type { JobStatus } from '@synod/core';
import { expect, test } from 'vitest';
import { statusText } from '../../../packages/operator/src/command/status-text.js';
import { findingsOf } from '../../../packages/operator/src/diagnosis/diagnosis.js';
import type { OperatorStatus } from '../../../packages/operator/src/status/status.js';
import { viewOf } from '../../../packages/operator/src/view/cluster-view.js';

/** Each argument is the view of one node, which has applied one slot more than the previous one. */
const reportOf = (...jobs: readonly JobStatus[]) => {
  const view = viewOf(
    jobs.map((job, applied) => {
      const node = 'abc'[applied] as string;
      const groups = { coordination: { roles: ['learner'], leader: 'a', applied, 'synod:jobs': [job] } };
      const status = { node, state: 'running', groups, peers: {}, counters: {}, warnings: [] } as unknown as OperatorStatus;
      return { place: { host: node, port: 7300, text: `${node}:7300` }, clock: { least: 0, most: 0 }, status };
    }),
  );
  const findings = findingsOf(view).filter(({ code }) => code === 'FAILING_JOB');
  return { findings, text: statusText(view, findings).join('\n') };
};

const failing: JobStatus = {
  kind: 'job',
  name: 'invoices',
  node: 'web',
  consecutiveFailures: 2,
  lastSuccessAt: Date.parse('2026-01-01'),
  lastFailureAt: Date.parse('2026-01-03'),
  nextDueAt: Number.MAX_SAFE_INTEGER,
};

test('a failing job is a finding until the most advanced replica reports a success', () => {
  const text =
    'job "invoices" has 2 consecutive failures, the last on web at 2026-01-03T00:00:00.000Z. Last success: 2026-01-01T00:00:00.000Z';
  expect(reportOf(failing)).toMatchObject({
    findings: [{ weight: 'work fails', text: `The ${text}.`, advice: expect.stringContaining('the log of web') }],
    text: expect.stringContaining(`coordination: ${text}`),
  });
  expect(reportOf(failing, { ...failing, consecutiveFailures: 0 })).toEqual({
    findings: [],
    text: expect.not.stringContaining('invoices'),
  });
});

test('a failing job that no instance runs any more is only a note', () => {
  expect(reportOf({ ...failing, nextDueAt: 0 }).findings).toMatchObject([{ weight: 'note' }]);
});
