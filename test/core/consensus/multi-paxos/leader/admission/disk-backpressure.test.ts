import { describe, expect, test } from 'vitest';
import { DiskBackpressure } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/admission/disk-backpressure.js';
import { fastPaxosLog } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';
import { batchRequest, Phase2Bench } from '../phase-2-bench.js';

/** Makes the disks of exactly these nodes nearly full. */
const fill = (t: ScriptedCluster, ...nodes: string[]): ScriptedCluster => {
  for (const node of ['A', 'B', 'C']) t.disk(node).free = nodes.includes(node) ? 0 : Number.POSITIVE_INFINITY;
  return t.runFor(200);
};

const codeOf = (t: ScriptedCluster, ticket: number): unknown => (t.outcomeOf(ticket) as { code?: string } | undefined)?.code;

describe('when the disks of a majority are nearly full', () => {
  test('every node refuses commands and names the full disks, while reads and elections continue', () => {
    const t = fill(ScriptedCluster.withLeader('A', ['A', 'B']), 'B', 'C');
    expect(t.events).toContainEqual(expect.objectContaining({ node: 'A', event: 'disks full', nodes: ['B', 'C'] }));
    // Each proposer may send one more command before it is refused.
    for (const node of ['A', 'B']) t.submit(node, `${node} did not know`);
    t.runFor(100);
    const refused = ['A', 'B'].map((node) => t.submit(node, 'too much'));
    const read = t.query('B');
    t.runFor(100);
    expect(refused.map((ticket) => codeOf(t, ticket))).toEqual(['NO_ROOM', 'NO_ROOM']);
    expect((t.outcomeOf(refused[0] as number) as Error).message).toContain('the disks of B, C are nearly full');
    expect(t.outcome(read)).toBeDefined();
    t.elect('B').runFor(200);
    const [late, again] = [t.submit('C', 'too much'), t.query('C')];
    t.runFor(100);
    expect([codeOf(t, late), t.outcome(again)]).toEqual(['NO_ROOM', t.outcome(read)]);
    expect(t.applied('B')).not.toContain('too much');
  });

  test('commands are accepted again automatically once there is space', () => {
    const t = fill(ScriptedCluster.withLeader('A'), 'A', 'B', 'C');
    t.submit('A', 'the last');
    t.runFor(100);
    expect(codeOf(t, t.submit('A', 'refused'))).toBe('NO_ROOM');
    fill(t, 'A').runFor(600);
    const taken = t.submit('A', 'taken');
    t.runFor(100);
    expect(t.events).toContainEqual({ node: 'A', event: 'disks have room' });
    expect(t.outcome(taken)).toBeTypeOf('number');
    expect(t.applied('B').slice(-2)).toEqual(['the last', 'taken']);
  });

  test('a proposer that misses or does not understand the refusal cannot fill them', () => {
    const t = fill(ScriptedCluster.withLeader('A', ['B'], { options: { window: { slots: 1024, bytes: 4000 } } }), 'A', 'B');
    const before = t.applied('A').length;
    for (let i = 0; i < 20; i++) {
      t.submit('B', `${i} ${'x'.repeat(200)}`);
      t.wait(6).deliver('B→A', 'request').lose('A→B', 'synod:diskFull').deliverAll();
    }
    expect(t.applied('A')).toHaveLength(before + 4);
  });
});

test('one full disk of three blocks no commands, unless another node is down', () => {
  const t = fill(ScriptedCluster.withLeader('A'), 'B');
  const taken = t.submit('A', 'taken');
  t.runFor(100);
  expect(t.outcome(taken)).toBeTypeOf('number');
  t.crash('C').runFor(2000);
  t.submit('A', 'before the refusal');
  t.runFor(100);
  const refused = t.submit('A', 'refused');
  t.runFor(100);
  expect((t.outcomeOf(refused) as Error).message).toContain('the disks of B are nearly full');
});

test('under Fast Paxos a proposer that goes straight to the acceptors is refused too', () => {
  const t = fill(ScriptedCluster.withLeader('A', ['B'], { protocol: fastPaxosLog() }), 'A', 'B', 'C');
  t.submit('B', 'before the refusal');
  t.runFor(100);
  const [refused, read] = [t.submit('B', 'refused'), t.query('B')];
  t.runFor(100);
  expect([codeOf(t, refused), t.outcome(read)]).toEqual(['NO_ROOM', expect.anything()]);
});

describe('when disk space is low', () => {
  const filled = (free: number): ScriptedCluster => {
    const options = { snapshot: { slots: 1_000_000, bytes: 65_536 }, logBytes: 1 << 20 };
    const t = ScriptedCluster.withLeader('A', ['A'], { options });
    for (let i = 0; i < 200; i++) {
      t.submit('A', 'x');
      t.deliverAll();
    }
    t.runFor(1500);
    expect(t.gauges('B', 'acceptor').truncatedBelow).toBe(0);
    for (const node of ['A', 'B', 'C']) t.disk(node).free = free;
    return t.runFor(3000);
  };

  test('the log is truncated immediately, even without further commands', () => {
    const t = filled(30_000);
    expect(t.gauges('B', 'acceptor').truncatedBelow).toBeGreaterThan(200);
    expect([...t.disk('B').recovered('log/acceptor').records].length).toBeLessThan(10);
  });
});

test('while disks are full, no session is opened, and a proposer that has not been refused yet may send one command', () => {
  const { context } = new Phase2Bench('a');
  const disks = new DiskBackpressure(context);
  for (const node of ['b', 'c']) disks.onDiskFull({ kind: 'synod:diskFull', nodes: [node] }, { group: 'g', role: 'acceptor', node });
  disks.onHeartbeat(new Set(['a', 'b', 'c']));
  expect([disks.acceptsRequest(batchRequest(0)), disks.acceptsRequest(batchRequest(1))]).toEqual([false, true]);
});
