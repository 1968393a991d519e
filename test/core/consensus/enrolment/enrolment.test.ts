import { colocated, StorageError, topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { ScriptedCluster } from '../scripted-cluster.js';

const EPOCH_MS = 30_000;

const admitted = (t: ScriptedCluster, nodes = ['A', 'B', 'C']): string[] => nodes.filter((node) => t.gauges(node, 'acceptor').admitted);

/** Expects `act` to stop the node because its data is an old copy. */
const refused = (t: ScriptedCluster, node: string, act: () => void): StorageError => {
  expect(act).toThrow(StorageError);
  const [error] = t.failures(node);
  expect(error).toMatchObject({ code: 'OLD_DATA' });
  t.crash(node);
  return error as StorageError;
};

const ballot = { round: 9, node: 'A' };
const prepare = { kind: 'prepare', ballot, nonce: 1, from: 0 } as never;
const accept = { kind: 'accept', ballot, first: 9, entries: [], commit: 4, truncate: 0 } as never;
const heartbeat = { kind: 'heartbeat', ballot, round: 1, commit: 4, truncate: 0 } as never;
const probe = { kind: 'probe', nonce: 7, silence: 0 } as never;

describe('a restarted node', () => {
  test('does not promise, vote, confirm reads or support candidates until a majority has recorded this incarnation', () => {
    const t = ScriptedCluster.withLeader('A').crash('C').start('C');
    const replies = (): string[] => t.onWire('C→A').filter((line) => !/(enrol|catchUpRequest)$/.test(line));
    for (const message of [prepare, accept, heartbeat, probe]) t.send('A→C', 'leader', 'acceptor', message);
    expect(replies()).toEqual([]);
    expect(t.gauges('C', 'acceptor')).toMatchObject({ formed: true, admitted: false, epoch: 2 });
    t.deliver('C→B', 'enrol').deliver('B→C', 'enrolled');
    expect(t.gauges('C', 'acceptor')).toMatchObject({ formed: true, admitted: true, epoch: 2 });
    for (const message of [prepare, accept, heartbeat, probe]) t.send('A→C', 'leader', 'acceptor', message);
    // The learner may now report its progress.
    expect(replies()).toEqual(['C→A synod:progressReport', 'C→A promise', 'C→A accepted', 'C→A synod:heartbeatAck', 'C→A probed']);
  });

  test('learns the commit index before it is admitted', () => {
    const t = ScriptedCluster.withLeader('A');
    t.submit('A', 'x');
    t.deliverAll('A', 'B').lose('*→C').crash('C').cut('C→*').start('C').runFor(2000);
    expect(admitted(t, ['C'])).toEqual([]);
    expect(t.gauges('C', 'acceptor').chosen).toBe(4);
  });

  test('is admitted by one other node of three', () => {
    const t = ScriptedCluster.withLeader('A').crash('B').crash('C').start('B').deliverAll('A', 'B');
    expect(admitted(t, ['B'])).toEqual(['B']);
    const x = t.submit('A', 'x');
    t.runFor(500, 'A', 'B');
    expect(t.outcome(x)).toBe(2);
    t.crash('A').crash('B').start('B').runFor(5000);
    expect(admitted(t, ['B'])).toEqual([]);
  });

  test('is admitted by nodes that are starting themselves, so that all may crash at once', () => {
    const t = ScriptedCluster.withLeader('A');
    t.submit('A', 'x');
    t.deliverAll();
    for (const node of ['A', 'B', 'C']) t.crash(node);
    for (const node of ['A', 'B', 'C']) t.start(node);
    expect(admitted(t)).toEqual([]);
    t.deliverAll();
    expect(admitted(t)).toEqual(['A', 'B', 'C']);
    t.runFor(2000);
    expect(t.applied('C')).toEqual(['hello from A', 'x']);
  });

  test('is its own majority if it is alone', () => {
    const t = new ScriptedCluster({ topology: colocated(['A']) }).restart('A');
    expect(t.gauges('A', 'acceptor')).toMatchObject({ admitted: true, epoch: 2 });
    t.runFor(1000);
    expect(t.leads('A')).toBe(true);
  });

  test("enrols only once its own epoch is durable, and is confirmed only once the peer's record is durable", () => {
    const t = ScriptedCluster.withLeader('A').crash('C');
    t.disk('C').stuck = true;
    t.start('C');
    // Only the learner's request for the commit index does not wait for the disk.
    expect(t.onWire('C→*')).toEqual(['C→A synod:catchUpRequest', 'C→B synod:catchUpRequest']);
    t.lose('C→*').disk('C').sync();
    t.wait(0).disk('B').stuck = true;
    t.deliver('C→B', 'enrol');
    expect(t.onWire('B→C')).toEqual([]);
    t.disk('B').sync();
    t.wait(0).deliver('B→C', 'enrolled');
    expect(admitted(t, ['C'])).toEqual(['C']);
  });

  test('is never mistaken for an old copy, despite repeated restarts and lost, late or duplicate messages', () => {
    const t = ScriptedCluster.withLeader('A');
    const late = [];
    for (let life = 0; life < 8; life++) {
      t.crash('C').start('C');
      // Only some enrolments and replies are delivered. The others are held for later.
      if (life % 2 === 0) t.deliverPending('C→A', 'enrol');
      if (life % 3 === 0) t.deliverPending('C→B', 'enrol');
      if (life % 4 === 0) t.deliverPending('A→C', 'enrolled');
      late.push(...t.hold('*→*', 'enrol', 'enrolled'));
    }
    const backwards = [...late].reverse();
    t.release(late).release(backwards).runFor(1000).release(backwards).release(late).runFor(1000);
    expect(admitted(t)).toEqual(['A', 'B', 'C']);
    expect(t.gauges('C', 'acceptor').epoch).toBe(9);
    const x = t.submit('C', 'x');
    t.runFor(1000);
    expect(t.outcome(x)).toBe(2);
  });

  test('backs off while a peer is down, and retries promptly when it returns', () => {
    const t = ScriptedCluster.withLeader('A').crash('C').restart('B');
    const asked = (): number => t.onWire('B→C').filter((line) => line.endsWith('enrol')).length;
    t.lose('*→*').wait(60_000);
    expect(asked()).toBeGreaterThan(5);
    expect(asked()).toBeLessThan(20);
    t.lose('*→*').start('C').deliver('C→B', 'enrol');
    expect(asked()).toBe(1);
    t.lose('*→*').wait(301).deliver('C→B', 'enrol').lose('*→*').wait(301);
    expect(asked()).toBe(1);
    // C has recorded B, but is not admitted yet, so it may be an old copy.
    t.deliver('B→C', 'enrol').deliver('C→B', 'enrolled').lose('*→*').wait(301);
    expect(t.gauges('B', 'acceptor').onRecord).toBe(false);
    t.runFor(3000);
    expect(t.gauges('B', 'acceptor').onRecord).toBe(true);
    t.lose('*→*').wait(20_000);
    expect(asked()).toBe(0);
  });
});

describe('an old copy of the data of a node', () => {
  /** Copies the disk of B and restarts B. Then only A and B vote for x. */
  const withOldCopy = () => {
    const t = ScriptedCluster.withLeader('A');
    const copy = t.disk('B').copy();
    t.restart('B').deliverAll().submit('A', 'x');
    t.lose('*→C').deliverAll('A', 'B');
    expect(t.slot(3)).toBe('x');
    return { t, copy };
  };

  test('is rejected by any node that has recorded a later epoch, with an error that gives the remedy', () => {
    const { t, copy } = withOldCopy();
    const newest = t.disk('B').copy();
    t.crash('A').restoreDisk('B', copy);
    const { message } = refused(t, 'B', () => t.deliverAll('B', 'C'));
    expect(message).toMatch(
      /^the data of node B is an old copy: .*in group log the data ends in epoch 2, and does not contain the epoch 2 that C has on record/,
    );
    expect(message).toMatch(
      /old copy.*must not vote.*Restore its newest data.*start the node with an empty directory and replace it.*Only if a majority/,
    );
    // The copy has not voted, so B with its newest data and C still know x.
    t.restoreDisk('B', newest).runFor(3000);
    expect(admitted(t, ['B', 'C'])).toEqual(['B', 'C']);
    expect(t.applied('C')).toEqual(['hello from A', 'x']);
  });

  test('is rejected at every start without side effects, so that the newest data still works', () => {
    const { t, copy } = withOldCopy();
    const newest = t.disk('B').copy();
    t.restoreDisk('B', copy);
    for (let times = 0; times < 6; times++) {
      refused(t, 'B', () => t.runFor(50));
      t.start('B');
    }
    refused(t, 'B', () => t.runFor(50));
    t.restoreDisk('B', newest).runFor(1000);
    expect(admitted(t)).toEqual(['A', 'B', 'C']);
    expect(t.applied('B')).toEqual(['hello from A', 'x']);
  });

  test('is detected if the data was in use for one more epoch, even without a restart', () => {
    const t = ScriptedCluster.withLeader('A');
    t.runFor(EPOCH_MS);
    const copy = t.disk('B').copy();
    t.submit('A', 'x');
    t.runFor(EPOCH_MS + 500);
    expect(t.gauges('B', 'acceptor').epoch).toBeGreaterThan(2);
    refused(t, 'B', () => t.restoreDisk('B', copy).runFor(50));
  });

  test('is not detected if it was made in the latest epoch', () => {
    const t = ScriptedCluster.withLeader('A');
    t.runFor(EPOCH_MS);
    const copy = t.disk('B').copy();
    t.submit('A', 'x');
    t.runFor(EPOCH_MS / 2)
      .restoreDisk('B', copy)
      .runFor(50);
    expect(admitted(t)).toEqual(['A', 'B', 'C']);
  });

  test('is not detected while the witnesses are down, but is when one returns, even after several restarts', () => {
    const t = ScriptedCluster.withLeader('A').crash('C');
    const copy = t.disk('B').copy();
    // Only A records the incarnation of B that the copy lacks.
    t.restart('B').runFor(100, 'A', 'B').crash('A').restoreDisk('B', copy).start('C');
    for (let life = 0; life < 5; life++) {
      t.runFor(100, 'B', 'C');
      expect(admitted(t, ['B'])).toEqual(['B']);
      t.crash('B').start('B');
    }
    t.runFor(100, 'B', 'C').start('A');
    expect(refused(t, 'B', () => t.runFor(1000)).message).toMatch(/the epoch 2 that A has on record/);
  });

  test('is not admitted by a node that has lost its own data, including its records of others', () => {
    const t = ScriptedCluster.withLeader('A');
    const copy = t.disk('B').copy();
    t.restart('B').runFor(100).wipe('C').crash('A').restoreDisk('B', copy).runFor(1000, 'B', 'C');
    expect(t.gauges('C', 'acceptor').formed).toBe(false);
    expect(admitted(t, ['B'])).toEqual([]);
    refused(t, 'B', () => t.start('A').runFor(1000));
  });

  test('that has run also disqualifies the original data, because neither has all votes', () => {
    const t = ScriptedCluster.withLeader('A').crash('C');
    const copy = t.disk('B').copy();
    t.restart('B').runFor(100, 'A', 'B');
    const other = t.disk('B').copy();
    t.crash('A').restoreDisk('B', copy).start('C').runFor(100, 'B', 'C');
    expect(admitted(t, ['B'])).toEqual(['B']);
    refused(t, 'B', () => t.restoreDisk('B', other).runFor(1000));
  });

  test.each([true, false])('that one node has recorded disqualifies the original data (the copy was admitted: %s)', (isAdmitted) => {
    const t = ScriptedCluster.withLeader('A').crash('C');
    const copy = t.disk('B').copy();
    t.restart('B').runFor(100, 'A', 'B');
    const original = t.disk('B').copy();
    t.start('C').restoreDisk('B', copy).deliver('B→C', 'enrol').deliver('B→A', 'enrol');
    // Only the order of the replies differs, which neither A, C nor the original data records.
    if (isAdmitted) t.deliver('C→B', 'enrolled');
    expect(t.gauges('B', 'acceptor').admitted).toBe(isAdmitted);
    refused(t, 'B', () => t.deliver('A→B', 'enrolled'));
    const { message } = refused(t, 'B', () => t.restoreDisk('B', original).runFor(1000));
    expect(message).toMatch(/that C has on record.*or also rejected, start the node with an empty directory and replace it/);
  });

  test('that was rejected does not disqualify the newest data through late enrolments', () => {
    const { t, copy } = withOldCopy();
    const newest = t.disk('B').copy();
    const late = [];
    t.restoreDisk('B', copy);
    for (let times = 0; times < 3; times++) {
      late.push(...t.hold('B→C', 'enrol'));
      refused(t, 'B', () => t.runFor(50, 'A', 'B'));
      t.start('B');
    }
    late.push(...t.hold('B→C', 'enrol'));
    // The last enrolments of the copy have at least as many epochs as the newest data, but lack the one that C has recorded.
    t.restoreDisk('B', newest).release(late).runFor(1000).release(late).runFor(1000);
    expect(admitted(t)).toEqual(['A', 'B', 'C']);
    t.crash('A').restart('B').release(late).runFor(3000);
    expect(admitted(t, ['B', 'C'])).toEqual(['B', 'C']);
    expect(t.applied('C')).toEqual(['hello from A', 'x']);
  });

  test('that has run is not detected by a late enrolment of the original data, which looks like that of a rejected copy', () => {
    const t = ScriptedCluster.withLeader('A').crash('C');
    const copy = t.disk('B').copy();
    t.crash('B').start('B');
    const late = t.hold('B→C', 'enrol');
    t.runFor(100, 'A', 'B').crash('A').restoreDisk('B', copy).start('C').runFor(100, 'B', 'C');
    t.release(late).runFor(1000, 'B', 'C');
    expect(admitted(t, ['B'])).toEqual(['B']);
    refused(t, 'B', () => t.start('A').runFor(1000));
  });

  test('does not affect the other nodes, which keep serving', () => {
    const { t, copy } = withOldCopy();
    refused(t, 'B', () => t.restoreDisk('B', copy).runFor(50));
    const y = t.submit('A', 'y');
    t.runFor(1000);
    expect(t.outcome(y)).toBe(3);
    expect(t.applied('C')).toEqual(['hello from A', 'x', 'y']);
  });
});

describe('an old copy of the data of a node that only leads', () => {
  test('may reuse a round in which it proposed nothing, but ignores promises made to its earlier incarnation', () => {
    const leads = ['proposer', 'leader', 'learner'];
    const placed = topology({ L: leads, M: leads, x: ['acceptor'], y: ['acceptor'], z: ['acceptor'] });
    const t = new ScriptedCluster({ topology: placed }).form().elect('M').deliverAll();
    const copy = t.disk('L').copy();
    // y and z choose v without learning the decision. L learns it.
    t.submit('M', 'v');
    t.cut('M→x').deliverAll('M', 'y', 'z').deliver('M→L', 'decided').lose('*→*').heal();
    expect(t.applied('L')).toEqual(['v']);
    t.crash('M').wait(5000).lose('*→*');
    // L campaigns from the first open slot, in which z has no vote.
    const standing = (...supporters: string[]) =>
      t.trigger('L', 'leader', { kind: 'electionTimer' }).deliver(`L→${supporters}`, 'probe').deliver(`${supporters}→L`, 'probed');
    standing('y', 'z').deliver('L→z', 'prepare');
    const late = t.hold('z→L', 'promise');
    t.lose('*→*').restoreDisk('L', copy);
    standing('x', 'y').deliver('L→x', 'prepare').deliver('x→L', 'promise').release(late);
    expect([late[0]?.message, t.gauges('L', 'leader')]).toMatchObject([{ ballot: { round: 2 } }, { phase: 'scouting', ballot: '2.L' }]);
    t.runFor(5000);
    expect(t.leads('L')).toBe(true);
    expect(t.applied('L')).toEqual(['v']);
  });
});
