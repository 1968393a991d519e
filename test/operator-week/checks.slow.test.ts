import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { checkProgress, restartChecked } from './availability-checks.js';
import { drawHistory } from './draw-history.js';
import { formatHistory, type History, type Step } from './history.js';
import { AVAILABILITY_LIMITS, DURABILITY_LIMITS, REJECTED_ORIGINAL_LIMIT } from './limits.js';
import { OperatorWeek } from './operator-week.js';
import { play } from './play.js';
import { CHANGE_REFUSALS, RESTORE_REFUSALS } from './refusals.js';
import { repair } from './repair.js';
import { RunTotals } from './run-totals.js';
import { shrink } from './shrink.js';

const nodes = ['a', 'b', 'c'];
const groups = [{ name: 'orders' }];

test.each([...AVAILABILITY_LIMITS, ...DURABILITY_LIMITS, REJECTED_ORIGINAL_LIMIT, ...CHANGE_REFUSALS, ...RESTORE_REFUSALS])(
  'the manual states the limit: $quotation',
  ({ page, quotation }) => {
    expect(readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8').replace(/\s+/g, ' ')).toContain(quotation);
  },
);

describe('a fault that no step explains', () => {
  const servingWeek = (): OperatorWeek => {
    const week = new OperatorWeek({ nodes, groups }, 1);
    for (const node of nodes) week.start(node);
    week.run(3000);
    expect(checkProgress(week)).toEqual([]);
    return week;
  };

  test('fails the check of durability if the nodes forget their data', () => {
    const week = servingWeek();
    for (const node of nodes) week.cluster.wipe(node);
    week.cluster.launch(...nodes).run(3000);
    expect(() => checkProgress(week)).toThrow(expect.objectContaining({ rule: 'durability' }));
  });

  test('fails the check of progress if a quorum hangs', () => {
    const week = servingWeek();
    for (const node of ['b', 'c']) week.cluster.pause(node, 100_000);
    expect(() => checkProgress(week)).toThrow(expect.objectContaining({ rule: 'progress' }));
  });

  test('fails the check of restarts if a ready node does not vote', () => {
    const week = servingWeek();
    week.cluster.pause('b', 100_000);
    expect(() => restartChecked(week, 'c')).toThrow(expect.objectContaining({ rule: 'restart' }));
  });

  test('fails the check of remedies if a node does not start', async () => {
    const week = servingWeek();
    week.crash('c');
    week.cluster.machine('c').failure = Object.assign(new Error('it has no other volume'), { code: 'OTHER_CLUSTER' });
    await expect(repair(week)).rejects.toMatchObject({ rule: 'remedy' });
  });
});

const refounding: History = {
  seed: 1,
  deployment: { nodes, groups: [...groups, { name: 'stock' }], slowLinks: true },
  steps: [{ do: 'loseVolume', nodes }, { do: 'heal' }, { do: 'start', nodes }, { do: 'wait', ms: 3000 }, { do: 'check' }],
};

test('a history that loses writes within a limit of the manual and has no backup ends early, and shrinks to the steps that matter', async () => {
  const endsEarly = async (history: History) => (await play(history)).ending === 'ended early';
  expect(await endsEarly(refounding)).toBe(true);
  const { deployment, steps } = await shrink(refounding, endsEarly);
  expect(deployment).toEqual({ nodes: [expect.anything()], groups: [expect.anything()] });
  expect(steps.map((step) => step.do)).toEqual(['loseVolume', 'start', expect.stringMatching(/^(wait|check)$/)]);
});

test('a run reports for how long the checks of its histories applied', async () => {
  const totals = new RunTotals();
  const endingOf = async (...steps: readonly Step[]) => {
    const outcome = await play({ seed: 1, deployment: { nodes, groups }, steps });
    totals.add(outcome);
    return outcome.ending;
  };
  const replacements = nodes.flatMap((node): Step[] => [{ do: 'loseVolume', nodes: [node] }, { do: 'start', nodes }, { do: 'repair' }]);
  expect(await endingOf(...replacements)).toBe('kept all checks');
  expect(await endingOf({ do: 'backup' }, ...refounding.steps)).toBe('regained all checks');
  expect(await endingOf({ do: 'loseVolume', nodes }, { do: 'start', nodes }, { do: 'crash', nodes })).toBe('ended under a limit');
  expect(`${totals}`).toContain('1 kept all checks, 1 regained all checks, 1 ended under a limit, 0 ended early, 0 failed');
});

test('a copy that has taken over counts as the latest data, and its original as outdated', async () => {
  const onC = (...names: readonly ('snapshot' | 'mountSnapshot' | 'remount' | 'start')[]) =>
    names.map((name) => ({ do: name, nodes: ['c'] }));
  const repair = { do: 'repair' } as const;
  const steps = [...onC('snapshot', 'mountSnapshot', 'start'), repair, ...onC('remount', 'start'), repair];
  const { ending, journal } = await play({ seed: 1, deployment: { nodes, groups }, steps });
  expect(journal).toContainEqual(expect.stringContaining('c has failed with OLD_DATA'));
  expect(ending).toBe('regained all checks');
});

test.each([
  { down: ['c'], rejections: 2, ending: 'regained all checks' },
  { down: [], rejections: 1, ending: 'kept all checks' },
])('an original is rejected after its copy only if a voter missed its restart (down: $down)', async ({ down, rejections, ending }) => {
  const steps: Step[] = [
    { do: 'crash', nodes: down },
    { do: 'snapshot', nodes: ['b'] },
    { do: 'rollingRestart', nodes: ['b'] },
    { do: 'wait', ms: 9000 },
    { do: 'mountSnapshot', nodes: ['b'] },
    { do: 'start', nodes: ['c', 'b'] },
    { do: 'wait', ms: 3000 },
    { do: 'repair' },
  ];
  const outcome = await play({ seed: 1, deployment: { nodes, groups }, steps });
  expect(outcome.ending).toBe(ending);
  expect(outcome.journal.filter((line) => line.includes('b has failed with OLD_DATA'))).toHaveLength(rejections);
  expect(outcome.journal).not.toContainEqual(expect.stringContaining('within a limit of the manual'));
});

test('a change that is refused beside another is repeated, and must then complete', async () => {
  const change = { do: 'change', group: 'orders', remove: ['c'] } as const;
  const outcome = await play({ seed: 1, deployment: { nodes, groups }, steps: [{ ...change, inBackground: true }, change] });
  expect(outcome.journal).toContainEqual(expect.stringContaining('another membership change'));
  expect(outcome).toMatchObject({ ending: 'kept all checks', counts: { checkedChanges: 1 } });
});

test('a saved history replays exactly as its seed does', async () => {
  const history = drawHistory(4);
  expect(await play(JSON.parse(formatHistory(history)))).toEqual(await play(history));
});
