import type { DisputeStatus } from '@synod/core';
import { expect, test } from 'vitest';
import { divergedReplicas } from '../../../packages/operator/src/diagnosis/divergence.js';
import type { OperatorStatus } from '../../../packages/operator/src/status/status.js';
import { viewOf } from '../../../packages/operator/src/view/cluster-view.js';

const replica = (node: string, agrees: boolean, nodeVersion = 'v24.1.0', timeZone = 'UTC') => ({ node, agrees, nodeVersion, timeZone });

const OPEN: DisputeStatus = { state: 'open', slot: 7, command: 'book', missing: [], replicas: [replica('a', true), replica('b', false)] };

/** The report of a node that has found only `rivals` to differ from it. */
const against = (rivals: readonly string[], changed: Partial<DisputeStatus> = {}): DisputeStatus => ({
  ...OPEN,
  replicas: ['a', 'b', 'c'].map((node) => replica(node, !rivals.includes(node))),
  ...changed,
});

/** Each argument is the report of one node. Their states have different digests. */
const findingsFor = (...reports: readonly DisputeStatus[]) =>
  divergedReplicas(
    viewOf(
      reports.map((dispute, i) => {
        const node = 'abc'[i] as string;
        const groups = {
          shop: { roles: ['learner'], leader: 'a', applied: 8, digests: [{ at: 8, digest: node }], 'synod:dispute': dispute },
        };
        const status = { node, state: 'running', groups, peers: {}, counters: {}, warnings: [] } as unknown as OperatorStatus;
        return { place: { host: node, port: 7300, text: `${node}:7300` }, clock: { least: 0, most: 0 }, status };
      }),
    ),
  );

test('a dispute is one finding, which names the command and the nodes', () => {
  const text =
    'The command "book" wrote data that differs between a and b, in slot 7 of group shop. A result is sent only once a majority agrees on it.';
  const fromB = { ...OPEN, replicas: [replica('a', false), replica('b', true)] };
  expect(findingsFor(OPEN, fromB)).toMatchObject([{ code: 'WRITES_DISPUTED', weight: 'slow', text, nodes: ['a', 'b'], groups: ['shop'] }]);
});

test('a dispute names only the pairs of nodes that are reported to differ in its slot', () => {
  const earlier = against(['c'], { state: 'resolved', slot: 3 });
  const pairsIn = (...reports: readonly DisputeStatus[]) => /differs (.*), in slot 7/.exec(findingsFor(...reports)[0]?.text ?? '')?.[1];
  expect(pairsIn(earlier, earlier, against(['a']))).toBe('between a and c');
  expect(pairsIn(against(['c']), against(['c']), against(['a']))).toBe('between a and c, and between b and c');
  expect(pairsIn(against(['b', 'c']))).toBe('between a and b, and between a and c');
  expect(pairsIn(against([]))).toBe('between replicas');
});

test('a dispute names the versions of Node.js and the time zones that differ', () => {
  const replicas = [replica('a', true), replica('b', false, 'v20.20.0'), replica('c', true, 'v24.1.0', 'Asia/Tokyo')];
  const [finding] = findingsFor({ ...OPEN, replicas });
  expect(finding?.text).toContain('The version of Node.js differs: v24.1.0 on a and c; v20.20.0 on b.');
  expect(finding?.text).toContain('The time zone differs: UTC on a and b; Asia/Tokyo on c.');
  expect(finding?.advice).toContain('the same TZ');
});

test('the most severe report decides, and names the replica that is needed', () => {
  expect(findingsFor(OPEN, { ...OPEN, state: 'blocked', missing: ['c'] })).toMatchObject([
    {
      code: 'REPLICAS_DISAGREE',
      weight: 'nothing commits',
      advice: expect.stringMatching(/^Start c\..* one correct program .*"synod repair/),
    },
  ]);
  expect(findingsFor({ ...OPEN, state: 'refusing' }, OPEN)).toMatchObject([{ code: 'NONDETERMINISTIC_COMMAND', weight: 'work fails' }]);
});

test('a resolved dispute is only a note, which promises nothing about acknowledged writes', () => {
  expect(findingsFor({ ...OPEN, state: 'resolved' })).toMatchObject([
    { code: 'WRITES_DISPUTED', weight: 'note', text: expect.not.stringContaining('acknowledged') },
  ]);
});
