import { colocated, topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { FOUNDER_GENERATION } from '../../../../packages/core/src/replication/log/membership.js';
import { ScriptedCluster } from '../scripted-cluster.js';

const formed = (t: ScriptedCluster, nodes = ['A', 'B', 'C']): string[] => nodes.filter((node) => t.gauges(node, 'acceptor').formed);

describe('formation', () => {
  test('no node votes or campaigns before every acceptor has recorded its generation', () => {
    const t = new ScriptedCluster();
    t.deliverAll('A', 'B').wait(5000).deliverAll('A', 'B');
    expect(formed(t)).toEqual([]);
    for (const node of ['A', 'B']) expect(t.gauges(node, 'leader').phase).toBe('passive');
    const ballot = { round: 1, node: 'B' };
    t.send('B→A', 'leader', 'acceptor', { kind: 'prepare', ballot, nonce: 1, from: 0 } as never);
    t.send('B→A', 'leader', 'acceptor', { kind: 'accept', ballot, first: 0, entries: [], commit: 0, truncate: 0 } as never);
    t.send('B→A', 'leader', 'acceptor', { kind: 'heartbeat', ballot, round: 1, commit: 0, truncate: 0 } as never);
    expect(t.onWire('A→B').filter((line) => !/enrol/.test(line))).toEqual([]);
    t.runFor(2000);
    expect(formed(t)).toEqual(['A', 'B', 'C']);
    expect(['A', 'B', 'C'].filter((node) => t.leads(node))).toHaveLength(1);
  });

  test('completes despite restarts and lost messages', () => {
    const t = new ScriptedCluster();
    for (const node of ['A', 'B', 'C']) {
      t.lose('*→A').runFor(400, 'A', 'B').restart(node);
    }
    t.runFor(3000);
    expect(formed(t)).toEqual(['A', 'B', 'C']);
  });

  test('is durable: after a restart, a majority is enough', () => {
    const t = ScriptedCluster.withLeader('A').crash('A').crash('B').crash('C').start('B').start('C');
    expect(formed(t, ['B', 'C'])).toEqual(['B', 'C']);
    t.runFor(2000);
    expect(['B', 'C'].filter((node) => t.leads(node))).toHaveLength(1);
  });

  test('completes for a candidate once a majority of formed acceptors has recorded it, even if the first leader crashes at once', () => {
    const t = new ScriptedCluster().deliverPending('*→*', 'enrol');
    // The replies of A reach the acceptors of B and C, but not their leader roles.
    const answers = t.hold('A→B,C', 'enrolled');
    t.release(answers.filter(({ to }) => to.role === 'acceptor')).form();
    expect(formed(t)).toEqual(['A', 'B', 'C']);
    t.elect('A').deliverAll();
    const x = t.submit('A', 'x');
    t.deliverAll().commit().deliverAll();
    expect(t.outcome(x)).toBe(1);
    t.crash('A').runFor(3000);
    expect(['B', 'C'].filter((node) => t.leads(node))).toHaveLength(1);
    expect(t.applied('B')).toEqual(['x']);
  });

  test('completes later for a node that missed it, with a majority of the founders, although one is down permanently', () => {
    const t = new ScriptedCluster({ topology: colocated(['A', 'B', 'C', 'D', 'E']) });
    t.mute('*→C', 'enrolled').runFor(3000);
    expect(formed(t, ['A', 'B', 'C', 'D', 'E'])).toEqual(['A', 'B', 'D', 'E']);
    t.crash('C').crash('E').heal().start('C').runFor(1000);
    expect(formed(t, ['C'])).toEqual(['C']);
  });

  describe('once members have changed', () => {
    /** Returns whether these replies of A and B complete the formation of C, after the log has listed C with generation `listed`. */
    const formedBy = (isFormed: boolean, listed: string | undefined): unknown => {
      const t = new ScriptedCluster({ newcomers: ['D'] });
      const roles = ['proposer', 'leader', 'acceptor', 'learner'];
      const members = ['A', 'B', 'C'].map((node) => ({
        node,
        data: node === 'C' && listed !== undefined ? listed : FOUNDER_GENERATION,
        roles,
      }));
      const newest = { version: 1, era: 1, members: [...members, { node: 'D', data: 'D#1', roles }] };
      if (listed !== undefined)
        t.send('A→C', 'leader', 'acceptor', { kind: 'members', membership: { newest, settled: { era: 0, floor: 0 } } } as never);
      const answer = {
        kind: 'enrolled',
        generation: 'C#1',
        recorded: { epoch: 1, nonce: 0 },
        admitted: false,
        changes: 1,
        formed: isFormed,
      };
      for (const link of ['A→C', 'B→C'] as const) t.send(link, 'acceptor', 'acceptor', answer as never);
      return t.gauges('C', 'acceptor').formed;
    };

    test('can be confirmed only by formed acceptors', () => {
      expect([formedBy(false, FOUNDER_GENERATION), formedBy(true, FOUNDER_GENERATION)]).toEqual([false, true]);
    });

    test('is not confirmed for a node that may have been replaced, because others have recorded its new data too', () => {
      expect([formedBy(true, undefined), formedBy(true, 'C#1')]).toEqual([false, false]);
    });
  });

  test('rejects a node that lost its disk: it neither votes nor campaigns under its old name, and reports why', () => {
    const t = ScriptedCluster.withLeader('A');
    t.submit('A', 'x');
    // Only A and B vote for x. B then loses its disk.
    t.lose('A→C').deliverAll('A', 'B');
    expect(t.slot(3)).toBe('x');
    t.wipe('B').crash('A').runFor(10_000);
    expect(formed(t, ['B', 'C'])).toEqual(['C']);
    expect(['B', 'C'].filter((node) => t.leads(node))).toEqual([]);
    const refused = t.events.filter(({ event }) => event === 'generation refused');
    expect(refused.map(({ node, by }) => [node, by])).toContainEqual(['B', 'C']);
    expect(refused[0]?.reason).toMatch(/the data of node B was lost or replaced.*its data has generation B#2, but C has B#1 on record/);
    // Once A is back, two nodes have their data, and x survives.
    t.start('A').runFor(3000);
    expect(t.applied('C')).toEqual(['hello from A', 'x']);
  });

  test('reports the rejection of a wiped node at most once per peer, however often it asks', () => {
    const t = ScriptedCluster.withLeader('A').wipe('C').runFor(5000);
    expect(t.gauges('C', 'acceptor').formed).toBe(false);
    expect(t.events.filter(({ event, node }) => event === 'generation refused' && node === 'C').length).toBeLessThanOrEqual(2);
    // The other nodes keep serving.
    const x = t.submit('A', 'x');
    t.runFor(200);
    expect(t.outcome(x)).toBe(2);
  });

  test('persists a generation before confirming it', () => {
    const t = new ScriptedCluster();
    t.disk('B').stuck = true;
    t.deliver('A→B', 'enrol');
    expect(t.onWire('B→A').filter((line) => line.endsWith('enrolled'))).toEqual([]);
    t.crash('B').start('B').runFor(2000);
    expect(formed(t)).toEqual(['A', 'B', 'C']);
  });

  test('applies to a leader-only node as it does to a voter', () => {
    const placed = topology({ L: ['proposer', 'leader', 'learner'], x: ['acceptor'], y: ['acceptor'], z: ['acceptor'] });
    const t = ScriptedCluster.withLeader('L', ['L'], { topology: placed });
    t.wipe('L').runFor(5000);
    expect(t.leads('L')).toBe(false);
    expect(t.events.filter(({ event }) => event === 'generation refused')).toMatchObject([{ node: 'L' }]);
  });
});

/** All three nodes record each other. The replies to C are lost, and then C crashes. D joins later. */
const missed = (): ScriptedCluster => {
  const t = new ScriptedCluster({ topology: colocated(['A', 'B', 'C']), newcomers: ['D'] });
  t.mute('A,B→C', 'enrolled').deliverAll().elect('A', 'B', 'C').runFor(300);
  t.crash('C').heal();
  t.submit('A', 'begun');
  t.runFor(1500);
  const change = t.changeMembers('A', { add: ['D'] });
  t.runFor(8000);
  expect(t.outcome(change)).toBe('done');
  return t;
};

test('a founding node that crashed before its enrolment was confirmed votes after a restart, even if the members have changed', () => {
  const t = missed();
  // C restarts with its original data.
  t.start('C').runFor(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
  // Three of four voting nodes are up.
  t.crash('A').runFor(10_000);
  const x = t.submit('B', 'x');
  t.runFor(6000);
  expect(t.outcome(x)).toBe(2);
});

test('a founding node also votes if it learned of the change and crashed again before enough nodes could confirm its enrolment', () => {
  const t = missed();
  t.crash('A').start('C').runFor(3000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: false, noVote: expect.stringContaining('replace') });
  t.crash('C').start('C').start('A').runFor(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
});

test('a node with an empty disk is not mistaken for the founding node', () => {
  const t = missed();
  t.start('C').wipe('C').runFor(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ formed: false, admitted: false, noVote: expect.stringContaining('replace') });
  const change = t.changeMembers('A', { replace: ['C'] });
  t.runFor(8000);
  expect(t.outcome(change)).toBe('done');
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
});
