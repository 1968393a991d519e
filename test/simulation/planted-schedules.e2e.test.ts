import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { played } from '../simulator/src/explore/replay-schedule.js';
import type { NarrowLink, Step } from '../simulator/src/explore/step.js';
import { SCHEDULED } from '../simulator/src/mutants/scheduled.js';

const simulate = fileURLToPath(new URL('../simulator/dist/main.js', import.meta.url));
const directory = mkdtempSync(join(tmpdir(), 'synod-schedules-'));

afterAll(() => rmSync(directory, { recursive: true, force: true }));

const hear = (groups: string, ...but: NarrowLink[]): Step => ({ do: 'hear', among: groups.split(' ').map((group) => [...group]), but });
const held = (from: string, to: string, kind?: string): NarrowLink => ({ from, to, frames: 0, beyond: 'held', ...(kind && { kind }) });
const lost = (from: string, to: string, kind?: string): NarrowLink => ({ ...held(from, to, kind), beyond: 'lost' });
const release = (from: string, to: string): Step => ({ do: 'release', from, to, again: false });
const pass = (ms: number): Step => ({ do: 'pass', ms });
const stand = (node: string, silence = 500): Step => ({ do: 'stand', node, silence, unheard: false });
const latePromises = (node: string): Step => ({ do: 'stand', node, silence: 500, unheard: false, late: 'promises' });
const loseDisk = (node: string): Step => ({ do: 'lose disk', node });
const ask = (nodes: string, times = 1, deadline = 30_000): Step => {
  const [node = '', ...besides] = nodes;
  return { do: 'ask', node, besides, what: 'command', times, apart: 1, deadline };
};

/** The caller asks again as soon as it is told that the outcome is unknown. */
const askAgain = (node: string, deadline: number): Extract<Step, { do: 'ask' }> => ({
  ...{ do: 'ask', node, what: 'command', times: 1, apart: 0 },
  ...{ deadline, again: 1 },
});

const read = (node: string): Extract<Step, { do: 'ask' }> => ({ do: 'ask', node, what: 'other', times: 1, apart: 0, deadline: 2000 });
const crash = (node: string): Step => ({ do: 'crash', node, how: 'kill' });
const restart = (nodes: string): Step[] => [...[...nodes].map(crash), ...[...nodes].map((node): Step => ({ do: 'start', node }))];
const clocks = (ms: number, nodes: string): Step => ({ do: 'clock', nodes: [...nodes], ms });

const change = (wish: { readonly add?: string; readonly remove?: string; readonly replace?: string }, waits: number): Step => ({
  ...{
    do: 'members',
    node: 'a',
    add: [...(wish.add ?? '')],
    remove: [...(wish.remove ?? '')],
    replace: [...(wish.replace ?? '')],
    roles: {},
  },
  ...{ deadline: 600_000, waits },
});
const play = (node: string, ...roles: ('leader' | 'learner' | 'proposer')[]): Step => ({
  ...{ do: 'members', node: 'c', add: [], remove: [], replace: [], roles: { [node]: roles } },
  ...{ deadline: 600_000, waits: 5000 },
});
const add = (newcomer: string, waits: number): Step => change({ add: newcomer }, waits);
const until = (moment: string, within: number, node?: string): Step => ({ do: 'until', moment, within, ...(node && { node }) });
const restore = (nodes: string): Step => ({ do: 'restore', nodes: [...nodes] });
const deaf = (to: string): NarrowLink => ({ from: '*', to, frames: 0, beyond: 'lost', role: 'learner' });

/** Votes come 8 s late to a majority of five, whose log time falls behind. Only one of its acceptors is in the next majority. */
const TWO_MAJORITIES: readonly Step[] = [
  ...[stand('a'), ask('a'), pass(50), hear('abc', lost('b', '*'), lost('c', '*'), held('a', 'b'), held('a', 'c')), ask('a'), pass(8000)],
  ...[release('a', '*'), pass(50), hear('abc'), stand('b'), ask('b', 12), pass(50), hear('cde'), stand('d'), ask('d', 12), pass(50)],
];

/** A single caller. */
const alone = (node: string, deadline = 30_000): Extract<Step, { do: 'ask' }> => ({
  ...{ do: 'ask', node, what: 'command', times: 1, apart: 0 },
  deadline,
});
/** So does the node `guest`, which is no member. */
const hearWith = (guest: string, ...but: NarrowLink[]): Step => ({ do: 'hear', among: [[...'abc', guest]], but });
/** With this seed there is a node outside the cluster. */
const OUTSIDE = 3;
const SLOW_DISKS = 5;

/** c hears nobody, and has begun something. */
const HEARS_NOBODY: readonly Step[] = [
  ...[hear('abc', lost('*', 'c')), alone('c'), pass(50)],
  { do: 'serve', node: 'a', without: ['c'], how: 'deaf' },
];

/** The proposer of c has a session, and knows since when a leads. */
const KNOWN = [stand('a'), ask('c'), pass(400)];
/** The request of c is still on its way when its caller is told that the outcome is unknown. */
const GIVEN_UP = [hear('abc', held('c', '*')), ask('c', 1, 300), pass(301), crash('c')];

/** Each is the shortest way that is known to show a bug, and passes without it. */
const SCHEDULES: readonly (readonly [bug: string, rule: string, protocol: string, nodes: number, seed: number, steps: readonly Step[]])[] =
  [
    [
      'late-register-promise',
      'InTerm',
      'register-members',
      3,
      1,
      [
        ...[hear('abc', held('*', 'c')), ask('c'), hear('ab'), add('x', 5000), hear('abcx')],
        ...[until('take members', 500, 'c'), release('*', 'c')],
      ],
    ],
    [
      'register-old-members-not-asked',
      'AsSpecified',
      'register-members',
      3,
      1,
      [ask('a'), ask('b'), loseDisk('b'), change({ replace: 'b' }, 5000)],
    ],
    [
      'vote-at-an-earlier-ballot',
      'AsSpecified',
      'multi-paxos',
      3,
      1,
      [
        ...[stand('a'), hear('abc', held('*', 'a')), ask('a'), hear('abc')],
        ...[{ do: 'stand', node: 'a', silence: 500, unheard: true } as const, release('*', 'a')],
      ],
    ],
    [
      'promise-of-an-earlier-ballot',
      'BallotUnique',
      'multi-paxos',
      3,
      1,
      [latePromises('a'), hear('abc'), latePromises('a'), release('*', 'a')],
    ],
    ['epaxos-fast-path-by-a-majority', 'AsSpecified', 'epaxos', 5, 1, [{ do: 'far', nodes: [...'bcde'], ms: 0.4 }, ask('a')]],
    [
      'epaxos-fast-path-after-a-promise',
      'AsSpecified',
      'epaxos',
      3,
      1,
      [
        ...[hear('abc', held('*', 'a', 'preAccepted')), ask('a')],
        hear('abc', held('*', 'a', 'preAccepted'), { from: 'a', to: '*', frames: 0, beyond: 'lost' }),
        ...[until('take prepare', 5000, 'a'), release('*', 'a')],
      ],
    ],
    // Somebody sees to the command of a.
    [
      'epaxos-promise-told-first',
      'WriteAhead',
      'epaxos',
      3,
      1,
      [{ do: 'ask', node: 'a', what: 'command', times: 1, apart: 0, deadline: 5000 }, until('vote', 500, 'c'), crash('a'), pass(1500)],
    ],
    [
      'own-floor',
      'AsSpecified',
      'multi-paxos-members',
      3,
      1,
      [
        ...[ask('a', 2), add('x', 0), until('choose members', 5000), until('lead', 5000), until('choose barrier', 5000), latePromises('b')],
        { do: 'slow', node: 'b', ms: 2000 },
        ...[hear('acx'), until('choose settled', 1500), hear('bc'), until('take members', 2000, 'b'), release('*', 'b')],
      ],
    ],
    [
      'unheard-fast-vote',
      'NoLateEffect',
      'fast-paxos',
      5,
      1,
      [
        ...[stand('a'), ask('abc', 2), pass(1500), hear('be', { from: 'e', to: 'b', frames: 0, beyond: 'lost' }), ask('b', 1, 300)],
        ...[hear('acde'), pass(7000), hear('acd')],
        { do: 'ask', node: 'c', what: 'other', times: 1, apart: 0, deadline: 2000 },
        ...[hear('cde'), stand('d')],
      ],
    ],
    [
      'dropped-when-full',
      'ChangesEnd',
      'fast-paxos-members',
      3,
      1,
      [
        ...[stand('a'), ask('abc'), pass(3000), add('x', 0)],
        { do: 'until', moment: 'choose barrier', within: 5000 },
        ...[hear('abcx', held('*', 'a', 'accepted'), held('*', 'a', 'fastAccepted')), ask('abc', 12), pass(150)],
        ...[hear('abcx'), release('*', '*')],
      ],
    ],
    // What b has said as a leader comes to a in its next life, when b follows a.
    [
      'two-leaders-to-and-fro',
      'Restless',
      'multi-paxos',
      2,
      1,
      [hear('ab', held('b', 'a', 'leading')), stand('b'), stand('a'), crash('a')],
    ],
    // What a proposes alone comes back when it leads again.
    [
      'leader-ignored',
      'NoLateEffect',
      'multi-paxos',
      3,
      1,
      [
        ...[stand('a'), ask('a'), pass(400), hear('bc'), ask('a', 12, 300), stand('b'), pass(12_000), read('b')],
        ...[hear('abc'), stand('a')],
      ],
    ],
    // The same with the barrier of its second ballot, which comes back above that of b.
    [
      'old-barrier',
      'AsSpecified',
      'multi-paxos',
      3,
      32,
      [
        ...[stand('a'), ask('a'), pass(400), hear('abc', lost('a', '*', 'accept')), ask('a', 12, 300), stand('a'), ask('a', 12, 300)],
        ...[hear('bc'), stand('b'), pass(12_000), read('b'), hear('abc'), stand('a')],
      ],
    ],
    [
      'request-for-another-leader',
      'LateCommandsAsSpecified',
      'multi-paxos',
      3,
      1,
      [...KNOWN, ...GIVEN_UP, pass(12_000), read('a'), stand('b'), release('c', '*')],
    ],
    [
      'proposed-after-its-last-moment',
      'LateCommandsAsSpecified',
      'multi-paxos',
      3,
      1,
      [...KNOWN, ...GIVEN_UP, pass(12_000), read('a'), release('c', '*')],
    ],
    // The clock of the leader nearly stands still when c asks what has become of its command.
    [
      'asked-before-the-last-moment',
      'LateCommandsAsSpecified',
      'multi-paxos',
      3,
      1,
      [
        ...[...KNOWN, hear('abc', held('c', 'a', 'request')), askAgain('c', 300), pass(190)],
        ...[{ do: 'slow', node: 'a', ms: 2000 } as const, pass(105), release('c', '*')],
      ],
    ],
    // Nobody hears what a proposes first. When it leads again, that comes back, and c has sent the commands to that ballot, too.
    [
      'late-at-a-lower-ballot',
      'LateCommandsAsSpecified',
      'multi-paxos',
      3,
      1,
      [
        ...[...KNOWN, hear('abc', lost('a', '*', 'accept')), ask('c', 12), hear('bc', lost('c', 'b', 'request')), stand('b')],
        ...[hear('abc', held('c', 'a', 'request')), stand('a'), pass(50), release('c', 'a')],
      ],
    ],
    ['latest-clock-counts', 'LogTimeAsSpecified', 'multi-paxos', 3, 1, [clocks(600_000, 'b'), ...restart('b'), stand('b')]],
    ['newest-voters-outvoted', 'LogTimeSteady', 'multi-paxos', 5, 1, TWO_MAJORITIES],
    [
      'lease-ends-by-log-time',
      'LeaseKept',
      'multi-paxos-locks',
      3,
      1,
      [ask('a', 12), pass(50), clocks(600_000, 'abc'), ...restart('abc'), pass(1500), ask('a', 12)],
    ],
    ['two-lock-holders', 'LogTimeSteady', 'multi-paxos-locks', 5, 1, TWO_MAJORITIES],
    [
      'ahead-forgotten',
      'LogTimeAsSpecified',
      'multi-paxos',
      3,
      1,
      [clocks(600_000, 'abc'), ask('a'), pass(12), ...restart('abc'), stand('a')],
    ],
    [
      'refused-question-told-as-refusal',
      'Linearizable',
      'register',
      3,
      1,
      [
        ...[ask('a'), hear('abc', lost('*', 'a')), { ...askAgain('a', 300), pause: 50 } as const, pass(301)],
        { do: 'full', node: 'a', ms: 100 },
      ],
    ],
    // Others read before the request of a node outside the cluster comes.
    [
      'register-begun-after-its-last-moment',
      'Linearizable',
      'register',
      3,
      OUTSIDE,
      [
        ...[alone('outside'), pass(400), hearWith('outside', held('outside', '*')), alone('outside', 300), pass(301)],
        ...([{ ...read('a'), times: 8 }, pass(12), release('outside', '*'), pass(50), { ...read('a'), times: 8 }] as const),
      ],
    ],
    [
      'batch-shares-its-fate',
      'ToldInTime',
      'epaxos',
      3,
      OUTSIDE,
      [hear('abc'), { ...alone('outside', 300), times: 2, others: 5000 }, pass(400)],
    ],
    // Others lead the commands of c, and b answers before c has heard what is decided.
    [
      'epaxos-sequential-read-of-what-is-here',
      'SequentialRead',
      'epaxos',
      3,
      SLOW_DISKS,
      [
        ...[loseDisk('c'), pass(5000), alone('c'), until('execute', 500, 'b')],
        ...([
          { do: 'take', node: 'c', messages: 1, within: 50 },
          { ...read('c'), times: 12 },
        ] as const),
      ],
    ],
    ['epaxos-held-up-by-one-who-hears-nobody', 'Serves', 'epaxos', 3, 1, HEARS_NOBODY],
    ['speculative-held-up-by-one-who-hears-nobody', 'Serves', 'speculative-paxos', 3, 1, HEARS_NOBODY],
    ['speculative-time-of-one-clock', 'LogTimeSteady', 'speculative-paxos', 3, 1, [alone('a'), clocks(600_000, 'b'), alone('b')]],
    ['format-switches-by-itself', 'FormatAsAsked', 'multi-paxos-upgraded', 3, 1, [alone('a'), pass(50), ...restart('abc'), alone('a')]],
    [
      'outage-forgotten',
      'LogTimeAsSpecified',
      'multi-paxos',
      3,
      1,
      [
        ...[alone('a'), pass(50), ...[...'abc'].map(crash), pass(7_200_000)],
        ...[...[...'abc'].map((node): Step => ({ do: 'start', node })), pass(1500), alone('a')],
      ],
    ],
    // Nobody leads any more when the request comes.
    [
      'fast-vote-after-the-last-moment',
      'LogTimeSteady',
      'fast-paxos',
      3,
      1,
      [
        ...[stand('a'), { ...alone('c'), times: 2 } as const, pass(1500), hear('abc', held('c', '*')), alone('c', 300), crash('a')],
        ...[pass(9000), hear('abc'), read('b'), pass(12), release('c', '*'), pass(1500), read('b')],
      ],
    ],
    [
      'lease-from-its-answer',
      'AsSpecified',
      'multi-paxos-leases',
      3,
      41,
      [
        ...[stand('b'), hear('abc', held('*', 'b', 'leaseGranted')), pass(27), hear('ac'), pass(90), release('*', 'b')],
        ...[until('lead', 1500), ask('ac'), pass(1), read('b')],
      ],
    ],
    // d only learns from the leader of the next era, of which it has not heard; then it votes for what the last one had proposed.
    [
      'promise-by-a-commit-index',
      'DurableReply',
      'multi-paxos-members',
      4,
      215443,
      [
        ...[hear('abcd', held('*', 'd')), ask('d', 1, 2000), hear('abc'), play('a', 'leader', 'learner', 'proposer'), ask('a', 1, 300)],
        ...[hear('abcd'), pass(9), release('*', 'd'), { do: 'copy disk', node: 'd' } as const],
      ],
    ],
    ['restore-first-members', 'Restored', 'multi-paxos-members', 3, 1, [change({ add: 'x', remove: 'c' }, 5000), restore('abcx')]],
    ['restore-without-newcomers', 'Restored', 'multi-paxos-members', 3, 1, [change({ add: 'x', remove: 'c' }, 5000), restore('abcx')]],
    [
      'restore-below-the-floor',
      'Restored',
      'multi-paxos-members',
      3,
      1,
      [
        hear('ab'),
        ask('c', 2),
        stand('a'),
        ask('a', 2),
        change({ add: 'x' }, 5000),
        pass(400),
        hear('abcx', deaf('c')),
        pass(400),
        restore('abcx'),
      ],
    ],
    // Two acceptors that are a column elect, and those of a row choose: a leads with the promises of a and c, and x votes in place of d.
    [
      'restore-by-promises-alone',
      'Restored',
      'multi-paxos-members-flexible',
      4,
      1,
      [
        ...[stand('a'), ask('a', 2), change({ add: 'x', remove: 'd' }, 0), until('choose members', 5000)],
        ...[hear('acx'), until('lead', 3000), ask('a', 2), restore('bd')],
      ],
    ],
    [
      'forgotten-era',
      'AsSpecified',
      'multi-paxos-members',
      3,
      2,
      [
        ...[change({ add: 'x' }, 0), until('choose members', 5000)],
        latePromises('b'),
        { do: 'slow', node: 'b', ms: 2000 },
        ...[hear('acx'), until('choose settled', 1500), hear('bc'), until('take members', 2000, 'b'), release('*', 'b')],
      ],
    ],
    // Whoever asks for the replacement asks again just when the new machine has started.
    [
      'unready-replacement',
      'NewcomersReady',
      'multi-paxos-members',
      3,
      1,
      [ask('a', 45), pass(1500), { do: 'lose disk', node: 'b', gone: 416 }, change({ replace: 'b' }, 5000)],
    ],
  ];

test('each bug that is left to schedules has one', () => {
  expect(SCHEDULES.map(([bug]) => bug)).toEqual(SCHEDULED);
});

test.each(SCHEDULES)('a schedule shows %s by %s', async (mutant, rule, protocol, nodes, seed, steps) => {
  const file = join(directory, `${mutant}.json`);
  writeFileSync(file, JSON.stringify({ protocol, nodes, mutant, seed, steps }));
  const { status, stdout } = spawnSync(process.execPath, [simulate, '--replay', file, '--json'], { encoding: 'utf8' });
  expect([status, JSON.parse(stdout)]).toEqual([1, expect.objectContaining({ verdict: 'violated', invariant: rule })]);
  expect(await played({ protocol, nodes, seed, steps })).toBeUndefined();
});
