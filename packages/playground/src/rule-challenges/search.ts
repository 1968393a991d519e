import { type Ballot, compareBallots } from '@synod/core/consensus';
import {
  type Action,
  type BoundedModel,
  explore,
  type Specification,
  type StepOf,
  type SynodState,
  type SynodSteps,
  synodSpecification,
  synodWorld,
  without,
} from '@synod/core/specification';
import type { Act } from '../history/scenario.js';
import { SETTLE_TIME_MS } from './settle-time.js';

/** The steps of the Synod, plus `forget`: an acceptor loses power, and with it its votes. */
type Steps = SynodSteps & { readonly forget: { readonly at: string } };
type ChallengeSpecification = Specification<SynodState, Steps>;
type Acceptor = SynodState['acceptors'][string];

/** The result of a search for a counterexample. */
export interface SearchResult {
  /** The user actions that lead to two different values, in order; undefined if there are none. */
  readonly acts: readonly Act[] | undefined;
  /** Number of states explored. */
  readonly states: number;
}

const size = (least: number) => ({
  isPhase1: (nodes: ReadonlySet<string>) => nodes.size >= least,
  isPhase2: (nodes: ReadonlySet<string>) => nodes.size >= least,
});
const MAJORITY = 2;

/** Returns the state after a crash of an acceptor that has persisted nothing since its first vote. */
const withoutVotes = ({ promised, accepted }: Acceptor): Acceptor => {
  const [first] = accepted;
  return { promised: promised.filter(({ ballot }) => first === undefined || compareBallots(ballot, first.ballot) <= 0), accepted: [] };
};

/** Returns the Synod specification for a quorum size, with a `forget` action that is never enabled unless its rule is removed. */
const synodOf = (quorum: number): ChallengeSpecification => {
  const specification = synodSpecification(size(quorum));
  const forget: Action<SynodState, Steps['forget']> = {
    when: { 'votes are on disk before they are sent': () => false },
    does: ({ acceptors }, { at }) => {
      const before = acceptors[at];
      if (before !== undefined) acceptors[at] = withoutVotes(before);
    },
  };
  return {
    ...specification,
    actions: { ...specification.actions, forget },
    // Forgetting a vote can make a value unchosen but not unlearned, so the invariant is about learned values.
    invariants: { 'at most one value is learned': ({ learned }) => new Set(learned.map(({ value }) => value)).size <= 1 },
  };
};

/** Maps the names in `MISSING_RULES` to rules of the specification: the action, and the prefix of the rule's name. */
const RULES: Readonly<Record<string, readonly [action: keyof Steps, rule: string]>> = {
  value: ['accept', 'P2c'],
  promises: ['accepted', 'P1a'],
  disk: ['forget', 'votes are on disk'],
};

const specificationOf = (missing: string): ChallengeSpecification => {
  const whole = synodOf(missing === 'quorum' ? 1 : MAJORITY);
  const [action, begins] = RULES[missing] ?? [];
  if (action === undefined || begins === undefined) return whole;
  const rule = Object.keys(whole.actions[action].when).find((name) => name.startsWith(begins));
  return without(whole, action, rule ?? begins);
};

/** The two proposers, each with one ballot and one value. Both use the acceptor `SHARED_ACCEPTOR`. */
const PROPOSERS = [
  { node: 'a', value: 'tea' },
  { node: 'c', value: 'coffee' },
] as const;
const SHARED_ACCEPTOR = 'b';
const ballotOf = (node: string): Ballot => ({ round: 1, node });
const PROPOSALS = PROPOSERS.map(({ node, value }) => ({ ballot: ballotOf(node), value }));

/** Returns the bounded model to explore. Each proposer is also an acceptor, and contacts only itself and `SHARED_ACCEPTOR`. */
const modelFor = (missing: string): BoundedModel<SynodState, Steps> => {
  const atEach = <Said extends { readonly ballot: Ballot }>(said: Said) =>
    [said.ballot.node, SHARED_ACCEPTOR].map((at) => ({ ...said, at }));
  const quorumOf = ({ ballot: { node } }: { readonly ballot: Ballot }) => (missing === 'quorum' ? [node] : [node, SHARED_ACCEPTOR]);
  return {
    tries: {
      promise: () => PROPOSALS.flatMap(({ ballot }) => atEach({ ballot })),
      accept: () => PROPOSALS.flatMap(({ ballot }) => PROPOSALS.map(({ value }) => ({ ballot, value, by: quorumOf({ ballot }) }))),
      accepted: ({ proposed }) => proposed.flatMap(atEach),
      learn: ({ proposed, learned }) => proposed.filter(({ ballot }) => !learned.some((one) => one.ballot.node === ballot.node)),
      forget: () => [{ at: SHARED_ACCEPTOR }],
    },
    atOnce: ['learn'],
  };
};

type UntimedAct = Act extends infer Each ? (Each extends Act ? Omit<Each, 'at'> : never) : never;

/**
 * Returns the user actions that produce a step of the specification. A node's messages to itself need none, since they arrive immediately.
 */
const actsFor = ({ action, step }: StepOf<Steps>): readonly UntimedAct[] => {
  if (action === 'forget')
    return [
      { do: 'kill', node: step.at },
      { do: 'start', node: step.at },
    ];
  if (action === 'learn') return [];
  const { node } = step.ballot;
  const named = `${step.ballot.round}.${node}`;
  if (action === 'accept')
    return step.by.filter((at) => at !== node).map((from) => ({ do: 'deliver', from, to: node, what: `promise ${named}` }));
  const isOwn = step.at === node;
  if (action === 'accepted') return isOwn ? [] : [{ do: 'deliver', from: node, to: step.at, what: `accept ${named}` }];
  const wanted = PROPOSERS.find((one) => one.node === node)?.value ?? '';
  return isOwn ? [{ do: 'propose', node, text: wanted }] : [{ do: 'deliver', from: node, to: step.at, what: `prepare ${named}` }];
};

/** Reorders steps so that a proposer's own promise comes before the other promises for its ballot. */
const inOrder = (steps: readonly StepOf<Steps>[]): readonly StepOf<Steps>[] => {
  const begins = (one: StepOf<Steps>, of: StepOf<Steps>): boolean =>
    one.action === 'promise' &&
    of.action === 'promise' &&
    one.step.ballot.node === of.step.ballot.node &&
    one.step.at === one.step.ballot.node;
  const ordered: StepOf<Steps>[] = [];
  for (const step of steps) {
    const first = steps.find((one) => begins(one, step));
    if (first !== undefined && !ordered.includes(first)) ordered.push(first);
    if (!ordered.includes(step)) ordered.push(step);
  }
  return ordered;
};

/**
 * Searches the interleavings of two proposers, shortest first, for a counterexample in which two values are learned. `missing` is the name
 * of the removed rule, and `from` the time in ms of the first action.
 */
export const findCounterexample = (missing: string | undefined, from: number): SearchResult => {
  if (missing === undefined) return { acts: undefined, states: countSafeStates() };
  const { violation, states } = explore(specificationOf(missing), modelFor(missing));
  const untimed = violation && inOrder(violation.steps).flatMap(actsFor);
  return { acts: untimed?.map((act, i) => ({ ...act, at: from + i * (SETTLE_TIME_MS + 1) }) as Act), states };
};

/**
 * Explores all states that three acceptors can reach with no rule removed and any proposer contacting any of them. Returns the number of
 * states.
 */
const countSafeStates = (): number => {
  const acceptors = [...PROPOSERS.map(({ node }) => node), SHARED_ACCEPTOR];
  const { violation, states } = explore(
    synodSpecification(size(MAJORITY)),
    synodWorld({ acceptors, ballots: PROPOSALS.map(({ ballot }) => ballot), values: PROPOSERS.map(({ value }) => value) }),
  );
  if (violation !== undefined) throw new Error(`the Synod specification violates an invariant: ${violation.what}`);
  return states;
};
