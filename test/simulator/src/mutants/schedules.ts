import type { NarrowLink, Step } from '../explore/step.js';
import type { Catch } from '../mutation/records.js';

const connect = (groups: string, ...but: NarrowLink[]): Step => ({
  do: 'connect',
  among: groups.split(' ').map((group) => [...group]),
  but,
});
const held = (from: string, to: string, kind?: string): NarrowLink => ({ from, to, frames: 0, beyond: 'held', ...(kind && { kind }) });
const lost = (from: string, to: string, kind?: string): NarrowLink => ({ ...held(from, to, kind), beyond: 'lost' });
const release = (from: string, to: string): Step => ({ do: 'release', from, to, again: false });
const pass = (ms: number): Step => ({ do: 'wait', ms });
const campaign = (node: string, silence = 500): Step => ({ do: 'campaign', node, silence, isolated: false });
const latePromises = (node: string): Step => ({ do: 'campaign', node, silence: 500, isolated: false, late: 'promises' });
const loseDisk = (node: string): Step => ({ do: 'lose disk', node });
const ask = (nodes: string, times = 1, deadline = 30_000): Step => {
  const [node = '', ...besides] = nodes;
  return { do: 'call', node, besides, what: 'command', times, apart: 1, deadline };
};

/** The caller retries as soon as it gets an unknown outcome. */
const askAgain = (node: string, deadline: number): Extract<Step, { do: 'call' }> => ({
  ...{ do: 'call', node, what: 'command', times: 1, apart: 0 },
  ...{ deadline, again: 1 },
});

const read = (node: string): Extract<Step, { do: 'call' }> => ({ do: 'call', node, what: 'other', times: 1, apart: 0, deadline: 2000 });
const crash = (node: string): Step => ({ do: 'crash', node, how: 'kill' });
const restart = (nodes: string): Step[] => [...[...nodes].map(crash), ...[...nodes].map((node): Step => ({ do: 'start', node }))];
const drift = (node: string, rate: number): Step => ({ do: 'drift', node, rate, ms: 1000 });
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
const add = (newcomer: string, waits: number): Step => change({ add: newcomer }, waits);
const until = (moment: string, within: number, node?: string): Step => ({ do: 'until', moment, within, ...(node && { node }) });
const restore = (nodes: string): Step => ({ do: 'restore', nodes: [...nodes] });
const deaf = (to: string): NarrowLink => ({ from: '*', to, frames: 0, beyond: 'lost', role: 'learner' });

/** The candidate b learns that the era is settled, and then gets its held promises. It stays a candidate even if c leads. */
const SETTLED_WITHOUT_B: readonly Step[] = [
  connect('acx'),
  until('choose settled', 1500),
  connect('bc', ...['synod:leaderHeartbeat', 'heartbeat', 'accept', 'synod:leaderTimeInOffice'].map((kind) => lost('c', 'b', kind))),
  until('take members', 2000, 'b'),
  release('*', 'b'),
];

/** Votes reach a majority of five 1.5 s late, so that its log time falls behind. Only one of its acceptors is in the next majority. */
const TWO_MAJORITIES: readonly Step[] = [
  ...[
    campaign('a'),
    ask('a'),
    pass(50),
    connect('abc', lost('b', '*'), lost('c', '*'), held('a', 'b'), held('a', 'c')),
    ask('a'),
    pass(1500),
  ],
  ...[
    release('a', '*'),
    pass(50),
    connect('abc'),
    campaign('b'),
    ask('b', 12),
    pass(50),
    connect('cde'),
    campaign('d'),
    ask('d', 12),
    pass(50),
  ],
];

/** A command from a single caller. */
const askOnce = (node: string, deadline = 30_000): Extract<Step, { do: 'call' }> => ({
  ...{ do: 'call', node, what: 'command', times: 1, apart: 0 },
  deadline,
});
/** Connects the members and the client node `guest`. */
const connectWith = (guest: string, ...but: NarrowLink[]): Step => ({ do: 'connect', among: [[...'abc', guest]], but });
/** Connects these acceptors and the other nodes of a topology with dedicated acceptors. */
const connectApart = (acceptors: string, ...but: NarrowLink[]): Step => ({
  do: 'connect',
  among: [[...acceptors, 'leader-1', 'leader-2', 'learner-1']],
  but,
});
/** A seed for which a walk has a client node outside the cluster. */
const OUTSIDE = 3;
const SLOW_DISKS = 5;

/** c starts a command, but receives no frames. */
const ONE_NODE_DEAF: readonly Step[] = [
  ...[connect('abc', lost('*', 'c')), askOnce('c'), pass(50)],
  { do: 'serve', node: 'a', without: ['c'], how: 'deaf' },
];

/** The proposer of c has a session, and knows when a became leader. */
const KNOWN = [campaign('a'), ask('c'), pass(400)];
/** The request of c is still in flight when its caller gets an unknown outcome. */
const GIVEN_UP = [connect('abc', held('c', '*')), ask('c', 1, 300), pass(301), crash('c')];

type Row = readonly [mutant: string, invariant: string, protocol: string, nodes: number, seed: number, steps: readonly Step[]];

const ROWS: readonly Row[] = [
  [
    'late-register-promise',
    'InTerm',
    'register-members',
    3,
    1,
    [
      ...[connect('abc', held('*', 'c')), ask('c'), connect('ab'), add('x', 5000), connect('abcx')],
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
      ...[campaign('a'), connect('abc', held('*', 'a')), ask('a'), connect('abc')],
      ...[{ do: 'campaign', node: 'a', silence: 500, isolated: true } as const, release('*', 'a')],
    ],
  ],
  [
    'promise-of-an-earlier-ballot',
    'BallotUnique',
    'multi-paxos',
    3,
    1,
    [latePromises('a'), connect('abc'), latePromises('a'), release('*', 'a')],
  ],
  ['epaxos-fast-path-by-a-majority', 'AsSpecified', 'epaxos', 5, 1, [{ do: 'delay', nodes: [...'bcde'], ms: 0.4 }, ask('a')]],
  [
    'epaxos-fast-path-after-a-promise',
    'AsSpecified',
    'epaxos',
    3,
    1,
    [
      ...[connect('abc', held('*', 'a', 'preAccepted')), ask('a')],
      connect('abc', held('*', 'a', 'preAccepted'), { from: 'a', to: '*', frames: 0, beyond: 'lost' }),
      ...[until('take prepare', 5000, 'a'), release('*', 'a')],
    ],
  ],
  // Another node recovers the command of a.
  [
    'epaxos-promise-told-first',
    'WriteAhead',
    'epaxos',
    3,
    1,
    [{ do: 'call', node: 'a', what: 'command', times: 1, apart: 0, deadline: 5000 }, until('vote', 500, 'c'), crash('a'), pass(1500)],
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
      ...SETTLED_WITHOUT_B,
    ],
  ],
  [
    'unheard-fast-vote',
    'NoLateEffect',
    'fast-paxos',
    5,
    1,
    [
      ...[campaign('a'), ask('abc', 2), pass(1500), connect('be', { from: 'e', to: 'b', frames: 0, beyond: 'lost' }), ask('b', 1, 300)],
      ...[connect('acde'), pass(7000), connect('acd')],
      { do: 'call', node: 'c', what: 'other', times: 1, apart: 0, deadline: 2000 },
      ...[connect('cde'), campaign('d')],
    ],
  ],
  [
    'dropped-when-full',
    'ChangesEnd',
    'fast-paxos-members',
    3,
    1,
    [
      ...[campaign('a'), ask('abc'), pass(3000), add('x', 0)],
      { do: 'until', moment: 'choose barrier', within: 5000 },
      ...[connect('abcx', held('*', 'a', 'accepted'), held('*', 'a', 'fastAccepted')), ask('abc', 12), pass(150)],
      ...[connect('abcx'), release('*', '*')],
    ],
  ],
  // A leadership announcement from b reaches the next incarnation of a, while b follows a.
  [
    'two-leaders-to-and-fro',
    'Restless',
    'multi-paxos',
    2,
    1,
    [connect('ab', held('b', 'a', 'synod:leaderHeartbeat')), campaign('b'), campaign('a'), crash('a')],
  ],
  // The proposals that only a has voted for are recovered when a leads again.
  [
    'leader-ignored',
    'NoLateEffect',
    'multi-paxos',
    3,
    1,
    [
      ...[campaign('a'), ask('a'), pass(400), connect('bc'), ask('a', 12, 300), campaign('b'), pass(12_000), read('b')],
      ...[connect('abc'), campaign('a')],
    ],
  ],
  // The barrier of a's second ballot is recovered in a slot above the barrier of b.
  [
    'old-barrier',
    'AsSpecified',
    'multi-paxos',
    3,
    32,
    [
      ...[
        campaign('a'),
        ask('a'),
        pass(400),
        connect('abc', lost('a', '*', 'accept')),
        ask('a', 12, 300),
        campaign('a'),
        ask('a', 12, 300),
      ],
      ...[connect('bc'), campaign('b'), pass(12_000), read('b'), connect('abc'), campaign('a')],
    ],
  ],
  [
    'request-for-another-leader',
    'LateCommandsAsSpecified',
    'multi-paxos',
    3,
    1,
    [...KNOWN, ...GIVEN_UP, pass(12_000), read('a'), campaign('b'), release('c', '*')],
  ],
  [
    'proposed-after-its-last-moment',
    'LateCommandsAsSpecified',
    'multi-paxos',
    3,
    1,
    [...KNOWN, ...GIVEN_UP, pass(12_000), read('a'), release('c', '*')],
  ],
  // The leader's clock is stalled when c asks for the outcome of its command.
  [
    'asked-before-the-last-moment',
    'LateCommandsAsSpecified',
    'multi-paxos',
    3,
    1,
    [
      ...[...KNOWN, connect('abc', held('c', 'a', 'request')), askAgain('c', 300), pass(190)],
      ...[{ do: 'slow', node: 'a', ms: 2000 } as const, pass(105), release('c', '*')],
    ],
  ],
  // The first proposals of a are lost. They are recovered when a leads again, and c has also sent the commands to that ballot.
  [
    'late-at-a-lower-ballot',
    'LateCommandsAsSpecified',
    'multi-paxos',
    3,
    1,
    [
      ...[...KNOWN, connect('abc', lost('a', '*', 'accept')), ask('c', 12), connect('bc', lost('c', 'b', 'request')), campaign('b')],
      ...[connect('abc', held('c', 'a', 'request')), campaign('a'), pass(50), release('c', 'a')],
    ],
  ],
  ['latest-clock-counts', 'LogTimeAsSpecified', 'multi-paxos', 3, 1, [clocks(600_000, 'b'), ...restart('b'), campaign('b')]],
  ['newest-voters-outvoted', 'LogTimeAsSpecified', 'multi-paxos', 5, 1, TWO_MAJORITIES],
  [
    'lease-ends-by-log-time',
    'LeaseKept',
    'multi-paxos-locks',
    3,
    1,
    [ask('a', 12), pass(50), clocks(600_000, 'abc'), ...restart('abc'), pass(1500), ask('a', 12)],
  ],
  ['two-lock-holders', 'LogTimeAsSpecified', 'multi-paxos-locks', 5, 1, TWO_MAJORITIES],
  [
    'ahead-forgotten',
    'LogTimeAsSpecified',
    'multi-paxos',
    3,
    1,
    [clocks(600_000, 'abc'), ask('a'), pass(12), ...restart('abc'), campaign('a')],
  ],
  [
    'refused-question-told-as-refusal',
    'Linearizable',
    'register',
    3,
    1,
    [
      ...[ask('a'), connect('abc', lost('*', 'a')), { ...askAgain('a', 300), pause: 50 } as const, pass(301)],
      { do: 'full', node: 'a', ms: 100 },
    ],
  ],
  // Other clients read before the request of a node outside the cluster arrives.
  [
    'register-begun-after-its-last-moment',
    'Linearizable',
    'register',
    3,
    OUTSIDE,
    [
      ...[askOnce('outside'), pass(400), connectWith('outside', held('outside', '*')), askOnce('outside', 300), pass(301)],
      ...([{ ...read('a'), times: 8 }, pass(12), release('outside', '*'), pass(50), { ...read('a'), times: 8 }] as const),
    ],
  ],
  [
    'batch-shares-its-fate',
    'NoEarlyTimeout',
    'epaxos',
    3,
    OUTSIDE,
    [connect('abc'), { ...askOnce('outside', 300), times: 2, others: 5000 }, pass(400)],
  ],
  // Other nodes lead the commands of c, and b replies before c has learned the decision.
  [
    'epaxos-sequential-read-of-what-is-here',
    'SequentialRead',
    'epaxos',
    3,
    SLOW_DISKS,
    [
      ...[loseDisk('c'), pass(5000), askOnce('c'), until('execute', 500, 'b')],
      ...([
        { do: 'receive', node: 'c', messages: 1, within: 50 },
        { ...read('c'), times: 12 },
      ] as const),
    ],
  ],
  ['epaxos-held-up-by-one-who-hears-nobody', 'Serves', 'epaxos', 3, 1, ONE_NODE_DEAF],
  ['speculative-held-up-by-one-who-hears-nobody', 'Serves', 'speculative-paxos', 3, 1, ONE_NODE_DEAF],
  ['speculative-time-of-one-clock', 'LogTimeSteady', 'speculative-paxos', 3, 1, [askOnce('a'), clocks(600_000, 'b'), askOnce('b')]],
  ['format-switches-by-itself', 'FormatAsAsked', 'multi-paxos-upgraded', 3, 1, [askOnce('a'), pass(50), ...restart('abc'), askOnce('a')]],
  [
    'outage-forgotten',
    'LogTimeAsSpecified',
    'multi-paxos',
    3,
    1,
    [
      ...[askOnce('a'), pass(50), ...[...'abc'].map(crash), pass(7_200_000)],
      ...[...[...'abc'].map((node): Step => ({ do: 'start', node })), pass(1500), askOnce('a')],
    ],
  ],
  // The request arrives when there is no leader any more.
  [
    'fast-vote-after-the-last-moment',
    'LogTimeSteady',
    'fast-paxos',
    3,
    1,
    [
      ...[campaign('a'), { ...askOnce('c'), times: 2 } as const, pass(1500), connect('abc', held('c', '*')), askOnce('c', 300), crash('a')],
      ...[pass(9000), connect('abc'), read('b'), pass(12), release('c', '*'), pass(1500), read('b')],
    ],
  ],
  [
    'lease-from-its-answer',
    'AsSpecified',
    'multi-paxos-leases',
    3,
    41,
    [
      ...[campaign('b'), connect('abc', held('*', 'b', 'leaseGranted')), pass(27), connect('ac'), pass(90), release('*', 'b')],
      ...[until('lead', 1500), ask('ac'), pass(1), read('b')],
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
      connect('ab'),
      ask('c', 2),
      campaign('a'),
      ask('a', 2),
      change({ add: 'x' }, 5000),
      pass(400),
      connect('abcx', deaf('c')),
      pass(400),
      restore('abcx'),
    ],
  ],
  // In this grid a column elects and a row chooses: a leads with the promises of a and c, and x votes in place of d.
  [
    'restore-by-promises-alone',
    'Restored',
    'multi-paxos-members-flexible',
    4,
    1,
    [
      ...[campaign('a'), ask('a', 2), change({ add: 'x', remove: 'd' }, 0), until('choose members', 5000)],
      ...[connect('acx'), until('lead', 3000), ask('a', 2), restore('bd')],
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
      ...SETTLED_WITHOUT_B,
    ],
  ],
  // The acceptor c receives many votes and truncations at once, while its disk is slow.
  [
    'two-checkpoints-at-once',
    'NoFailure',
    'multi-paxos-apart',
    3,
    SLOW_DISKS,
    [
      ...[campaign('leader-2'), ask('a'), pass(50), connectApart('abc', held('*', 'c')), { ...askOnce('a'), times: 60, apart: 6 }],
      ...[pass(20), connectApart('abc'), release('*', 'c')],
    ],
  ],
  // The new b restarts before it learns that it has replaced the founder, and then receives a proposal of the first era.
  [
    'formed-after-it-was-replaced',
    'VoteListed',
    'multi-paxos-members',
    3,
    1,
    [
      ...[campaign('a'), ask('a'), loseDisk('b'), change({ replace: 'b' }, 0), until('propose members', 5000, 'a')],
      connect('abc', deaf('b'), lost('*', 'b', 'members'), lost('*', 'b', 'accept'), lost('*', '*', 'probe')),
      ...[pass(50), { do: 'copy disk', node: 'b' } as const, pass(50)],
      ...[connect('abc', deaf('b'), lost('*', 'b', 'members'), lost('*', '*', 'probe')), ask('a'), pass(50)],
    ],
  ],
  [
    'lease-without-room-for-drift',
    'AsSpecified',
    'multi-paxos-leases',
    3,
    2,
    [
      ...[campaign('a'), ask('a'), drift('a', 750), drift('b', 1250), drift('c', 1250), pass(100)],
      ...[connect('bc'), until('lead', 400), read('a')],
    ],
  ],
  // A duplicate of c's request for a session arrives after the eviction. Only b, which has restored a snapshot, opens a new session.
  [
    'nonce-of-an-evicted-session-kept',
    'AsSpecified',
    'multi-paxos',
    3,
    1,
    [
      ...[campaign('a'), pass(50), connect('abc', held('c', 'a')), askOnce('c'), connect('abc')],
      { do: 'release', from: 'c', to: 'a', again: true },
      ...[pass(50), ask('a'), ask('b'), ask('a', 50), ask('b'), pass(50), ...restart('b'), pass(100)],
      ...[release('c', 'a'), pass(20), ask('a'), ask('b'), ask('a', 50), ...restart('b')],
    ],
  ],
  [
    'version-switched-too-early',
    'PrefixExec',
    'multi-paxos-versions',
    3,
    1,
    [ask('a', 3), { do: 'replace program', node: 'b' }, pass(3000), ask('a', 30)],
  ],
  // A request from the second machine named b arrives after the third has replaced it.
  [
    'old-machine',
    'NewestOnRecord',
    'multi-paxos-members',
    3,
    1,
    [
      ...[campaign('a'), ask('a'), loseDisk('b'), change({ replace: 'b' }, 5000), connect('abc', held('b', 'a', 'enrol')), ...restart('b')],
      ...[connect('abc'), pass(500), loseDisk('b'), change({ replace: 'b' }, 5000), pass(50), release('b', 'a')],
    ],
  ],
  // Four votes collide, and the late vote of e changes the value to recover with.
  [
    'fast-recovers-twice',
    'OneVote',
    'fast-paxos-apart',
    5,
    1,
    [
      ...[campaign('leader-1'), ask('a'), ask('c'), pass(1500)],
      connectApart('abcde', ...[...'cde'].map((to) => held('a', to)), held('c', 'a'), held('c', 'b'), held('e', '*')),
      ...[{ ...askOnce('a'), besides: ['c'] }, release('*', '*')],
    ],
  ],
  // Two of the three acceptors that reply have voted for one value, and the fourth may have too.
  [
    'fast-synod-picks-by-half-of-all',
    'SafeAt',
    'fast-synod',
    4,
    1,
    [connect('bc'), { ...askOnce('b'), besides: ['d'] }, connect('bcd'), pass(1500)],
  ],
  // c executes a command only in the next view, and then receives a poll from the previous leader, which has executed it too.
  [
    'speculative-answers-below-promise',
    'AsSpecified',
    'speculative-paxos',
    3,
    1,
    [
      ...[
        askOnce('b'),
        pass(50),
        { do: 'slow', node: 'a', ms: 2000 } as const,
        connect('abc', lost('*', 'c'), lost('a', '*')),
        askOnce('b'),
      ],
      connect('abc', lost('*', 'a'), lost('a', 'b'), held('a', 'c'), lost('b', 'c', 'deliver'), lost('b', 'c', 'request')),
      ...[pass(600), connect('ac'), release('a', 'c')],
    ],
  ],
  // c helps to choose another first command in the next view. Then it loses its disk, and receives the command of a in the first view.
  [
    'speculative-unrecorded-vote',
    'ChosenSame',
    'speculative-paxos',
    3,
    1,
    [
      ...[connect('abc', held('a', 'c', 'deliver'), lost('a', '*', 'sync')), askOnce('a'), connect('bc'), askOnce('c'), pass(1000)],
      ...[loseDisk('c'), connect('ac', lost('c', 'a', 'outdated')), release('a', 'c'), pass(300)],
    ],
  ],
];

/** Scripted schedules for the mutants that random histories rarely catch. */
export const SCHEDULES: readonly Catch[] = ROWS.map(([mutant, invariant, protocol, nodes, seed, steps]) => ({
  mutant,
  invariant,
  scenario: { protocol, nodes, seed, steps },
}));
