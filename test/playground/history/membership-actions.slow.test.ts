import { type Act, type Moment, nodesOf, Recording, ScenarioRunner, STAGES, scenarioOf, stageOf } from '@synod/playground/history';
import { expect, test } from 'vitest';

/** The time by which every change has completed. */
const DONE_MS = 4000;

const play = (acts: readonly Act[], protocol = 'multi-paxos', nodes = 3): Recording => {
  const recording = new Recording(nodesOf(nodes));
  const scene = scenarioOf({ protocol, nodes, seed: 1, acts }, STAGES);
  recording.add(new ScenarioRunner(scene, stageOf(protocol)).run(DONE_MS));
  expect(recording.violation).toBeUndefined();
  return recording;
};

const TIMEOUT_MS = 20_000;
const POLL_INTERVAL_MS = 20;

type UntimedAct<Each = Act> = Each extends Act ? Omit<Each, 'at'> : never;

/** A three-node history whose actions depend on the observed state. */
class InteractiveRun {
  readonly recording = new Recording(nodesOf(3));
  readonly #play = new ScenarioRunner(scenarioOf({ protocol: 'multi-paxos', nodes: 3, seed: 1, acts: [] }, STAGES), stageOf('multi-paxos'));

  /** Returns the leader once every node has executed a slot. Before that, a deposed leader may still appear to lead. */
  leader(): string {
    const leading = ({ nodes }: Moment) => nodes.filter(({ leading }) => leading === 'leads').map(({ node }) => node);
    const haveExecuted = ({ nodes }: Moment) => nodes.every(({ cells }) => cells.some(({ isExecuted }) => isExecuted));
    return leading(this.until('one leads', (now) => leading(now).length === 1 && haveExecuted(now)))[0] as string;
  }

  act(act: UntimedAct): void {
    this.#play.act({ ...act, at: this.#play.now });
  }

  /** Advances time until `test` returns true. */
  until(condition: string, test: (now: Moment) => boolean): Moment {
    for (;;) {
      this.recording.add(this.#play.run(this.#play.now + POLL_INTERVAL_MS));
      expect(this.recording.violation).toBeUndefined();
      const now = this.recording.at(this.#play.now);
      if (test(now)) return now;
      expect(this.#play.now, `timed out waiting until ${condition}`).toBeLessThan(TIMEOUT_MS);
    }
  }
}

test.each(['multi-paxos', 'fast-paxos'])('a node that is added first joins, and then becomes a voting member: %s', (protocol) => {
  const recording = play(
    [
      { at: 800, do: 'add' },
      { at: 3000, do: 'propose', node: 'd', text: 'tea' },
    ],
    protocol,
  );
  const standing = (at: number) => recording.at(at).nodes.map(({ node, standing }) => `${node} ${standing}`);
  expect(standing(810)).toEqual(['a member', 'b member', 'c member', 'd joins']);
  expect(standing(DONE_MS)).toEqual(['a member', 'b member', 'c member', 'd member']);
  expect(recording.at(810).members).toMatchObject({ change: { what: 'd joins' } });
  expect(recording.at(DONE_MS).members).toEqual({
    eras: [
      ['a', 'b', 'c'],
      ['a', 'b', 'c', 'd'],
    ],
    isSettled: true,
  });
  expect(recording.at(DONE_MS).nodes[3]?.cells).toContainEqual(
    expect.objectContaining({ isExecuted: true, chosen: 'tea', vote: expect.objectContaining({ durable: true }) }),
  );
});

test('a leader that is removed transfers leadership, and disappears once it is no longer needed', () => {
  const run = new InteractiveRun();
  const former = run.leader();
  const others = nodesOf(3).filter((node) => node !== former);
  run.act({ do: 'remove', node: former });
  run.until('it leaves', ({ nodes }) => nodes.some(({ node, standing }) => node === former && standing === 'leaves'));
  run.until('it is gone', ({ nodes }) => nodes.every(({ node }) => node !== former));
  expect(others).toContain(run.leader());
  run.act({ do: 'propose', node: others[0] as string, text: 'tea' });
  run.until('tea is chosen', () => run.recording.lines.some(({ text }) => text.includes(`client at ${others[0]}: tea is executed`)));
});

test('a node that lost its disk has no vote until it is replaced', () => {
  const recording = play([
    { at: 800, do: 'wipe', node: 'b' },
    { at: 820, do: 'start', node: 'b' },
    { at: 2000, do: 'replace', node: 'b' },
  ]);
  const b = (at: number) => recording.at(at).nodes.find(({ node }) => node === 'b');
  expect(b(1999)).toMatchObject({ isWiped: true, promised: undefined });
  expect(b(DONE_MS)).toMatchObject({ isWiped: false, promised: { durable: true } });
  expect(recording.at(DONE_MS).members).toMatchObject({ isSettled: true });
});

test('changes are made sequentially, even if the node that received them crashes', () => {
  const run = new InteractiveRun();
  run.leader();
  run.act({ do: 'add' });
  run.act({ do: 'add' });
  run.act({ do: 'remove', node: 'b' });
  const { members } = run.until('the first change is in progress', ({ members }) => members?.change !== undefined);
  expect(members?.change).toMatchObject({ what: 'd joins', later: ['e joins', 'b leaves'] });
  // The playground sends changes to the first member.
  run.act({ do: 'kill', node: 'a' });
  run.until('the others continue without it', ({ members }) => members?.change?.what === 'e joins');
  run.act({ do: 'start', node: 'a' });
  const done = run.until('all are done', ({ members }) => members?.isSettled === true && members.change === undefined);
  expect(done.members?.eras.at(-1)).toEqual(['a', 'c', 'd', 'e']);
});

test('a change waits while too few nodes are up to elect a leader', () => {
  const run = new InteractiveRun();
  const leader = run.leader();
  const [other] = nodesOf(3).filter((node) => node !== leader);
  run.act({ do: 'kill', node: leader });
  run.act({ do: 'kill', node: other as string });
  run.act({ do: 'remove', node: leader });
  const { members } = run.until('the change waits', ({ members }) => members?.change?.waitsFor !== undefined);
  expect(members?.change).toEqual({ what: `${leader} leaves`, waitsFor: 'no leader has answered' });
});

test('a change that is refused is abandoned, and the page shows why', () => {
  const scene = { protocol: 'multi-paxos', nodes: 4, seed: 1, quorums: { kind: 'grid', rows: 2 }, acts: [{ at: 800, do: 'add' }] };
  const recording = new Recording(nodesOf(4));
  recording.add(new ScenarioRunner(scenarioOf(scene, STAGES), stageOf('multi-paxos')).run(DONE_MS));
  const { change } = recording.at(DONE_MS).members ?? {};
  expect(change?.waitsFor).toMatch(/the membership is unchanged: .*5 nodes do not fill 2 rows/);
});

test('a protocol with fixed members refuses membership changes', () => {
  expect(() => scenarioOf({ protocol: 'synod', nodes: 3, seed: 1, acts: [{ at: 1, do: 'add' }] }, STAGES)).toThrow(
    'synod does not support membership changes',
  );
});
