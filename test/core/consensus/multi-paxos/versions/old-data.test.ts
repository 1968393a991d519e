import { colocated, StorageError, topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

const EPOCH = 30_000;

const admitted = (t: ScriptedCluster, nodes = ['A', 'B', 'C']): string[] => nodes.filter((node) => t.gauges(node, 'acceptor').admitted);

/** Fails unless `act` ends the node because its data is old. */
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

describe('a node that starts again', () => {
  test('neither promises nor votes, confirms no read and supports nobody before a majority has this life on record', () => {
    const t = ScriptedCluster.withLeader('A').crash('C').start('C');
    const told = (): string[] => t.onWire('C→A').filter((line) => !line.endsWith('enrol'));
    for (const message of [prepare, accept, heartbeat, probe]) t.send('A→C', 'leader', 'acceptor', message);
    expect(told()).toEqual([]);
    expect(t.gauges('C', 'acceptor')).toMatchObject({ formed: true, admitted: false, epoch: 2 });
    t.deliver('C→B', 'enrol').deliver('B→C', 'enrolled');
    expect(t.gauges('C', 'acceptor')).toMatchObject({ formed: true, admitted: true, epoch: 2 });
    for (const message of [prepare, accept, heartbeat, probe]) t.send('A→C', 'leader', 'acceptor', message);
    // The learner may tell now what it holds.
    expect(told()).toEqual(['C→A progress', 'C→A promise', 'C→A accepted', 'C→A heard', 'C→A probed']);
  });

  test('learns all the while', () => {
    const t = ScriptedCluster.withLeader('A');
    t.submit('A', 'x');
    t.deliverAll('A', 'B').lose('*→C').crash('C').cut('C→*').start('C').runFor(2000);
    expect(admitted(t, ['C'])).toEqual([]);
    expect(t.gauges('C', 'acceptor').chosen).toBe(4);
  });

  test('needs one other of three, and no third', () => {
    const t = ScriptedCluster.withLeader('A').crash('B').crash('C').start('B').deliverAll('A', 'B');
    expect(admitted(t, ['B'])).toEqual(['B']);
    const x = t.submit('A', 'x');
    t.runFor(500, 'A', 'B');
    expect(t.outcome(x)).toBe(2);
    t.crash('A').crash('B').start('B').runFor(5000);
    expect(admitted(t, ['B'])).toEqual([]);
  });

  test('is answered by nodes that are starting themselves: all may die at once', () => {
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

  test('asks nobody before its own record of this life is durable, and is answered when that of the other is', () => {
    const t = ScriptedCluster.withLeader('A').crash('C');
    t.disk('C').stuck = true;
    t.start('C');
    expect(t.onWire('C→*')).toEqual([]);
    t.disk('C').sync();
    t.wait(0).disk('B').stuck = true;
    t.deliver('C→B', 'enrol');
    expect(t.onWire('B→C')).toEqual([]);
    t.disk('B').sync();
    t.wait(0).deliver('B→C', 'enrolled');
    expect(admitted(t, ['C'])).toEqual(['C']);
  });

  test('again and again is not taken for a copy of itself, whatever is lost, late or said twice', () => {
    const t = ScriptedCluster.withLeader('A');
    const late = [];
    for (let life = 0; life < 8; life++) {
      t.crash('C').start('C');
      // Some acceptors hear of some lives, some answers arrive, and everything is also kept.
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

  test('asks one that is away ever more seldom, and soon when it is there again', () => {
    const t = ScriptedCluster.withLeader('A').crash('C').restart('B');
    const asked = (): number => t.onWire('B→C').filter((line) => line.endsWith('enrol')).length;
    t.lose('*→*').wait(60_000);
    expect(asked()).toBeGreaterThan(5);
    expect(asked()).toBeLessThan(20);
    t.lose('*→*').start('C').deliver('C→B', 'enrol');
    expect(asked()).toBe(1);
    t.lose('*→*').wait(301).deliver('C→B', 'enrol').lose('*→*').wait(301);
    expect(asked()).toBe(1);
    // C has it on record, but may not vote itself yet: it may be a copy.
    t.deliver('B→C', 'enrol').deliver('C→B', 'enrolled').lose('*→*').wait(301);
    expect(t.gauges('B', 'acceptor').onRecord).toBe(false);
    t.runFor(3000);
    expect(t.gauges('B', 'acceptor').onRecord).toBe(true);
    t.lose('*→*').wait(20_000);
    expect(asked()).toBe(0);
  });
});

describe('an old copy of the data of a node', () => {
  /** x is chosen by A and B alone, after B was copied and restarted. */
  const forgetful = () => {
    const t = ScriptedCluster.withLeader('A');
    const copy = t.disk('B').copy();
    t.restart('B').deliverAll().submit('A', 'x');
    t.lose('*→C').deliverAll('A', 'B');
    expect(t.slot(3)).toBe('x');
    return { t, copy };
  };

  test('is refused by whoever has a later epoch on record, with an error that says what to do', () => {
    const { t, copy } = forgetful();
    const newest = t.disk('B').copy();
    t.crash('A').putBack('B', copy);
    const { message } = refused(t, 'B', () => t.deliverAll('B', 'C'));
    expect(message).toMatch(
      /^the data of node B is an old copy: .*in group log the data ends in epoch 2, and does not contain the epoch 2 that C has on record/,
    );
    expect(message).toMatch(
      /old copy.*must not vote.*Restore its newest data.*start the node with an empty directory and replace it.*Only if a majority/,
    );
    // It has not voted: with its newest data the two that are left know of x.
    t.putBack('B', newest).runFor(3000);
    expect(admitted(t, ['B', 'C'])).toEqual(['B', 'C']);
    expect(t.applied('C')).toEqual(['hello from A', 'x']);
  });

  test('is refused however often it starts, and leaves no trace: the newest data then serves', () => {
    const { t, copy } = forgetful();
    const newest = t.disk('B').copy();
    t.putBack('B', copy);
    for (let times = 0; times < 6; times++) {
      refused(t, 'B', () => t.runFor(50));
      t.start('B');
    }
    refused(t, 'B', () => t.runFor(50));
    t.putBack('B', newest).runFor(1000);
    expect(admitted(t)).toEqual(['A', 'B', 'C']);
    expect(t.applied('B')).toEqual(['hello from A', 'x']);
  });

  test('is told from data that was in use for an epoch longer, without a start between', () => {
    const t = ScriptedCluster.withLeader('A');
    t.runFor(EPOCH);
    const copy = t.disk('B').copy();
    t.submit('A', 'x');
    t.runFor(EPOCH + 500);
    expect(t.gauges('B', 'acceptor').epoch).toBeGreaterThan(2);
    refused(t, 'B', () => t.putBack('B', copy).runFor(50));
  });

  test('is not told if it was made in the epoch that the data was last in', () => {
    const t = ScriptedCluster.withLeader('A');
    t.runFor(EPOCH);
    const copy = t.disk('B').copy();
    t.submit('A', 'x');
    t.runFor(EPOCH / 2)
      .putBack('B', copy)
      .runFor(50);
    expect(admitted(t)).toEqual(['A', 'B', 'C']);
  });

  test('is not told while those that could are down; but when one comes back, however often it has started by then', () => {
    const t = ScriptedCluster.withLeader('A').crash('C');
    const copy = t.disk('B').copy();
    // Only A has the life of B on record that the copy does not know of.
    t.restart('B').runFor(100, 'A', 'B').crash('A').putBack('B', copy).start('C');
    for (let life = 0; life < 5; life++) {
      t.runFor(100, 'B', 'C');
      expect(admitted(t, ['B'])).toEqual(['B']);
      t.crash('B').start('B');
    }
    t.runFor(100, 'B', 'C').start('A');
    expect(refused(t, 'B', () => t.runFor(1000)).message).toMatch(/the epoch 2 that A has on record/);
  });

  test('is not admitted by a node that has lost its own data, and what it had on record with it', () => {
    const t = ScriptedCluster.withLeader('A');
    const copy = t.disk('B').copy();
    t.restart('B').runFor(100).wipe('C').crash('A').putBack('B', copy).runFor(1000, 'B', 'C');
    expect(t.gauges('C', 'acceptor').formed).toBe(false);
    expect(admitted(t, ['B'])).toEqual([]);
    refused(t, 'B', () => t.start('A').runFor(1000));
  });

  test('that has run keeps the data that it is a copy of from voting, too: neither has all that was told', () => {
    const t = ScriptedCluster.withLeader('A').crash('C');
    const copy = t.disk('B').copy();
    t.restart('B').runFor(100, 'A', 'B');
    const other = t.disk('B').copy();
    t.crash('A').putBack('B', copy).start('C').runFor(100, 'B', 'C');
    expect(admitted(t, ['B'])).toEqual(['B']);
    refused(t, 'B', () => t.putBack('B', other).runFor(1000));
  });

  test('that was refused asks late, and often: that is not held against the newest data', () => {
    const { t, copy } = forgetful();
    const newest = t.disk('B').copy();
    const late = [];
    t.putBack('B', copy);
    for (let times = 0; times < 3; times++) {
      late.push(...t.hold('B→C', 'enrol'));
      refused(t, 'B', () => t.runFor(50, 'A', 'B'));
      t.start('B');
    }
    late.push(...t.hold('B→C', 'enrol'));
    // Its last questions know of as many epochs as the newest data, or more, and not of the one that C has on record.
    t.putBack('B', newest).release(late).runFor(1000).release(late).runFor(1000);
    expect(admitted(t)).toEqual(['A', 'B', 'C']);
    t.crash('A').restart('B').release(late).runFor(3000);
    expect(admitted(t, ['B', 'C'])).toEqual(['B', 'C']);
    expect(t.applied('C')).toEqual(['hello from A', 'x']);
  });

  test('that has run is not told by a late question of the data that it is a copy of, which looks like that of a refused copy', () => {
    const t = ScriptedCluster.withLeader('A').crash('C');
    const copy = t.disk('B').copy();
    t.crash('B').start('B');
    const late = t.hold('B→C', 'enrol');
    t.runFor(100, 'A', 'B').crash('A').putBack('B', copy).start('C').runFor(100, 'B', 'C');
    t.release(late).runFor(1000, 'B', 'C');
    expect(admitted(t, ['B'])).toEqual(['B']);
    refused(t, 'B', () => t.start('A').runFor(1000));
  });

  test('is nobody else’s affair: the others serve on', () => {
    const { t, copy } = forgetful();
    refused(t, 'B', () => t.putBack('B', copy).runFor(50));
    const y = t.submit('A', 'y');
    t.runFor(1000);
    expect(t.outcome(y)).toBe(3);
    expect(t.applied('C')).toEqual(['hello from A', 'x', 'y']);
  });
});

describe('an old copy of the data of a node that only leads', () => {
  test('takes a round again that it had not proposed in, and no promise to its former life for one to this', () => {
    const leads = ['proposer', 'leader', 'learner'];
    const placed = topology({ L: leads, M: leads, x: ['acceptor'], y: ['acceptor'], z: ['acceptor'] });
    const t = new ScriptedCluster({ topology: placed }).form().elect('M').deliverAll();
    const copy = t.disk('L').copy();
    // v is chosen by y and z, which do not hear of that; L learns it.
    t.submit('M', 'v');
    t.cut('M→x').deliverAll('M', 'y', 'z').deliver('M→L', 'decided').lose('*→*').heal();
    expect(t.applied('L')).toEqual(['v']);
    t.crash('M').wait(5000).lose('*→*');
    // L stands for what is open: z has no vote there.
    const standing = (...supporters: string[]) =>
      t.tell('L', 'leader', { kind: 'electionTimer' }).deliver(`L→${supporters}`, 'probe').deliver(`${supporters}→L`, 'probed');
    standing('y', 'z').deliver('L→z', 'prepare');
    const late = t.hold('z→L', 'promise');
    t.lose('*→*').putBack('L', copy);
    standing('x', 'y').deliver('L→x', 'prepare').deliver('x→L', 'promise').release(late);
    expect([late[0]?.message, t.gauges('L', 'leader')]).toMatchObject([{ ballot: { round: 2 } }, { phase: 'scouting', ballot: '2.L' }]);
    t.runFor(5000);
    expect(t.leads('L')).toBe(true);
    expect(t.applied('L')).toEqual(['v']);
  });
});
