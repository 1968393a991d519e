import type { WriteTurnStatus } from '@synod/core';
import { expect, test } from 'vitest';
import { statusText } from '../../../packages/operator/src/command/status-text.js';
import { findingsOf } from '../../../packages/operator/src/diagnosis/diagnosis.js';
import type { OperatorStatus } from '../../../packages/operator/src/status/status.js';
import { viewOf } from '../../../packages/operator/src/view/cluster-view.js';

/** Each argument is the view of one node, which has applied one slot more than the previous one. */
const reportOf = (...turns: readonly (WriteTurnStatus | undefined)[]) => {
  const view = viewOf(
    turns.map((writeTurn, applied) => {
      const node = 'abc'[applied] as string;
      const groups = { shop: { roles: ['learner'], leader: 'a', applied, writeTurn } };
      const status = { node, state: 'running', groups, peers: {}, counters: {}, warnings: [] } as unknown as OperatorStatus;
      return { place: { host: node, port: 7300, text: `${node}:7300` }, clock: { least: 0, most: 0 }, status };
    }),
  );
  const findings = findingsOf(view).filter(({ code }) => code === 'LONG_WRITE_TURN');
  return { findings, text: statusText(view, findings).join('\n') };
};

test('the status names the holder of the write turn, and a long turn is a finding', () => {
  const short = { holder: 'b', heldMs: 20, waiting: [] };
  expect(reportOf(short)).toEqual({ findings: [], text: expect.stringContaining('shop: b has held the write turn for 20') });
  const long = { holder: 'b', heldMs: 3000, waiting: ['a'] };
  expect(reportOf(short, long).findings).toMatchObject([{ weight: 'slow', nodes: ['b'], groups: ['shop'] }]);
  expect(reportOf(long, undefined)).toEqual({ findings: [], text: expect.not.stringContaining('write turn') });
});
