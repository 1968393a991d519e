import { colocated, topology } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

const nodes = ['A', 'B', 'C', 'D', 'E'];
const leaders = (t: ScriptedCluster, among = ['A', 'B', 'C']): string[] => among.filter((node) => t.leads(node));
const rounds = (t: ScriptedCluster): number[] =>
  t.events.filter(({ event }) => event === 'leading').map(({ ballot }) => Number.parseInt(ballot as string, 10));

describe('an election', () => {
  test('starts automatically, once, if there is no leader', () => {
    const t = new ScriptedCluster().runFor(2000);
    expect(leaders(t)).toHaveLength(1);
    expect(rounds(t)).toEqual([1]);
    for (const node of ['A', 'B', 'C']) expect(t.gauges(node, 'leader').leader).toBe(leaders(t)[0]);
  });

  test('is not held while heartbeats of a leader arrive', () => {
    const t = ScriptedCluster.withLeader('A').runFor(60_000);
    expect(rounds(t)).toEqual([1]);
    expect(t.leads('A')).toBe(true);
  });

  test('follows within a second when the leader is gone', () => {
    const t = ScriptedCluster.withLeader('A').runFor(500).crash('A').runFor(1000);
    expect(leaders(t, ['B', 'C'])).toHaveLength(1);
    expect(rounds(t)).toEqual([1, 2]);
  });

  test('persists its round before sending the first Prepare', () => {
    const t = new ScriptedCluster().form();
    t.disk('A').stuck = true;
    t.trigger('A', 'leader', { kind: 'electionTimer' })
      .lose('A→*', 'synod:nodeInfoRequest')
      .deliver('A→B,C', 'probe')
      .deliver('B,C→A', 'probed');
    expect(t.onWire('A→*')).toEqual([]);
    t.disk('A').sync();
    t.wait(0);
    expect(t.onWire('A→*')).toEqual(['A→B prepare', 'A→C prepare']);
  });

  test('counts a promise only once it is durable, even that of the local acceptor', () => {
    const t = new ScriptedCluster().form();
    t.disk('A').stuck = true;
    t.disk('B').stuck = true;
    t.trigger('A', 'leader', { kind: 'electionTimer' }).lose('A→C').deliver('A→B', 'probe').deliver('B→A', 'probed');
    t.disk('A').sync();
    t.wait(0);
    t.disk('A').stuck = true;
    t.deliver('A→B', 'prepare');
    expect(t.onWire('B→A')).toEqual([]);
    t.disk('B').sync();
    t.wait(0).deliver('B→A', 'promise');
    expect(t.leads('A')).toBe(true);
  });

  test('is won by promises, never by nacks, however many', () => {
    const t = new ScriptedCluster({ topology: colocated(nodes) }).form();
    t.trigger('A', 'leader', { kind: 'electionTimer' }).deliver('A→*', 'probe').deliver('*→A', 'probed');
    const nack = { kind: 'nack', ballot: { round: 1, node: 'A' }, promised: { round: 1, node: 'A' } } as const;
    for (const node of ['B', 'C', 'D', 'E']) t.send(`${node}→A`, 'acceptor', 'leader', nack);
    expect(t.leads('A')).toBe(false);
    t.deliver('A→B', 'prepare').deliver('B→A', 'promise');
    expect(t.leads('A')).toBe(false);
    t.deliver('A→C', 'prepare').deliver('C→A', 'promise');
    expect(t.leads('A')).toBe(true);
  });

  test('grants a ballot to only one of two machines that run under the same name', () => {
    const t = new ScriptedCluster({ topology: colocated(nodes) }).form();
    t.trigger('A', 'leader', { kind: 'electionTimer' }).deliver('A→*', 'probe').deliver('*→A', 'probed');
    // The other machine named A already has the promises of a majority.
    for (const node of ['C', 'D', 'E'])
      t.send(`A→${node}`, 'leader', 'acceptor', { kind: 'prepare', ballot: { round: 1, node: 'A' }, nonce: 1, from: 0 } as Message);
    expect(t.hold('C,D,E→A', 'promise')).toHaveLength(3);
    t.deliverPending('A→*', 'prepare').deliverPending('*→A', 'promise');
    expect(t.leads('A')).toBe(false);
    t.runFor(3000);
    expect(rounds(t)[0]).toBeGreaterThan(1);
  });

  test('counts a node that promises twice once, and no promise for another ballot', () => {
    const t = new ScriptedCluster({ topology: colocated(nodes) }).form();
    t.trigger('A', 'leader', { kind: 'electionTimer' }).deliver('A→*', 'probe').deliver('*→A', 'probed');
    t.deliver('A→B', 'prepare');
    const promises = t.hold('B→A', 'promise');
    for (let i = 0; i < 3; i++) t.release(promises);
    const [promise] = promises;
    for (const node of ['C', 'D'])
      t.send(`${node}→A`, 'acceptor', 'leader', { ...promise?.message, ballot: { round: 7, node: 'A' } } as never);
    expect(t.leads('A')).toBe(false);
  });
});

describe('pre-vote', () => {
  test('keeps a partitioned node from starting rounds, so that it causes no disruption when it returns', () => {
    const t = ScriptedCluster.withLeader('A').cut('C→A,B', 'A,B→C').runFor(10_000);
    expect(t.gauges('C', 'leader').phase).not.toBe('active');
    t.heal().runFor(2000);
    expect(rounds(t)).toEqual([1]);
    expect(t.leads('A')).toBe(true);
    expect(t.gauges('C', 'leader').leader).toBe('A');
  });

  test('chain: a node that reaches only a follower does not depose the leader', () => {
    // C and the leader A are cut from each other; both reach B.
    const t = ScriptedCluster.withLeader('A').cut('A→C', 'C→A').runFor(20_000);
    expect(rounds(t)).toEqual([1]);
    expect(t.leads('A')).toBe(true);
  });

  test('requires a quorum without leader contact: an acceptor with recent contact refuses', () => {
    const t = ScriptedCluster.withLeader('A').runFor(500);
    t.trigger('C', 'leader', { kind: 'electionTimer' }).deliverAll();
    expect(rounds(t)).toEqual([1]);
    expect(t.onWire('C→*').filter((line) => line.endsWith('prepare'))).toEqual([]);
  });

  test('counts a reply however long it was in transit, so that a slow network can elect a leader', () => {
    const t = new ScriptedCluster().form();
    t.trigger('A', 'leader', { kind: 'electionTimer' }).deliver('A→B', 'probe');
    const late = t.hold('B→A', 'probed');
    // By then the local acceptor has been probed many times, most recently just now.
    t.wait(3000).trigger('A', 'leader', { kind: 'electionTimer' }).lose('*→*');
    t.release(late);
    expect(t.onWire('A→B,C')).toEqual(['A→B prepare', 'A→C prepare']);
  });

  test('does not count a reply that was received long ago', () => {
    const t = new ScriptedCluster({ topology: colocated(nodes) }).form();
    t.trigger('A', 'leader', { kind: 'electionTimer' })
      .lose('A→*', 'synod:nodeInfoRequest')
      .deliver('A→B,C', 'probe')
      .deliver('B→A', 'probed');
    const late = t.hold('C→A', 'probed');
    t.wait(1000).lose('*→*');
    t.release(late);
    expect(t.onWire('A→*')).toEqual([]);
  });

  test('withdraws the support of an acceptor that has since had contact with a leader', () => {
    const t = new ScriptedCluster({ topology: colocated(nodes) }).form();
    t.trigger('A', 'leader', { kind: 'electionTimer' }).deliver('A→B,C,D', 'probe').deliver('B→A', 'probed');
    const [answer] = t.hold('C→A', 'probed');
    const refusal = { ...answer!.message, silent: false } as never;
    t.send('B→A', 'acceptor', 'leader', refusal);
    t.release([answer!]);
    expect(t.onWire('A→*').filter((line) => line.endsWith('prepare'))).toEqual([]);
    t.deliver('D→A', 'probed');
    expect(t.onWire('A→*').filter((line) => line.endsWith('prepare'))).toHaveLength(4);
  });

  test('does not count an answer to a probe of another candidacy', () => {
    const t = new ScriptedCluster().form();
    for (const node of ['B', 'C'])
      t.send(`${node}→A`, 'acceptor', 'leader', { kind: 'probed', nonce: 123, silent: true, promised: { round: 0, node: '' } } as never);
    expect(t.onWire('A→*')).toEqual([]);
  });
});

describe('check-quorum', () => {
  test('a leader that no quorum answers steps down, and stops its heartbeats', () => {
    const t = ScriptedCluster.withLeader('A').cut('B,C→A').runFor(500);
    expect(t.leads('A')).toBe(false);
    expect(t.events.filter(({ event }) => event === 'stepped down')).toMatchObject([{ node: 'A', reason: 'no quorum answers' }]);
    t.lose('*→*');
    t.wait(200);
    expect(t.onWire('A→*').filter((line) => line.endsWith('heartbeat'))).toEqual([]);
  });

  test('one-way link: a leader that can send but not receive is replaced', () => {
    const t = ScriptedCluster.withLeader('A').cut('B,C→A').runFor(5000);
    expect(leaders(t, ['B', 'C'])).toHaveLength(1);
    t.heal().runFor(2000);
    expect(leaders(t)).toHaveLength(1);
  });

  test('quorum loss: the only node that still reaches a majority becomes the leader', () => {
    // Every node, including the leader C, reaches only A.
    const t = ScriptedCluster.withLeader('C', ['A', 'C'], { topology: colocated(nodes) });
    for (const node of nodes) for (const other of nodes) if (node !== 'A' && other !== 'A' && node !== other) t.cut(`${node}→${other}`);
    t.runFor(20_000);
    expect(leaders(t, nodes)).toEqual(['A']);
    const written = t.submit('A', 'x');
    t.runFor(1000);
    expect(t.outcome(written)).toBe(3);
  });

  test('constrained election: the only node that reaches a majority becomes the leader despite an old log, and catches up', () => {
    const t = ScriptedCluster.withLeader('C', ['C'], { topology: colocated(nodes) }).cut('C,B,D,E→A');
    for (let i = 0; i < 10; i++) t.submit('C', `command ${i}`);
    t.runFor(100).heal();
    expect(t.applied('A')).toEqual(['hello from C']);
    for (const node of nodes) for (const other of nodes) if (node !== 'A' && other !== 'A' && node !== other) t.cut(`${node}→${other}`);
    t.cut('C→A', 'A→C').runFor(20_000);
    expect(t.leads('A')).toBe(true);
    expect(t.applied('A')).toHaveLength(11);
  });

  test('a leader whose disk hangs steps down, although the other acceptors respond', () => {
    const t = ScriptedCluster.withLeader('A');
    t.disk('A').stuck = true;
    // The command makes the local acceptor wait for the disk.
    t.submit('A', 'x');
    t.runFor(10_000);
    expect(t.leads('A')).toBe(false);
    expect(t.events.find(({ event }) => event === 'stepped down')?.reason).toBe('the disk of this node does not answer');
    expect(leaders(t, ['B', 'C'])).toHaveLength(1);
    expect(t.applied('B')).toContain('x');
  });
});

describe('a leader that is preempted', () => {
  test('stops at once, and proposes nothing at its old ballot any more', () => {
    const t = ScriptedCluster.withLeader('A');
    t.wait(1000).lose('*→*');
    t.elect('B', 'C').deliverAll('B', 'C');
    t.submit('A', 'x');
    expect(t.onWire('A→*').filter((line) => line.endsWith('accept'))).toEqual([]);
    t.deliverAll();
    expect(leaders(t)).toEqual(['B']);
    t.runFor(1000);
    expect(t.applied('C')).toContain('x');
  });

  test('follows an active leader even if its own failed ballot was higher', () => {
    // D has no local acceptor, and its Prepare messages are lost.
    const t = new ScriptedCluster({
      topology: topology({
        A: ['proposer', 'leader', 'learner'],
        D: ['proposer', 'leader', 'learner'],
        x: ['acceptor'],
        y: ['acceptor'],
        z: ['acceptor'],
      }),
    }).form();
    t.trigger('D', 'leader', { kind: 'electionTimer' }).deliver('D→x,y', 'probe').deliver('x,y→D', 'probed').lose('D→*', 'prepare');
    t.elect('A').deliverAll('A', 'x', 'y', 'z');
    t.cut('D→x,y,z').runFor(3000).heal().runFor(1000);
    expect(t.gauges('D', 'leader').leader).toBe('A');
    const written = t.submit('D', 'x');
    t.runFor(500);
    expect(t.outcome(written)).toBe(1);
  });
});

describe('a node whose learner is still replaying decided slots', () => {
  const large = 'x'.repeat(200_000);

  test('postpones its election, and does not propose the decided slots again', () => {
    const t = ScriptedCluster.withLeader('A');
    for (let i = 0; i < 40; i++) {
      t.submit('A', `${i} ${large}`);
      t.deliverAll();
    }
    const chosen = t.gauges('A', 'acceptor').chosen as number;
    for (const node of ['A', 'B', 'C']) t.restart(node);
    expect(t.gauges('A', 'learner').behind).toBeGreaterThan(30);
    t.trigger('A', 'leader', { kind: 'electionTimer' });
    expect(t.onWire('A→*').filter((line) => line.endsWith('probe'))).toEqual([]);
    t.wait(100).lose('*→*').elect('A').deliverAll();
    expect(t.leads('A')).toBe(true);
    expect(t.events.filter(({ event, node }) => event === 'leading' && node === 'A').at(-1)?.from).toBeGreaterThanOrEqual(chosen - 1);
  });

  test('campaigns if its learner makes no progress, because the missing slots may exist only as votes', () => {
    const t = new ScriptedCluster().form();
    t.trigger('A', 'learner', { kind: 'chosen', first: 0, entries: [], commit: 7 } as never);
    expect(t.gauges('A', 'learner').behind).toBe(7);
    t.trigger('A', 'leader', { kind: 'electionTimer' });
    expect(t.onWire('A→B,C')).toContain('A→B probe');
  });

  test('postpones its election while snapshot fragments keep arriving', () => {
    const t = ScriptedCluster.withLeader('A').cut('*→C').wait(1000);
    const campaigns = (fetched: number): boolean => {
      t.lose('*→*').trigger('C', 'leader', { kind: 'learnerState', next: 1, behind: 40, fetched, time: 0, format: 2 } as never);
      t.trigger('C', 'leader', { kind: 'electionTimer' });
      return t.onWire('C→*').some((line) => line.endsWith('probe'));
    };
    expect([campaigns(1), campaigns(2), campaigns(2)]).toEqual([false, false, false]);
    // No further fragment arrives.
    t.wait(2000);
    expect(campaigns(0)).toBe(true);
  });
});
