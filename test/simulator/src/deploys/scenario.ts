import { SeededRandom } from '@synod/core/simulation';
import { z } from 'zod';
import { nodesOf } from '../protocols.js';

/** The time in ms from the first to the last step, apart from idle periods. */
const STEPS_MS = 5000;
/** Longer than a group takes to become idle. */
const IDLE_MS = 15_000;

/** The time in ms for which the other nodes must be reachable after a node has returned from a power cut or without its disk. */
const RELEARN_MS = 2000;

/** The machine that may join the cluster. */
export const NEWCOMER = 'n';

const timed = { at: z.number().min(0), ms: z.number().min(0) };
const nodes = z.array(z.string());

/** A step begins `at` a time after the start of the load, and lasts `ms`. Steps overlap. */
const STEP = z.discriminatedUnion('do', [
  /** With `release`, the nodes return with that release. A `crash` is a kill at one of the next crash points. */
  z.object({ do: z.enum(['stop', 'kill', 'crash', 'power cut']), nodes, release: z.int().optional(), ...timed }),
  z.object({ do: z.enum(['isolate', 'mute', 'delay', 'pause']), nodes, ...timed }),
  /** To `replace` a node, the operator first wipes its disk. */
  z.object({ do: z.enum(['add', 'remove', 'replace']), nodes, ...timed }),
  z.object({ do: z.literal('idle'), ...timed }),
]);

const SETUP = z.object({
  /** Multi-Paxos with that kind of reads, or Fast Paxos with fixed limits or with its default policy. */
  protocol: z.enum(['index', 'lease', 'quorum', 'fast', 'default fast']),
  /** The log format. With `switch`, each machine has format 11 until its first deploy. */
  format: z.literal([11, 12, 'switch']),
  /** True if the voters have no replicas, so that the read replicas run the commands. */
  isApart: z.boolean(),
  /** True if the writes of some commands travel in parts. */
  hasLargeWrites: z.boolean(),
  /** True if calls have idempotency keys, and other nodes repeat them. */
  hasKeys: z.boolean(),
  /** True if each machine's first deploy brings a version with a migration. */
  migrates: z.boolean(),
  /** The number of voters, including the witnesses. */
  nodes: z.int().min(3).max(9),
  witnesses: z.int().min(0).max(4),
  readReplicas: z.int().min(0).max(3),
  /** What the commands use besides the state. A `setting` differs from the start, and an `edit` after a deploy. */
  difference: z.enum(['edit', 'setting', 'counter', 'coin', 'random']),
  /** The share of the commands that use it, in thousandths. */
  share: z.int().min(0).max(1000),
  confirm: z.boolean(),
  /** Max time in ms between two calls of a caller. */
  thinkMs: z.int().min(1),
  /** True if frames are lost, duplicated and reordered. */
  isRough: z.boolean(),
  /** True if the log is truncated so early that lagging replicas need snapshots. */
  hasShortLog: z.boolean(),
  /** True if other faults may overlap a power cut or the loss of a disk. Confirmation does not promise to survive that, so only format 12 draws it. */
  overlapsLoss: z.boolean(),
});

export const SCENARIO = SETUP.extend({ steps: z.array(STEP) });

export type Step = z.infer<typeof STEP>;
type Setup = z.infer<typeof SETUP>;
/** The cluster, the program and the steps of a deploy history. */
export type Scenario = z.infer<typeof SCENARIO>;

/** Returns the roles of the initial members. */
export const rolesOf = ({
  nodes: voters,
  witnesses,
  readReplicas,
  isApart,
}: Pick<Setup, 'nodes' | 'witnesses' | 'readReplicas'> & Partial<Setup>): Record<string, readonly string[]> => {
  const voter = isApart ? ['leader', 'acceptor'] : ['*'];
  const rolesAt = (i: number): readonly string[] => (i >= voters ? ['proposer', 'learner'] : i < voters - witnesses ? voter : ['acceptor']);
  return Object.fromEntries(nodesOf(voters + readReplicas).map((node, i) => [node, rolesAt(i)]));
};

export const drawScenario = (seed: number, overrides: Partial<Scenario> = {}): Scenario => {
  const random = new SeededRandom(seed).split('scenario');
  const features = new SeededRandom(seed).split('features');
  const format = overrides.format ?? features.pick([12, 12, 12, 12, 12, 12, 'switch', 11] as const);
  const mayHave = (perMille: number): boolean => features.chance(perMille) && format === 12;
  const setup: Setup = {
    ...{ format, isApart: mayHave(150), hasLargeWrites: mayHave(400), hasKeys: mayHave(400), migrates: mayHave(300) },
    protocol: random.pick(['index', 'index', 'lease', 'quorum', 'fast', 'default fast'] as const),
    nodes: random.pick([3, 3, 5]),
    witnesses: random.pick([0, 0, 0, 0, 0, 0, 1, 2]),
    readReplicas: random.pick([0, 0, 0, 0, 0, 0, 1, 2]),
    difference: random.pick(['edit', 'edit', 'edit', 'setting', 'counter', 'coin', 'random'] as const),
    share: random.pick([50, 300, 1000]),
    confirm: true,
    thinkMs: random.pick([400, 1000, 2500]),
    isRough: random.chance(300),
    hasShortLog: random.chance(400),
    overlapsLoss: format === 12,
    ...overrides,
  };
  setup.witnesses = Math.min(setup.witnesses, Math.floor((setup.nodes - 1) / 2));
  if (setup.isApart) setup.readReplicas = Math.max(setup.readReplicas, 2);
  return { ...setup, steps: overrides.steps ?? drawSteps(setup, random) };
};

const drawSteps = (setup: Setup, random: SeededRandom): Step[] => {
  const members = Object.keys(rolesOf(setup));
  const replicas = members.slice(0, setup.nodes - setup.witnesses);
  const when = () => ({ at: random.below(STEPS_MS), ms: random.pick([20, 300, 1200, 2500]) + random.below(200) });
  const some = (): string[] => random.shuffle(members).slice(0, random.pick([1, 1, 1, 2]));
  const repeat = (max: number, draw: (i: number) => Step | Step[]): Step[] =>
    Array.from({ length: random.between(0, max) }, (_, i) => draw(i)).flat();
  const rollOut = (release: number): Step[] => {
    const [start, intervalMs] = [random.below(STEPS_MS / 2), random.between(100, STEPS_MS / 2 / members.length)];
    const how = random.pick(['stop', 'kill', 'crash'] as const);
    return random
      .shuffle(members)
      .map((node, i) => ({ do: how, nodes: [node], release, at: start + i * intervalMs, ms: random.below(intervalMs) }));
  };
  const change = random.pick(['add', 'remove'] as const);
  let steps: Step[] = [
    ...(setup.difference === 'edit' || setup.migrates || setup.format === 'switch'
      ? [...rollOut(1), ...repeat(1, () => rollOut(random.pick([0, 2])))]
      : []),
    ...repeat(3, () => ({ do: random.pick(['stop', 'kill', 'crash'] as const), nodes: some(), ...when() })),
    ...repeat(3, () => ({ do: random.pick(['isolate', 'isolate', 'mute', 'delay', 'pause'] as const), nodes: some(), ...when() })),
  ];
  if (random.chance(100)) steps.push({ do: 'kill', nodes: members, ...(random.chance(500) && { release: 3 }), ...when() });
  if (setup.format === 12) {
    const cut = (nodes: string[]): Step => ({ do: 'power cut', nodes, release: random.below(4), ...when() });
    steps.push(cut(random.chance(500) ? members : some()), ...repeat(1, () => cut(some())));
  }
  if (random.chance(250)) steps.push({ do: change, nodes: [change === 'add' ? NEWCOMER : random.pick(replicas)], ...when() });
  if (random.chance(250)) {
    const loss = { nodes: [random.pick(members)], ...when() };
    const isApart = ({ at, ms }: Step): boolean => at + ms + RELEARN_MS < loss.at || at > loss.at + loss.ms + RELEARN_MS;
    steps = steps.filter((step) => setup.overlapsLoss || isApart(step));
    const isWiped = random.chance(300);
    // Two voters tolerate no failure, so the loss of either disk needs a restore.
    if (isWiped && setup.nodes === 3) steps = steps.filter((step) => step.do !== 'remove' || step.at > loss.at);
    steps.push(isWiped ? { do: 'replace', ...loss } : { do: 'power cut', release: random.below(3), ...loss });
  }
  return (random.chance(200) ? withIdlePeriod(steps, random) : steps).sort((a, b) => a.at - b.at);
};

/** Inserts an idle period. The steps that follow it begin shortly before the callers resume. */
const withIdlePeriod = (steps: readonly Step[], random: SeededRandom): Step[] => {
  const at = random.below(STEPS_MS);
  const shifted = steps.map((step) => (step.at < at ? step : { ...step, at: step.at + IDLE_MS }));
  return [...shifted, { do: 'idle', at, ms: IDLE_MS + random.below(STEPS_MS / 2) }];
};
