import { colocated, topology } from '@synod/core';
import type { Envelope, Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import type { SnapshotFragment } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

/** Takes a snapshot and truncates the log after a few commands. All invariants are checked. */
const options = { snapshot: { slots: 10, bytes: 600 }, tail: 3 };

const began = (newcomers = '', placed = colocated([...'ABC'])): ScriptedCluster => {
  const t = new ScriptedCluster({ topology: placed, newcomers: [...newcomers], options }).deliverAll().elect('A').runFor(300);
  t.submit('A', 'begun');
  return t.runFor(1500);
};

/** Executes more commands on the given nodes, isolated from all others. */
const grow = (t: ScriptedCluster, commands: number, ...nodes: string[]): ScriptedCluster => {
  const [at] = nodes as [string];
  const length = t.applied(at).length;
  for (let i = 0; i < commands; i++) {
    t.submit(at, `command ${length + i}`);
    t.runFor(20, ...nodes);
  }
  t.runFor(500, ...nodes);
  expect(t.applied(at)).toHaveLength(length + commands);
  return t;
};

/** Runs the cluster until the given snapshot fragment has been sent, and returns it. */
const sent = (t: ScriptedCluster, pieces: readonly Envelope[], piece: number): Envelope => {
  for (let left = 400; left > 0; left--) {
    const found = pieces.findLast(({ message }) => (message as SnapshotFragment).fragment === piece);
    if (found !== undefined) return found;
    t.runFor(5);
  }
  throw new Error(`no node sends fragment ${piece}`);
};

/** Returns the donor of each snapshot that a node has installed. */
const donors = (t: ScriptedCluster, node: string): readonly unknown[] =>
  t.events.filter((one) => one.event === 'snapshot installed' && one.node === node).map(({ from }) => from);

const expectAgreement = (t: ScriptedCluster, ...nodes: string[]): void => {
  t.heal().runFor(5000);
  const [first, ...others] = nodes.map((node) => t.applied(node));
  for (const other of others) expect(other).toEqual(first);
};

describe('a snapshot from a peer', () => {
  test('is discarded if the node has executed beyond it by the time it arrives', () => {
    const t = grow(began(), 4, 'A', 'B').mute('*→C', 'snapshotOffer');
    const entries = t.holdAll('*→C', 'synod:catchUpResponse', 'chosen');
    t.runFor(1500).heal();
    const pieces = t.holdAll('*→C', 'snapshotFragment');
    t.release([sent(t, pieces, 0)]);
    const last = sent(t, pieces, 1);
    const before = t.applied('C').length;
    t.release(entries);
    grow(t, 1, 'A', 'B', 'C');
    const { length } = t.applied('C');
    expect(length).toBeGreaterThan(before);
    t.release([last]);
    expect([t.applied('C').length, donors(t, 'C')]).toEqual([length, []]);
    expectAgreement(t, 'A', 'B', 'C');
  });

  test('includes the members if it is taken during a membership change', () => {
    const t = grow(began('D').runFor(1000), 30, 'A', 'B');
    t.cut('*→C', 'C→*').mute('*→*', 'synod:progressReport');
    const change = t.changeMembers('A', { add: ['D'] });
    t.runFor(3000);
    t.heal().mute('*→*', 'synod:progressReport').runFor(2000);
    expect([t.outcome(change), donors(t, 'C').length]).toEqual([undefined, 1]);
    t.restart('C').heal().runFor(8000);
    expect(t.outcome(change)).toBe('done');
    t.crash('A').runFor(5000);
    grow(t, 1, 'C', 'B', 'D');
    expectAgreement(t, 'B', 'C', 'D');
  });

  test("is not continued by another machine that has taken the donor's name", () => {
    const t = grow(began('', colocated([...'ABCDE'])), 30, 'A', 'B', 'D', 'E').mute('A,D,E→C', 'snapshotOffer');
    const requests = t.holdAll('C→B', 'snapshotRequest');
    const pieces = t.holdAll('B→C', 'snapshotFragment');
    while (requests.length === 0) t.runFor(5);
    t.release(requests.slice(0, 1)).release([sent(t, pieces, 0)]);
    t.heal().cut('*→C', 'C→*').wipe('B');
    grow(t, 5, 'A', 'B', 'D', 'E');
    // The first request arrives again, so the new machine prepares a later snapshot for the same transfer.
    t.heal().mute('*→C', 'snapshotOffer').release(requests.slice(0, 1)).runFor(1000);
    expect(donors(t, 'C')).toEqual([]);
    expectAgreement(t, 'A', 'B', 'C');
  });

  test('does not change the snapshot that the receiver is sending to a third node', () => {
    const t = grow(began('', colocated([...'ABCDE'])).crash('D'), 15, 'A', 'B', 'C', 'E');
    const old = t.applied('C').length;
    const index = t.gauges('C', 'learner').applied as number;
    grow(t, 15, 'A', 'B', 'E').start('D').cut('A,B,E→D', 'D→A,B,E');
    const toD = t.holdAll('C→D', 'snapshotFragment');
    const toC = t.holdAll('A,B,E→C', 'snapshotFragment');
    // A read reveals the length of the log to D.
    t.send('C→D', 'proposer', 'learner', { kind: 'query', origin: 'C', id: 1, index, queries: [] } as Message);
    t.release([sent(t, toD, 0)]).release([sent(t, toC, 0)]);
    t.release([sent(t, toC, 1)]);
    expect([donors(t, 'C').length, t.applied('C').length]).toEqual([1, old + 15]);
    t.release([sent(t, toD, 1)]);
    expect([donors(t, 'D'), t.applied('D').length]).toEqual([['C'], old]);
    expectAgreement(t, 'A', 'B', 'C', 'D');
  });

  test('leaves the promise and votes of the receiver intact, and none of these votes is treated as chosen', () => {
    const t = began();
    // C leads, and only C votes.
    t.wait(500).lose('*→*').elect('C', 'B').lose('*→*');
    t.submit('C', 'unheard', 1000);
    t.runFor(100, 'C').runFor(3000, 'A', 'B');
    grow(t, 30, 'A', 'B');
    expect(t.gauges('C', 'acceptor').promised).toContain('.C');
    const pieces = t.holdAll('*→C', 'snapshotFragment');
    t.release([sent(t, pieces, 0)]);
    const last = sent(t, pieces, 1);
    const disk = t.disk('C').copy();
    const { promised } = t.gauges('C', 'acceptor');
    t.release([last]);
    // C truncates only as far as the leader allows.
    const { truncatedBelow } = t.gauges('A', 'acceptor');
    expect(truncatedBelow).toBeLessThan(t.gauges('C', 'learner').applied as number);
    expect([donors(t, 'C').length, t.gauges('C', 'acceptor')]).toEqual([1, expect.objectContaining({ promised, truncatedBelow })]);
    // C crashes before the snapshot is durable.
    t.restoreDisk('C', disk).runFor(20, 'C');
    expect(t.applied('C')).not.toContain('unheard');
    expectAgreement(t, 'A', 'B', 'C');
    t.crash('A').runFor(3000);
    grow(t, 1, 'C', 'B');
    expect(t.applied('C')).not.toContain('unheard');
  });

  test('is discarded if the node restarts during the transfer', () => {
    const t = grow(began(), 30, 'A', 'B');
    const pieces = t.holdAll('*→C', 'snapshotFragment');
    t.release([sent(t, pieces, 0)]);
    const last = sent(t, pieces, 1);
    const { length } = t.applied('C');
    t.restart('C').release([last]);
    expect([t.applied('C').length, donors(t, 'C')]).toEqual([length, []]);
    expectAgreement(t, 'A', 'B', 'C');
    expect(donors(t, 'C')).toHaveLength(1);
  });

  test('may come from a node on an old copy of its disk, and the receiver catches up from there', () => {
    const t = began('', topology({ A: ['*'], B: ['*'], C: ['*'], L: ['learner'] }));
    grow(t, 15, 'A', 'B', 'L');
    const [old, { length }] = [t.disk('L').copy(), t.applied('L')];
    grow(t, 15, 'A', 'B', 'L')
      .cut('A,B→L', 'L→A,B')
      .restoreDisk('L', old)
      .mute('A,B→C', 'snapshotOffer', 'synod:catchUpResponse')
      .runFor(2000);
    expect(donors(t, 'C')).toEqual(['L']);
    expect(t.applied('C').length).toBeLessThanOrEqual(length);
    expectAgreement(t, 'A', 'B', 'C', 'L');
  });
});
