import { describe, expect, test } from 'vitest';
import { ScriptedCluster } from '../../../scripted-cluster.js';

const ALL = ['A', 'B', 'C'];

/** Restarts these nodes one at a time, with a program that supports this version. */
const deploy = (t: ScriptedCluster, version: number, ...nodes: string[]): ScriptedCluster => {
  for (const node of nodes) {
    t.programVersions[node] = version;
    t.crash(node).runFor(100).start(node).runFor(1500);
  }
  return t;
};

const versionAt = (t: ScriptedCluster, node: string): unknown => t.gauges(node, 'learner').version;
const versions = (t: ScriptedCluster): readonly unknown[] => ALL.map((node) => versionAt(t, node));
const listed = (t: ScriptedCluster, ...nodes: string[]): readonly string[] => nodes.map((node) => t.applied(node).slice(1).join(' '));

describe('a version of the state machine', () => {
  test('is activated at one log position, once every learner supports it', () => {
    const t = deploy(ScriptedCluster.withLeader('A'), 2, 'B', 'C');
    t.submit('B', 'x');
    t.runFor(2000);
    expect(versions(t)).toEqual([1, 1, 1]);
    deploy(t, 2, 'A').runFor(3000);
    t.submit('B', 'y');
    t.runFor(2000);
    expect(versions(t)).toEqual([2, 2, 2]);
    expect(listed(t, ...ALL)).toEqual(['x y2', 'x y2', 'x y2']);
  });

  test('is not activated while a learner is down, because it may run the old program', () => {
    const t = deploy(ScriptedCluster.withLeader('A'), 2, 'B', 'A').crash('C').runFor(5000, 'A', 'B');
    expect(['A', 'B'].map((node) => versionAt(t, node))).toEqual([1, 1]);
    t.programVersions.C = 2;
    t.start('C').runFor(5000);
    expect(versions(t)).toEqual([2, 2, 2]);
  });

  test('is the same on all nodes if the leader crashes after only it has voted for the switch', () => {
    const t = deploy(ScriptedCluster.withLeader('A'), 2, ...ALL.slice(0, 2));
    t.programVersions.C = 2;
    t.crash('C').runFor(100).start('C');
    // Run until the leader proposes the switch, and then drop its messages.
    while (
      !t.traced.some(
        ({ event, entries }) => event === 'propose' && (entries as { payload: Uint8Array }[]).some(({ payload }) => payload.length === 5),
      )
    )
      t.runFor(20);
    const leader = ALL.find((node) => t.leads(node)) as string;
    const others = ALL.filter((node) => node !== leader);
    t.lose('*→*').crash(leader);
    t.submit(others[0] as string, 'x');
    t.runFor(8000, ...others)
      .start(leader)
      .runFor(5000);
    t.submit(others[1] as string, 'y');
    t.runFor(2000);
    expect(versions(t)).toEqual([2, 2, 2]);
    const [first, ...rest] = listed(t, ...ALL);
    expect(first).toMatch(/^x2? y2$/);
    expect(rest).toEqual([first, first]);
  });

  test('is stored in snapshots, for lagging learners and for restarts', () => {
    const options = { snapshot: { slots: 4, bytes: 1 << 20 }, tail: 1 };
    const t = deploy(ScriptedCluster.withLeader('A', ['A'], { options }), 2, ...ALL).runFor(3000);
    expect(versions(t)).toEqual([2, 2, 2]);
    t.crash('C');
    for (let i = 0; i < 20; i++) {
      t.submit('A', `x${i}`);
      t.runFor(100, 'A', 'B');
    }
    t.start('C').runFor(5000);
    for (const node of ALL) t.crash(node);
    for (const node of ALL) t.start(node);
    t.runFor(3000).submit('A', 'y');
    t.runFor(2000);
    expect(versions(t)).toEqual([2, 2, 2]);
    const [first, ...rest] = listed(t, ...ALL);
    expect(first).toMatch(/^x02 .* x192 y2$/);
    expect(rest).toEqual([first, first]);
  });

  test('stops a node whose program is older, and loses nothing', () => {
    const t = deploy(ScriptedCluster.withLeader('A'), 2, ...ALL).runFor(3000);
    t.submit('A', 'x');
    t.runFor(1000).crash('C');
    t.programVersions.C = 1;
    expect(() => t.start('C').runFor(3000)).toThrow(expect.objectContaining({ code: 'OLDER_PROGRAM' }));
    t.crash('C');
    t.programVersions.C = 3;
    t.start('C').runFor(3000);
    expect(listed(t, ...ALL)).toEqual(['x2', 'x2', 'x2']);
  });
});
