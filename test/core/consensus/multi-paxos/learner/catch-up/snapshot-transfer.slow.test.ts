import type { Envelope } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import type { SnapshotFragment, SnapshotRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

/** With these options, the commands below produce a state of 6 MB and a truncated log. */
const options = { snapshot: { slots: 10, bytes: 1 << 20 }, logBytes: 1 << 26, tail: 3 };
const COMMANDS = 30;
const COMMAND_BYTES = 200_000;
/** The storage key of a learner's auxiliary records. */
const ASIDE = 'log/learner:aside';
const FRAGMENT_RECORD = 1;

/** Returns the size of the fragments on the disk of C, excluding the replay digests under the same key. */
const fragmentBytes = (t: ScriptedCluster): number =>
  [...t.disk('C').recovered(ASIDE).records].reduce((sum, record) => sum + (record[0] === FRAGMENT_RECORD ? record.length : 0), 0);

const grow = (t: ScriptedCluster, commands: number, ...nodes: string[]): ScriptedCluster => {
  const [at] = nodes as [string];
  const { length } = t.applied(at);
  for (let i = 0; i < commands; i++) {
    t.submit(at, `${length + i} `.padEnd(COMMAND_BYTES, '.'));
    t.runFor(20, ...nodes);
  }
  t.runFor(500, ...nodes);
  expect(t.applied(at)).toHaveLength(length + commands);
  return t;
};

/** Returns a cluster in which C lacks the whole state. */
const behind = (): ScriptedCluster => {
  const t = new ScriptedCluster({ newcomers: [], options }).deliverAll().elect('A').runFor(300);
  t.submit('A', 'begun');
  return grow(t.runFor(1500), COMMANDS, 'A', 'B');
};

/** Lets C receive this many fragments of a snapshot, and holds the others. */
const fetching = (t: ScriptedCluster, fragments: number): { readonly held: Envelope[]; readonly donor: string } => {
  const held = t.holdAll('*→C', 'snapshotFragment');
  let released = 0;
  for (let left = 2000; released < fragments && left > 0; left--) {
    t.runFor(1);
    const next = held.find(({ message }) => (message as SnapshotFragment).fragment === released);
    if (next === undefined) continue;
    t.release([next]);
    released++;
  }
  expect(released).toBe(fragments);
  return { held, donor: (held[0] as Envelope).from.node };
};

const fragmentsIn = (envelopes: readonly Envelope[]): readonly number[] =>
  envelopes.map(({ message }) => (message as SnapshotFragment).fragment);

const donors = (t: ScriptedCluster): readonly unknown[] =>
  t.events.filter((one) => one.event === 'snapshot installed' && one.node === 'C').map(({ from }) => from);

const transfers = (t: ScriptedCluster): number => t.events.filter((one) => one.event === 'snapshot transfer' && one.node === 'C').length;

const expectAgreement = (t: ScriptedCluster): void => {
  t.heal().runFor(8000);
  for (const node of ['B', 'C']) expect(t.applied(node)).toEqual(t.applied('A'));
};

describe('a snapshot transfer', () => {
  test('resumes where it stopped after a restart of the receiver', () => {
    const t = behind();
    const { donor } = fetching(t, 16);
    expect(fragmentBytes(t)).toBeGreaterThan(15 * 250_000);
    // C is disconnected for a while.
    t.restart('C').runFor(8000, 'A', 'B').heal();
    const again = t.holdAll('*→C', 'snapshotFragment');
    t.runFor(1500);
    expect([Math.min(...fragmentsIn(again)), transfers(t)]).toEqual([16, 1]);
    t.heal().release(again);
    expectAgreement(t);
    expect([donors(t), transfers(t)]).toEqual([[donor], 1]);
  });

  test('is not repeated if the receiver restarts after the last fragment, but before it has saved its own snapshot', () => {
    const t = behind();
    const { held, donor } = fetching(t, 16);
    t.disk('C').stallsCheckpoints = true;
    t.heal()
      .release(held.filter(({ message }) => (message as SnapshotFragment).fragment >= 16))
      .runFor(100);
    expect(donors(t)).toEqual([donor]);
    t.cut('*→C').restart('C').runFor(100);
    expect(donors(t)).toEqual([donor, donor]);
    expect(t.applied('C')).toHaveLength(COMMANDS + 1);
    // The receiver's own snapshot has replaced the fragments by now.
    expect(fragmentBytes(t)).toBe(0);
    expectAgreement(t);
  });

  test('continues from the same donor after a change of leader', () => {
    const t = behind();
    const { held, donor } = fetching(t, 10);
    t.wait(500).lose('*→*').elect('B', 'A').deliverAll();
    expect(t.leads('B')).toBe(true);
    t.heal().release(held.filter(({ message }) => (message as SnapshotFragment).fragment >= 10));
    expectAgreement(t);
    expect([donors(t)[0], transfers(t)]).toEqual([donor, 1]);
  });

  test('starts over promptly if the donor restarts', () => {
    const t = behind();
    const { donor } = fetching(t, 16);
    t.heal().restart(donor);
    const requests = t.holdAll('C→*', 'snapshotRequest');
    t.runFor(1500);
    expect(requests.length).toBeGreaterThan(0);
    t.heal().release(requests.filter(({ message }) => (message as SnapshotRequest).fragment === 0));
    expectAgreement(t);
    expect(transfers(t)).toBeGreaterThan(1);
    expect(fragmentBytes(t)).toBe(0);
  });

  test('keeps sending its original snapshot while the donor saves another', () => {
    const t = behind();
    const { held } = fetching(t, 10);
    grow(t, 12, 'A', 'B');
    t.heal().release(held.filter(({ message }) => (message as SnapshotFragment).fragment >= 10));
    expectAgreement(t);
    expect(transfers(t)).toBe(1);
  });

  test('completes without persisting fragments if the disk lacks space', () => {
    const t = behind();
    t.disk('C').free = 4_000_000;
    fetching(t, 16);
    expect(fragmentBytes(t)).toBe(0);
    expectAgreement(t);
  });

  test('deletes its persisted fragments as soon as disk space is low', () => {
    const t = behind();
    const { held } = fetching(t, 12);
    expect(fragmentBytes(t)).toBeGreaterThan(0);
    t.disk('C').free = 4_000_000;
    t.release(held.filter(({ message }) => (message as SnapshotFragment).fragment === 12));
    expect(fragmentBytes(t)).toBe(0);
    t.restart('C');
    expectAgreement(t);
  });

  test('does not wait for a stalled disk', () => {
    const t = behind();
    const { held, donor } = fetching(t, 10);
    t.disk('C').stuck = true;
    t.heal().release(held);
    t.runFor(2000);
    expect(donors(t)).toEqual([donor]);
    t.disk('C').sync();
    expectAgreement(t);
    expect(transfers(t)).toBe(1);
  });

  test('starts over if the persisted fragments are corrupt', () => {
    const t = behind();
    fetching(t, 16);
    t.crash('C')
      .disk('C')
      .corrupt(ASIDE, new Uint8Array([1, 9, 9, 9]));
    t.heal().restart('C');
    expectAgreement(t);
    expect(transfers(t)).toBe(2);
  });

  test('completes although a third of its fragments are lost', () => {
    const t = behind();
    for (let lost = 0; donors(t).length === 0; lost++) {
      expect(lost).toBeLessThan(200);
      t.runFor(100);
      const held = t.holdAll('*→C', 'snapshotFragment');
      t.runFor(100)
        .heal()
        .release(held.filter((_, i) => i % 3 !== lost % 3));
    }
    expectAgreement(t);
  });

  test.each([
    ['the donor does not stream fragments', 'synod:snapshotWindow'],
    ['the message with the snapshot size is lost', 'synod:snapshotSizeOrGone'],
  ])('completes if %s', (_, kind) => {
    const t = behind().mute('*→*', kind);
    t.runFor(8000);
    expect(donors(t)).toHaveLength(1);
    expectAgreement(t);
  });

  test('completes under heavy writes, which are throttled but not stopped', () => {
    const t = behind();
    const { held } = fetching(t, 10);
    const { length } = t.applied('A');
    const tickets: number[] = [];
    for (let i = 0; i < 1000; i++) {
      // Keep four commands in flight.
      while (tickets.filter((ticket) => t.outcome(ticket) === undefined).length < 4)
        tickets.push(t.submit('A', `more ${tickets.length} `.padEnd(COMMAND_BYTES, '.'), 30_000));
      t.wait(5).deliverAll();
      const next = held.find(({ message }) => (message as SnapshotFragment).fragment === 10 + i / 100);
      if (next !== undefined) t.release([next]);
    }
    // The writes fill the retained log, and then continue at about 1 MiB per second for 5 s.
    const written = t.applied('A').length - length;
    expect(written).toBeGreaterThan(45);
    expect(written).toBeLessThan(100);
    expectAgreement(t);
    expect(transfers(t)).toBe(1);
  });

  test('is reported with the remaining bytes and an estimated time', () => {
    const t = behind();
    const { held } = fetching(t, 6);
    const lacks = () => t.gauges('C', 'learner').catchingUp;
    expect(lacks()).toMatch(/^\d MB behind.*; it is fetching the state of [AB]$/);
    t.runFor(3000, 'A', 'B').release(held.filter(({ message }) => (message as SnapshotFragment).fragment === 6));
    expect(lacks()).toMatch(/^\d MB behind, about \d+ s; it is fetching the state of [AB]$/);
    t.heal().release(held);
    expectAgreement(t);
    expect(lacks()).toBeUndefined();
  });
});
