import { describeStep, span } from './step.js';
import type { Finding, Schedule } from './task.js';

/** Formats a finding: the steps as text, followed by a test that replays them. */
export const reportOf = ({ rule, what, schedule, before, took, mayBeLonger, saved }: Finding, planted?: string): string => {
  const { protocol, nodes, steps } = schedule;
  return [
    `FOUND after ${span(Math.round(took / 1000) * 1000)}: ${what}`,
    '',
    `${protocol} on ${nodes} nodes, ${steps.length} of ${before} steps${mayBeLonger ? ' (shrinking ran out of time)' : ''}:`,
    ...steps.map((step, i) => `${String(i + 1).padStart(4)}. ${describeStep(step)}`),
    '',
    ...(saved === undefined ? [] : [saved, '']),
    `As a test, for test/simulation${planted === undefined ? '' : `; it fails with ${planted} planted`}:`,
    '',
    testOf(schedule, rule),
  ].join('\n');
};

const testOf = ({ protocol, nodes, seed, steps }: Schedule, rule: string): string => `import { expect, test } from 'vitest';
import { replaySchedule } from '../simulator/src/explore/replay-schedule.js';
import type { Step } from '../simulator/src/explore/step.js';

test('${rule} holds in this schedule', async () => {
  const steps: readonly Step[] = [
${steps.map((step) => `    ${JSON.stringify(step)},`).join('\n')}
  ];
  expect(await replaySchedule({ protocol: '${protocol}', nodes: ${nodes}, seed: ${seed}, steps })).toBeUndefined();
});`;
