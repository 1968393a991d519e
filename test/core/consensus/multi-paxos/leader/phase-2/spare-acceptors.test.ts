import { colocated } from '@synod/core';
import { describe, expect, test } from 'vitest';
import type { Phase2Context } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2-context.js';
import { SpareAcceptors } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/spare-acceptors.js';
import { MESSAGE_CHUNK_BYTES } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/message-size-limits.js';
import { placementOf } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { LAG_PERMIT_TTL_MS, MAX_STREAM_GAP_MS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/stream-limits.js';
import { entryOf } from '../../../fixtures.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';
import type { Link } from '../../../wire.js';
import { ALL_ACCEPTORS, LeaderBench, requestOf } from '../leader-bench.js';

const acceptsOn = (t: ScriptedCluster, link: Link): number => t.onWire(link).filter((line) => line.endsWith(' accept')).length;

/** Returns a cluster whose leader A knows which acceptors respond, and has just replicated a command to all of them. */
const busy = (nodes: string[] = ['A', 'B', 'C']): ScriptedCluster => {
  const t = ScriptedCluster.withLeader('A', ['A'], { topology: colocated(nodes) }).runFor(1200);
  t.submit('A', 'first');
  return t.deliverAll();
};

type Sent = readonly [nodes: readonly string[], first: number, entries: number];

/** Returns the spare acceptors of a leader on `node`, where A, B and C vote. `votes` names the voters of every unchosen slot. */
const spareOf = (node: string, sent: Sent[] = [], votes: string | undefined = undefined): SpareAcceptors => {
  const leader = {
    context: { self: { node }, now: () => 0 },
    options: { retry: 300 },
    effects: { startTimer: () => {}, stopTimer: () => {} },
    placement: placementOf(colocated(['A', 'B', 'C'])),
  } as unknown as Phase2Context;
  return new SpareAcceptors(
    leader,
    (nodes, first, entries) => sent.push([nodes, first, entries.length]),
    () => (votes === undefined ? undefined : new Set(votes)),
  );
};

describe('a spare acceptor, which no quorum needs,', () => {
  test('receives pipelined proposals in one message, a few ms later', () => {
    const t = busy();
    const asked = ['x', 'y', 'z'].map((command, i) => {
      const ticket = t.submit('A', command);
      expect([acceptsOn(t, 'A→B'), acceptsOn(t, 'A→C')]).toEqual([i + 1, 1]);
      return ticket;
    });
    t.deliverAll();
    for (const ticket of asked) expect(t.outcome(ticket)).toBeTypeOf('number');
    t.wait(5);
    expect(acceptsOn(t, 'A→C')).toBe(1);
    t.deliverAll().commit().deliverAll();
    expect(t.applied('C').slice(-4)).toEqual(['first', 'x', 'y', 'z']);
  });

  test('receives a solitary proposal immediately, even if another has just been chosen', () => {
    const t = busy().cut('A→B');
    const x = t.submit('A', 'x');
    expect(acceptsOn(t, 'A→C')).toBe(1);
    t.deliverAll();
    expect(t.outcome(x)).toBeTypeOf('number');
  });

  test('receives a large proposal slightly later, because it batches many commands', () => {
    const t = busy();
    t.submit('A', 'x'.repeat(1024));
    expect([acceptsOn(t, 'A→B'), acceptsOn(t, 'A→C')]).toEqual([1, 0]);
  });

  test('replaces a silent acceptor, and receives later proposals first', () => {
    const t = busy().cut('A→B');
    const many = 'x'.repeat(1024);
    const x = t.submit('A', many);
    t.deliverAll();
    expect(t.outcome(x)).toBeUndefined();
    t.wait(5).deliverAll();
    expect(t.outcome(x)).toBeTypeOf('number');
    const y = t.submit('A', many);
    t.deliverAll();
    expect(t.outcome(y)).toBeTypeOf('number');
  });

  test('is not selected while a new leader does not know which acceptors respond', () => {
    const t = busy().crash('A').wait(5000).lose('*→*').elect('C', 'B').deliverAll();
    for (const command of ['x', 'y']) {
      const ticket = t.submit('C', command);
      t.deliverAll();
      expect(t.outcome(ticket)).toBeTypeOf('number');
    }
  });

  test('is one of two in a group of five acceptors', () => {
    const t = busy(['A', 'B', 'C', 'D', 'E']);
    t.submit('A', 'x'.repeat(1024));
    expect(['B', 'C', 'D', 'E'].map((node) => acceptsOn(t, `A→${node}`))).toEqual([1, 1, 0, 0]);
  });

  test('receives its delayed proposals before other spares are selected', () => {
    const sent: Sent[] = [];
    const spare = spareOf('A', sent);
    spare.reselectIfDue(0, new Set(['A', 'B']));
    expect(spare.selectRecipients(7, [entryOf('x')], 0, false)).toEqual(['A', 'B', 'C']);
    expect(spare.selectRecipients(8, [entryOf('y')], 1, false)).toEqual(['A', 'B']);
    spare.reselectIfDue(2000, new Set(['A', 'C']));
    expect(sent).toEqual([[['C'], 8, 1]]);
  });

  test('receives delayed proposals as soon as they fill a message', () => {
    const sent: Sent[] = [];
    const spare = spareOf('A', sent);
    spare.reselectIfDue(0, new Set(['A', 'B']));
    spare.selectRecipients(0, [entryOf('x')], 0, false);
    const large = { ...entryOf('x'), payload: new Uint8Array(MESSAGE_CHUNK_BYTES / 2) };
    spare.selectRecipients(1, [large], 0, false);
    expect(sent).toEqual([]);
    spare.selectRecipients(2, [large], 0, false);
    expect(sent).toEqual([[['C'], 1, 2]]);
    spare.onTimer();
    spare.flush();
    expect(sent).toHaveLength(1);
  });

  test.each([
    ['A', ['A', 'B']],
    ['B', ['B', 'C']],
    ['C', ['C', 'A']],
    ['a node that does not vote', ['A', 'B']],
  ])('is another one for a leader on %s, so that leaders share the load', (node, asked) => {
    const spare = spareOf(node);
    spare.reselectIfDue(0, new Set(['A', 'B', 'C']));
    spare.selectRecipients(0, [entryOf('x')], 0, false);
    expect(spare.selectRecipients(1, [entryOf('y')], 1, false)).toEqual(asked);
  });

  /** `first` names the acceptors that receive proposals first. */
  const sparing = (sent: Sent[] = [], votes?: string, first = 'AB'): SpareAcceptors => {
    const spare = spareOf('A', sent, votes);
    spare.reselectIfDue(0, new Set(first));
    spare.selectRecipients(0, [entryOf('x')], 0, false);
    return spare;
  };

  test('receives a group of proposals later, even if no other proposal is in flight', () => {
    expect(sparing().selectRecipients(1, [entryOf('x'), entryOf('y')], 1, true)).toEqual(['A', 'B']);
  });

  test('receives delayed proposals in slot order', () => {
    const sent: Sent[] = [];
    const spare = sparing(sent);
    for (const [slot, now] of [
      [1, 1],
      [2, 10],
    ] as const)
      expect(spare.selectRecipients(slot, [entryOf('x')], now, false)).toEqual(['A', 'B']);
    spare.flush();
    expect(sent).toEqual([[['C'], 1, 2]]);
  });

  test.each([
    ['is promoted once a quorum has voted without a preferred acceptor', 'AC', 'AB', ['A', 'C']],
    ['is not promoted while too few acceptors have voted', 'C', 'AB', ['A', 'B']],
    ['is not promoted if the preferred acceptors have voted too', 'ABC', 'AC', ['A', 'C']],
  ])('%s', (_, votes, first, asked) => {
    const spare = sparing([], votes, first);
    spare.selectRecipients(1, [entryOf('y')], 1, false);
    spare.onTimer();
    spare.onVotes();
    spare.reselectIfDue(100, new Set('ABC'));
    expect(spare.selectRecipients(2, [entryOf('z')], 1, false)).toEqual(asked);
  });

  /** Returns a leader on A that has measured C to vote faster than B. `propose` returns the recipients of a lone proposal. */
  const streaming = (...permitted: readonly string[]) => {
    const sent: Sent[] = [];
    const spare = spareOf('A', sent, 'AC');
    spare.reselectIfDue(0, new Set('ABC'));
    let slot = 0;
    const propose = (now = 0, fields: { learner?: string } = {}): string => {
      const recipients = spare.selectRecipients(slot++, [{ ...entryOf('x'), ...fields }], now, true).join('');
      spare.onVotes();
      return recipients;
    };
    for (const node of permitted) spare.onLagPermit(node);
    expect([propose(), propose()]).toEqual(['ABC', 'ABC']);
    return { spare, sent, propose };
  };

  test.each([
    [[], 'ABC'],
    [['C'], 'ABC'],
    [['B'], 'AC'],
  ])('receives lone proposals later only with its own permit: with permits from %j, they go to %s', (permitted, recipients) => {
    expect(streaming(...permitted).propose()).toBe(recipients);
  });

  test('receives the delayed lone proposals, and all later ones, at once when its replica is awaited', () => {
    const { spare, sent, propose } = streaming('B', 'C');
    propose();
    spare.onReplicaAwaited('C');
    expect([propose(), sent]).toEqual(['AC', []]);
    spare.onReplicaAwaited('B');
    expect([sent, propose()]).toEqual([[[['B'], 2, 2]], 'ABC']);
  });

  test('receives lone proposals at once when its permit has expired', () => {
    const { propose } = streaming('B');
    propose(LAG_PERMIT_TTL_MS - 2);
    expect([propose(LAG_PERMIT_TTL_MS - 1), propose(LAG_PERMIT_TTL_MS)]).toEqual(['AC', 'ABC']);
  });

  test('receives a lone proposal at once after a gap in the stream', () => {
    const { propose } = streaming('B');
    expect([propose(MAX_STREAM_GAP_MS), propose(2 * MAX_STREAM_GAP_MS + 1)]).toEqual(['AC', 'ABC']);
  });

  test('receives a lone proposal of a stream at once if its learner must reply', () => {
    const { propose } = streaming('B', 'C');
    expect(['C', 'B'].map((learner) => propose(0, { learner }))).toEqual(['AC', 'ABC']);
  });

  test('is not promoted for voting on a proposal that it received without delay', () => {
    const spare = sparing([], 'AC');
    spare.onTimer();
    spare.onVotes();
    expect(spare.selectRecipients(1, [entryOf('y')], 1, false)).toEqual(['A', 'B']);
  });
});

test('a leader promotes a spare acceptor that votes in place of a silent one', () => {
  const t = LeaderBench.active().beat(1);
  const large = (seq: number) => t.receive(requestOf(seq, { payload: new Uint8Array(2000) })).receiversOf('accept');
  expect([large(1), large(2)]).toEqual([ALL_ACCEPTORS, ['acceptor@a', 'acceptor@b']]);
  expect(t.vote('a').fire('spare').receiversOf('accept')).toEqual(['acceptor@c']);
  t.vote('c');
  expect(large(3)).toEqual(['acceptor@a', 'acceptor@c']);
});

test('a solitary proposal goes to all acceptors, after the delayed ones', () => {
  const t = LeaderBench.active().beat(1).receive(requestOf(1)).receive(requestOf(2)).vote('ab').clear().receive(requestOf(3));
  expect(t.take('accept').map(({ to, first }) => `${first} to ${to}`)).toEqual([
    '12 to acceptor@c',
    ...ALL_ACCEPTORS.map((to) => `13 to ${to}`),
  ]);
});
