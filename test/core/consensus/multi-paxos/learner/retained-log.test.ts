import { colocated } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { acceptorCheckpoint, recoverAcceptor } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import type { VotedLog } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/voted-log.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { AcceptorBench } from '../../acceptor-bench.js';
import { ballotOf } from '../../fixtures.js';
import { ScriptedCluster } from '../../scripted-cluster.js';

describe('a node that restarts', () => {
  test('resumes from its own snapshot and log, even if the others have much newer snapshots', () => {
    const options = { snapshot: { slots: 10, bytes: 600 }, tail: 3 };
    const t = new ScriptedCluster({ topology: colocated([...'ABC']), newcomers: [], options }).deliverAll().elect('A').runFor(300);
    t.configure({ ...options, snapshot: { slots: 200, bytes: 12_000 } }).restart('C');
    for (let i = 0; i < 100; i++) {
      t.submit('A', `command ${i}`);
      t.runFor(10);
    }
    t.restart('C').runFor(2000);
    expect(t.applied('C')).toEqual(t.applied('A'));
    expect(t.events.filter(({ event }) => event === 'snapshot installed')).toEqual([]);
  });
});

describe('the votes in a log', () => {
  const proven = (log: VotedLog): boolean[] => [0, 1, 2, 3, 4].map((slot) => log.isProven(slot));

  test('stay proven by the commit index of each leader, across checkpoints and restarts', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['v', 'w', 'x']);
    acceptor.heartbeat('1.A', { commit: 2 });
    // Another entry may have been chosen for the third slot.
    acceptor.accept('2.B', 3, ['y', 'z'], { commit: 3 });
    acceptor.heartbeat('2.B', { commit: 4 });
    acceptor.accept('2.B', 5, ['last'], { commit: 4 });
    const recovered = recoverAcceptor({ records: acceptor.records });
    expect(proven(recovered.log)).toEqual([true, true, false, true, false]);
    const restored = recoverAcceptor({ checkpoint: [...acceptorCheckpoint(recovered)], records: [] });
    expect(proven(restored.log)).toEqual([true, true, false, true, false]);
    expect([restored.promised, restored.log.commit]).toEqual([ballotOf('2.B'), 4]);
  });
});

describe('an acceptor', () => {
  const MIB = 1 << 20;
  /** Returns an acceptor with ten votes, of which its learner has saved two, and the leader allows it to truncate eight. */
  const held = (options: Partial<typeof DEFAULTS> = {}, freeBytes = Number.POSITIVE_INFINITY) => {
    const acceptor = new AcceptorBench('a1', ['a1'], 'with a learner', { ...DEFAULTS, ...options });
    acceptor.freeBytes = freeBytes;
    acceptor.receive({ kind: 'synod:snapshotSaved', next: 2 });
    acceptor.accept('1.A', 0, [...'0123456789']);
    acceptor.heartbeat('1.A', { commit: 10, truncate: 8 });
    return acceptor;
  };

  test('truncates only as far as its learner has saved a snapshot', () => {
    const acceptor = held();
    expect(acceptor.gauges.truncatedBelow).toBe(2);
    acceptor.receive({ kind: 'synod:snapshotSaved', next: 5 });
    expect(acceptor.gauges.truncatedBelow).toBe(5);
    acceptor.receive({ kind: 'synod:snapshotSaved', next: 9 });
    expect(acceptor.gauges.truncatedBelow).toBe(8);
  });

  test('truncates only with the permission of the leader that it has promised', () => {
    const acceptor = held();
    acceptor.prepare('2.B');
    acceptor.receive({ kind: 'synod:snapshotSaved', next: 9 });
    expect(acceptor.gauges.truncatedBelow).toBe(2);
    acceptor.heartbeat('2.B', { commit: 10, truncate: 7 });
    expect(acceptor.gauges.truncatedBelow).toBe(7);
  });

  test('retains nothing for its learner if the log would be too large, disk space is low, or the learner already has a gap', () => {
    expect(held({ logBytes: 100 }).gauges.truncatedBelow).toBe(8);
    expect(held({}, MIB).gauges.truncatedBelow).toBe(8);
    const acceptor = held({}, MIB);
    acceptor.freeBytes = Number.POSITIVE_INFINITY;
    acceptor.heartbeat('1.A', { commit: 10, truncate: 9 });
    expect(acceptor.gauges.truncatedBelow).toBe(9);
  });
});
