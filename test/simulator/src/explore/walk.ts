import {
  type Flight,
  type HistoryResult,
  type ListClient,
  type SeededRandom,
  SimulatedCluster,
  type Subject,
  type Workload,
} from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { CONDITIONS, slowDisk } from './conditions.js';
import { walkCoverage } from './coverage.js';
import { drawSteps, firstSteps } from './draw/draw.js';
import { Moments, type Rarities } from './event-waiter.js';
import { Chronicle } from './executed-commands.js';
import { Judge } from './invariant-checker.js';
import { Player } from './player.js';
import { glancing, isOneList } from './read-invariants.js';
import type { Copies } from './restored.js';
import { Landmarks } from './state-abstraction.js';
import { describeStep, type Step } from './step.js';

/** What a walk came to. */
export interface Walked {
  readonly steps: readonly Step[];
  /** By step, the names of the states in which it left the world. */
  readonly states: readonly (readonly string[])[];
  /** By step, how many dangers the specification sees there. */
  readonly dangers: readonly number[];
  readonly result: HistoryResult;
  readonly moments: Moments;
  /** What another cluster could be made of. */
  readonly copies: readonly Copies[];
  /** All commands that were executed, in order. */
  readonly ops: readonly string[];
}

/** A cluster has begun to work by then, ms. */
const BEGINS = 1000;
/** Bounds the events of a walk, ms: as many as a history of this length may have. */
const AS_LONG_AS = 20_000;
/** Whoever is no member any more, and missed much, asks for it that seldom, ms. */
const COMES_BACK = 60_000;
/** The same if programs are repaired meanwhile: somebody starts a node again for each command at which it stops. */
const IS_REPAIRED = 3 * COMES_BACK;

/** One walk in some thousands has two dozen calls at once, whose order takes long to find. */
const MOST_STEPS = 10_000_000;

/** Of so many seeds one begins with clocks that are ahead. With every other of these they are set right at once: then log time runs slower than real time. */
const SEEDS_AHEAD = 4;
/** ms. */
const AHEAD = 600_000;

/** Of so many seeds one has a node outside the cluster, which asks the others. */
const SEEDS_OUTSIDE = 3;

/** Of so many seeds one has disks that take a moment. */
const SEEDS_SLOW = 5;

/** How a walk goes on after the steps that are given. */
export interface Further {
  readonly random: SeededRandom;
  /** How many steps are drawn at least. */
  readonly steps: number;
  /** What happened in walks so far, and the kinds of message that there are. */
  readonly moments: Rarities;
  readonly kinds: Rarities;
  /** Called before each of them. */
  drawn(step: Step): void;
}

/** Hears every event, and of every frame that leaves. */
export interface Listening {
  listen(event: TracedEvent): void;
  follow(flight: Flight): void;
}

/**
 * Lets `steps` happen one after the other, and after them others that are drawn, with whatever happens in the world in mind. Then all is mended,
 * and judged.
 */
export const walk = (
  subject: Subject<unknown>,
  seed: number,
  steps: readonly Step[],
  further?: Further,
  { listen, follow }: Partial<Listening> = {},
): Walked => {
  const landmarks = new Landmarks();
  const chronicle = new Chronicle();
  const moments = new Moments();
  const judge = new Judge(subject, () => scene);
  const invariants = [...judge.invariants, landmarks.invariant, chronicle.invariant];
  const workload = isOneList(subject) ? glancing(subject.workload as Workload<ListClient>) : subject.workload;
  const how = {
    seed,
    clients: 0,
    duration: AS_LONG_AS,
    recovery: subject.mayFail === undefined ? COMES_BACK : IS_REPAIRED,
    ...(seed % SEEDS_SLOW === 0 && { disk: slowDisk(seed / SEEDS_SLOW) }),
    linearizability: { steps: MOST_STEPS },
    newcomersCome: true,
    workload,
    clientNodes: seed % SEEDS_OUTSIDE === 0 ? (subject.clientNodes ?? []) : [],
    coverage: walkCoverage,
  };
  const heard = (event: TracedEvent): void => {
    moments.heard(event);
    judge.heard(event);
    listen?.(event);
  };
  const scene = new SimulatedCluster({ ...subject, ...CONDITIONS, ...how, invariants }, heard, follow);
  const { world } = scene;
  if (seed % SEEDS_AHEAD === 0) for (const host of world.hosts.values()) host.clockOffset = AHEAD;
  const player = new Player(scene, { ...subject, workload }, moments, chronicle, judge);
  const taken: Step[] = [];
  const states: (readonly string[])[] = [];
  const dangers: number[] = [];
  /** Lets what follows from the last step happen, and looks where that has led. */
  const goOn = (next: Step): void => {
    player.settle(next);
    const last = taken.at(-1);
    if (last === undefined || states.length === taken.length) return;
    states.push(landmarks.after(last.do));
    dangers.push(world.observers.dangers().length);
  };
  /** Says in the transcript what comes next. */
  const announce = (step: Step, number?: number): void =>
    listen?.({ at: world.now(), node: '*', event: 'step', number, does: describeStep(step) });
  const take = (step: Step): void => {
    const before = world.now();
    goOn(step);
    taken.push(step);
    announce(step, taken.length);
    judge.comes(step);
    // Whoever repeats the walk must let as much time pass.
    if (!player.perform(step) && world.now() === before) taken.pop();
  };
  const result = scene.play(() => {
    world.runFor(BEGINS);
    if (seed % (2 * SEEDS_AHEAD) === 0) for (const host of world.hosts.values()) host.clockOffset = 0;
    for (const step of steps) take(step);
    if (further !== undefined) {
      const { random, kinds } = further;
      const end = taken.length + further.steps;
      const focus = random.pick([...player.nodes, ...(subject.newcomers ?? [])]);
      const go = (drawn: readonly Step[]): void => {
        for (const step of drawn) {
          further.drawn(step);
          take(step);
        }
      };
      if (steps.length === 0) go(firstSteps({ random, nodes: player.nodes, focus }));
      while (taken.length < end)
        go(
          drawSteps({
            random,
            world,
            nodes: player.nodes,
            newcomers: subject.newcomers,
            focus,
            few: subject.model !== undefined || subject.mayFail !== undefined,
            moments: further.moments,
            kinds,
          }),
        );
    }
    const end: Step = { do: 'mend' };
    goOn(end);
    announce(end);
    player.perform(end);
  });
  return { steps: taken, states, dangers, result, moments, copies: player.copies, ops: chronicle.ops };
};
