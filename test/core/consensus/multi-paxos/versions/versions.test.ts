import { describe, expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

const ALL = ['A', 'B', 'C'];

/** These nodes start again, one after the other, with a program that knows this version. */
const deploy = (t: ScriptedCluster, version: number, ...nodes: string[]): ScriptedCluster => {
  for (const node of nodes) {
    t.programs[node] = version;
    t.crash(node).runFor(100).start(node).runFor(1500);
  }
  return t;
};

const versionAt = (t: ScriptedCluster, node: string): unknown => t.gauges(node, 'learner').version;
const versions = (t: ScriptedCluster): readonly unknown[] => ALL.map((node) => versionAt(t, node));
const listed = (t: ScriptedCluster, ...nodes: string[]): readonly string[] => nodes.map((node) => t.applied(node).slice(1).join(' '));

describe('a version of the state machine', () => {
  test('is in force at one place of the log, once every learner knows it', () => {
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

  test('does not come while a learner is away, which may have the old program', () => {
    const t = deploy(ScriptedCluster.withLeader('A'), 2, 'B', 'A').crash('C').runFor(5000, 'A', 'B');
    expect(['A', 'B'].map((node) => versionAt(t, node))).toEqual([1, 1]);
    t.programs.C = 2;
    t.start('C').runFor(5000);
    expect(versions(t)).toEqual([2, 2, 2]);
  });

  test('is the same for all if the leader dies after it alone has voted for the switch', () => {
    const t = deploy(ScriptedCluster.withLeader('A'), 2, ...ALL.slice(0, 2));
    t.programs.C = 2;
    t.crash('C').runFor(100).start('C');
    // Whoever leads says so to nobody.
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

  test('is kept in snapshots, for a learner that was away for long, and for the next life of all', () => {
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
    t.programs.C = 1;
    expect(() => t.start('C').runFor(3000)).toThrow(expect.objectContaining({ code: 'OLDER_PROGRAM' }));
    t.crash('C');
    t.programs.C = 3;
    t.start('C').runFor(3000);
    expect(listed(t, ...ALL)).toEqual(['x2', 'x2', 'x2']);
  });
});
