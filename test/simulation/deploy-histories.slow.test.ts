import { describe, expect, test } from 'vitest';
import { runDeployHistory } from '../simulator/src/deploys/history.js';
import { drawScenario, type Scenario, type Step } from '../simulator/src/deploys/scenario.js';
import { ShownStates } from '../simulator/src/deploys/shown-states.js';
import { StateCopies } from '../simulator/src/deploys/state-copies.js';
import { seeds } from '../support/tier.js';

const run = (seed: number, overrides?: Partial<Scenario>) => runDeployHistory(seed, drawScenario(seed, overrides));

/** Log format 11, in which every replica runs the commands, and a majority confirms their writes. */
const EDIT: Partial<Scenario> = {
  format: 11,
  ...{ protocol: 'index', nodes: 3, witnesses: 0, readReplicas: 0, isRough: false, hasShortLog: false },
  ...{ difference: 'edit', share: 1000, thinkMs: 200 },
};
const ROLLING_DEPLOY = ['a', 'b', 'c'].map((node, i): Step => ({ do: 'stop', nodes: [node], release: 1, at: 1500 * i, ms: 200 }));

/** Expects that a scenario passes, and returns the kinds of its answers and events. */
const expectKept = async (overrides: Partial<Scenario>): Promise<readonly string[]> => {
  const { verdict, counts } = await run(1, { ...EDIT, ...overrides });
  expect(verdict).toEqual({ verdict: 'passed' });
  return Object.keys(counts);
};

test.each(seeds(16, 1000))('nodes with different programs keep every state that a caller was shown (seed %i)', async (seed) => {
  expect((await run(seed)).verdict).toEqual({ verdict: 'passed' });
});

describe.each(['index', 'fast'] as const)('in log format 12 (protocol %s)', (protocol) => {
  const DRAFTED = { protocol, format: 12, isApart: false, hasLargeWrites: false, hasKeys: false, migrates: false } as const;

  test('a rolling deploy with a migration keeps the group available', async () => {
    const events = await expectKept({
      ...DRAFTED,
      migrates: true,
      steps: [...ROLLING_DEPLOY, { do: 'pause', nodes: [], at: 6000, ms: 0 }],
    });
    expect(events).toEqual(expect.arrayContaining(['reply', 'read', 'watch', 'feed', 'migrations']));
    expect(events).not.toContain('UNAVAILABLE');
  });

  test('nodes that all lose power and return with an edited command keep every write', async () => {
    const steps: Step[] = [{ do: 'power cut', nodes: ['a', 'b', 'c'], release: 1, at: 1000, ms: 50 }];
    expect(await expectKept({ ...DRAFTED, hasLargeWrites: true, hasKeys: true, steps })).toContain('parts');
  });

  test('a group whose replicas disagree switches from format 11 during a deploy', async () => {
    const steps: Step[] = [...ROLLING_DEPLOY, { do: 'pause', nodes: [], at: 6000, ms: 0 }];
    expect(await expectKept({ protocol, format: 'switch', steps })).toEqual(expect.arrayContaining(['outvoted', 'drafts']));
  });
});

test.each(['index', 'fast'] as const)('without confirmation, a rolling deploy discards a shown state (protocol %s)', async (protocol) => {
  expect((await run(1, { ...EDIT, protocol, steps: ROLLING_DEPLOY, confirm: false })).verdict).toMatchObject({
    invariant: 'ShownStateKept',
  });
});

test('a rolling deploy under Multi-Paxos shows only confirmed states', async () => {
  expect(await expectKept({ steps: ROLLING_DEPLOY })).toEqual(expect.arrayContaining(['reply', 'read', 'watch', 'feed', 'outvoted']));
});

test('a rolling deploy under Fast Paxos shows only the states of a majority', async () => {
  expect(await expectKept({ protocol: 'fast', steps: ROLLING_DEPLOY })).toContain('outvoted');
});

test('nodes that are all killed and edited stop, and the previous release recovers every write', async () => {
  expect(await expectKept({ steps: [{ do: 'kill', nodes: ['a', 'b', 'c'], release: 1, at: 1000, ms: 50 }] })).toContain('REPLAY_DIFFERS');
});

test('if a kill destroys the only copy of a state that does not repeat, the nodes stop, and a restore accepts new results', async () => {
  const steps: Step[] = [
    { do: 'stop', nodes: ['b'], at: 0, ms: 4000 },
    { do: 'kill', nodes: ['a'], at: 3900, ms: 50 },
  ];
  expect(await expectKept({ difference: 'random', witnesses: 1, steps })).toEqual(expect.arrayContaining(['REPLAY_DIFFERS', 'restored']));
});

test('a cluster that has removed one of three voters loses no disk', () => {
  expect(drawScenario(200_094, { format: 11 }).steps.map((step) => step.do)).not.toContain('remove');
});

describe('a shown state counts as lost', () => {
  const stamp = (after: string) => ({ command: 'stamp', id: 'x', before: '', after });
  /** Node a computes a shown entry, is killed, and replays another. `event` precedes the kill. */
  const isLostAfter = (event: (copies: StateCopies) => void, replayed = 'x 2'): boolean => {
    const [copies, shown] = [new StateCopies(), new ShownStates(expect.unreachable)];
    copies.onExecuted('a', stamp('x 1'));
    shown.show('a', { length: 1, last: 'x 1' });
    event(copies);
    copies.onKilled('a');
    if (replayed) copies.onExecuted('a', stamp(replayed));
    return copies.isLost(shown);
  };

  test('if its only copy is killed, and the replay differs', () => {
    expect([isLostAfter(() => {}), isLostAfter(() => {}, 'x 1'), isLostAfter(() => {}, '')]).toEqual([true, false, false]);
  });

  test('if it was computed while an earlier snapshot was being written', () => {
    expect(isLostAfter((copies) => copies.onSnapshotDurable('a', 0))).toBe(true);
  });

  test.each<[string, (copies: StateCopies) => void]>([
    ['a snapshot may hold it', (copies) => copies.keep('a')],
    ['a snapshot covers more than it began with', (copies) => copies.onSnapshotDurable('a', 1)],
    ['another process has computed it', (copies) => copies.onExecuted('b', stamp('x 1'))],
    ['another process may have copied it', (copies) => copies.onSnapshotReceived('b', 'a')],
    [
      'a snapshot holds it, although an outvoted replica has skipped it and gone on',
      (copies) => {
        copies.keep('a');
        copies.onExecuted('b', stamp(''));
        copies.onExecuted('b', { command: 'append', id: 'y', before: '', after: 'y 0' });
      },
    ],
  ])('unless %s', (_, event) => expect(isLostAfter(event)).toBe(false));
});

test('an edited replica does not contradict the writes that the other made beside a witness', async () => {
  const steps: Step[] = [
    { do: 'stop', nodes: ['b'], release: 1, at: 0, ms: 3100 },
    { do: 'isolate', nodes: ['a'], at: 3000, ms: 4000 },
  ];
  expect(await expectKept({ witnesses: 1, steps })).toContain('reply');
});

test('a replica that has copied the writes of a removed member abstains, and the two that remain break the tie', async () => {
  const steps: Step[] = [
    { do: 'crash', nodes: ['b', 'c'], at: 119, ms: 457 },
    { do: 'remove', nodes: ['b'], at: 372, ms: 1328 },
  ];
  expect((await run(100_318, { ...EDIT, difference: 'coin', thinkMs: 1000, steps })).verdict).toEqual({ verdict: 'passed' });
});

test('a lagging replica whose vote forbids the only snapshot abstains, and the others break the tie', async () => {
  const steps: Step[] = [
    { do: 'idle', at: 474, ms: 15_810 },
    { do: 'crash', nodes: ['c'], at: 16_096, ms: 2601 },
    { do: 'crash', nodes: ['a'], release: 1, at: 17_042, ms: 100 },
    { do: 'crash', nodes: ['b'], release: 1, at: 17_291, ms: 207 },
  ];
  expect((await run(301_839, { ...EDIT, thinkMs: 2500, isRough: true, steps })).verdict).toEqual({ verdict: 'passed' });
});
