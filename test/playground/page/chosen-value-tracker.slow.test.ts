import { SeededRandom } from '@synod/core/simulation';
import { type Act, nodesOf, Recording, type Scenario, ScenarioRunner, stageOf } from '@synod/playground/history';
import { LESSONS, type Lesson, momentsOf } from '@synod/playground/lessons';
import { describeOutcome, settledTimeOf } from '@synod/playground/page/all-rules-outcome';
import { ChosenValueTracker, countedVotesIn } from '@synod/playground/page/chosen-value-tracker';
import { quorumIn } from '@synod/playground/page/scenario-quorums';
import { REMOVABLE_RULES } from '@synod/playground/rule-challenges';
import { expect, test } from 'vitest';

const NODES = nodesOf(3);
const STEP_MS = 40;

const trackerOf = (scene: Scenario, recording: Recording): ChosenValueTracker => {
  const quorum = quorumIn(scene, NODES, stageOf(scene.protocol).fixedQuorums?.(NODES.length));
  return new ChosenValueTracker(recording, () => quorum, countedVotesIn(scene));
};

/** Plays a challenge. `next` returns the user's next action, or undefined to stop. */
const play = (without: string, next: (recording: Recording, step: number) => object | undefined) => {
  const scene: Scenario = { protocol: 'synod', nodes: 3, seed: 1, byHand: true, without, acts: [] };
  const [runner, recording] = [new ScenarioRunner(scene, stageOf('synod')), new Recording(NODES)];
  recording.add(runner.run(500));
  for (let step = 0; recording.violation === undefined; step++) {
    const act = next(recording, step);
    if (act === undefined) break;
    runner.act({ ...act, at: runner.now } as Act);
    recording.add(runner.run(runner.now + STEP_MS));
  }
  const tracker = trackerOf(scene, recording);
  tracker.chosenAt(recording.end);
  return { recording, choices: tracker.chosenUpTo(recording.end) };
};

/** Returns proposals at a and c, followed by deliveries, each given as sender, receiver and message. */
const duelWith = (deliveries: readonly string[]): readonly object[] => [
  { do: 'propose', node: 'a', text: 'tea' },
  { do: 'propose', node: 'c', text: 'coffee' },
  ...deliveries.map((text) => {
    const [from, to, ...what] = text.split(' ');
    return { do: 'deliver', from, to, what: what.join(' ') };
  }),
];

const randomUser =
  (random: SeededRandom, crashes: boolean) =>
  (recording: Recording, step: number): object | undefined => {
    const { nodes, waiting } = recording.at(recording.end);
    const down = nodes.find(({ state }) => state === 'down');
    if (step === 30) return undefined;
    if (down !== undefined) return { do: 'start', node: down.node };
    if (crashes && random.chance(150)) return { do: 'kill', node: random.pick(NODES) };
    if (waiting.length === 0 || random.chance(200)) return { do: 'propose', node: random.pick(NODES), text: `v${step}` };
    const { from, to, what } = random.pick(waiting);
    return { do: 'deliver', from, to, what };
  };

test.each(REMOVABLE_RULES)('with "$title", a run ends just if two values are shown as chosen, each with its acceptors', ({ name }) => {
  let violations = 0;
  for (let seed = 1; seed <= 400 && violations < 5; seed++) {
    const { recording, choices } = play(name, randomUser(new SeededRandom(seed), name === 'disk'));
    const isBroken = recording.violation !== undefined;
    violations += Number(isBroken);
    expect(choices.length > 1, `seed ${seed}`).toBe(isBroken);
    for (const { by } of choices) expect(by?.nodes.length, `seed ${seed}`).toBeGreaterThanOrEqual(name === 'quorum' ? 1 : 2);
  }
  expect(violations).toBeGreaterThan(0);
});

test.each([
  ['promised', [], '1.a'],
  ['voted at', ['b c promise 1.c', 'c b accept 1.c'], '1.c'],
])('with "ignore promises", a lower ballot reaches an acceptor that has %s a higher one, as the text says', (_, more, voted) => {
  const acts = duelWith(['a b prepare 1.a', 'b a promise 1.a', 'c b prepare 1.c', ...more, 'a b accept 1.a']);
  const { recording } = play('promises', (_, step) => acts[step]);
  expect(recording.at(recording.end).nodes[1]?.cells[0]?.vote?.ballot).toBe(voted);
});

test('the same steps with all rules show what the last step chooses, and nothing until it is simulated', () => {
  const deliveries = ['a b prepare 1.a', 'b a promise 1.a', 'c b prepare 1.c', 'b c promise 1.c', 'a b accept 1.a', 'c b accept 1.c'];
  const acts = duelWith(deliveries).map((act, step) => ({ ...act, at: 500 + step * STEP_MS }) as Act);
  const scene: Scenario = { protocol: 'synod', nodes: 3, seed: 1, byHand: true, acts };
  const [runner, recording] = [new ScenarioRunner(scene, stageOf('synod')), new Recording(NODES)];
  const tracker = trackerOf(scene, recording);
  const lastStepAt = acts.at(-1)?.at as number;
  const time = settledTimeOf(scene, lastStepAt);
  const outcomes = [lastStepAt, time + 1].map((until) => {
    recording.add(runner.run(until));
    tracker.chosenAt(time);
    return describeOutcome(recording, time, tracker.chosenUpTo(time));
  });
  expect(outcomes).toEqual(['The steps are still being simulated', 'Only coffee is chosen']);
});

test('in Egalitarian Paxos, a command is shown as chosen only with the dependencies that are final', () => {
  const lesson = LESSONS.find(({ id }) => id === 'no-leader') as Lesson;
  const recording = new Recording(NODES);
  recording.add(new ScenarioRunner(lesson.scene, stageOf('epaxos')).run(1200));
  const time = momentsOf(lesson, recording)[3] as number;
  const isChosen = trackerOf(lesson.scene, recording).chosenAt(time);
  const framed = recording.at(time).nodes.flatMap(({ node, cells }) => cells.filter(isChosen).map(({ at }) => `${at} on ${node}`));
  expect(framed.filter((each) => each.includes('.2'))).toEqual(['a.2 on a', 'a.2 on c']);
});

test('a challenge explains why it drops the requests that a waiting node forwards', () => {
  const { recording } = play('value', (_, step) =>
    step < 100 ? (step === 0 ? { do: 'propose', node: 'a', text: 'tea' } : { do: 'mend', from: 'a', to: 'b' }) : undefined,
  );
  expect(recording.lines.map(({ text }) => text).join('\n')).toContain('(this simulation blocks such messages)');
});
