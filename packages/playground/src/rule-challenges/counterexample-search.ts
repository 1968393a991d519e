import { type Ballot, compareBallots } from '@synod/core/consensus';
import { type SynodState, type SynodSteps, synodSpecification, synodWorld } from '@synod/core/internal/simulation';
import { type Action, type BoundedModel, explore, type Specification, type StepOf, without } from '@synod/core/specification';
import type { Act, UntimedAct } from '../history/scenario.js';
import { SETTLE_TIME_MS } from './settle-time.js';

/** The actions of the single-decree Paxos specification, plus `forget`: an acceptor loses power, and with it its votes. */
type Steps = SynodSteps & { readonly forget: { readonly at: string } };
type ChallengeSpecification = Specification<SynodState, Steps>;
type Acceptor = SynodState['acceptors'][string];

/** The result of searching for a counterexample: a sequence of user actions after which Paxos has two different values learned. */
export interface SearchResult {
  /** The user actions, in order, after which two different values are learned; undefined if the search found no such sequence. */
  readonly acts: readonly Act[] | undefined;
  readonly states: number;
}

const quorumsOfSize = (minSize: number) => ({
  isPhase1: (nodes: ReadonlySet<string>) => nodes.size >= minSize,
  isPhase2: (nodes: ReadonlySet<string>) => nodes.size >= minSize,
});
const MAJORITY = 2;

/** Returns an acceptor's state after a crash in which it loses all its votes, and its promises for ballots above that of its first vote. */
const withoutVotes = ({ promised, accepted }: Acceptor): Acceptor => {
  const [first] = accepted;
  return { promised: promised.filter(({ ballot }) => first === undefined || compareBallots(ballot, first.ballot) <= 0), accepted: [] };
};

/**
 * Returns the specification of single-decree Paxos for a quorum size. It adds a `forget` action, in which an acceptor loses its votes; that
 * is enabled only if the rule to persist votes before sending them is removed.
 */
const synodOf = (quorum: number): ChallengeSpecification => {
  const specification = synodSpecification(quorumsOfSize(quorum));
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
    // Check learned values instead of chosen ones: a value may stop counting as chosen when an acceptor loses its vote, but stays learned.
    invariants: { 'at most one value is learned': ({ learned }) => new Set(learned.map(({ value }) => value)).size <= 1 },
  };
};

/**
 * Maps the name of a rule that the user can remove to the precondition that enforces it in the Paxos specification: the action that has the
 * precondition, and the start of the precondition's name.
 */
const RULES: Readonly<Record<string, readonly [action: keyof Steps, rule: string]>> = {
  value: ['accept', 'P2c'],
  promises: ['accepted', 'P1a'],
  disk: ['forget', 'votes are on disk'],
};

const specificationOf = (removedRule: string): ChallengeSpecification => {
  const complete = synodOf(removedRule === 'quorum' ? 1 : MAJORITY);
  const [action, prefix] = RULES[removedRule] ?? [];
  if (action === undefined || prefix === undefined) return complete;
  const rule = Object.keys(complete.actions[action].when).find((name) => name.startsWith(prefix));
  return without(complete, action, rule ?? prefix);
};

/**
 * The two competing proposers of the search, each with one ballot and one value. Their quorums overlap in the acceptor `SHARED_ACCEPTOR`.
 */
const PROPOSERS = [
  { node: 'a', value: 'tea' },
  { node: 'c', value: 'coffee' },
] as const;
const SHARED_ACCEPTOR = 'b';
const ballotOf = (node: string): Ballot => ({ round: 1, node });
const PROPOSALS = PROPOSERS.map(({ node, value }) => ({ ballot: ballotOf(node), value }));

/**
 * Returns the limited set of steps that the counterexample search tries. Each proposer is also an acceptor, and contacts only itself and
 * `SHARED_ACCEPTOR`.
 */
const modelFor = (removedRule: string): BoundedModel<SynodState, Steps> => {
  const atEach = <Said extends { readonly ballot: Ballot }>(step: Said) =>
    [step.ballot.node, SHARED_ACCEPTOR].map((at) => ({ ...step, at }));
  const quorumOf = ({ ballot: { node } }: { readonly ballot: Ballot }) => (removedRule === 'quorum' ? [node] : [node, SHARED_ACCEPTOR]);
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
  const ballotText = `${step.ballot.round}.${node}`;
  if (action === 'accept')
    return step.by.filter((at) => at !== node).map((from) => ({ do: 'deliver', from, to: node, what: `promise ${ballotText}` }));
  const isOwn = step.at === node;
  if (action === 'accepted') return isOwn ? [] : [{ do: 'deliver', from: node, to: step.at, what: `accept ${ballotText}` }];
  const wanted = PROPOSERS.find((one) => one.node === node)?.value ?? '';
  return isOwn ? [{ do: 'propose', node, text: wanted }] : [{ do: 'deliver', from: node, to: step.at, what: `prepare ${ballotText}` }];
};

/**
 * Reorders a counterexample's steps so that each proposer promises its own ballot before any other acceptor does, as in the simulation,
 * where a node's messages to itself arrive immediately.
 */
const inOrder = (steps: readonly StepOf<Steps>[]): readonly StepOf<Steps>[] => {
  const isOwnPromiseFor = (one: StepOf<Steps>, of: StepOf<Steps>): boolean =>
    one.action === 'promise' &&
    of.action === 'promise' &&
    one.step.ballot.node === of.step.ballot.node &&
    one.step.at === one.step.ballot.node;
  const ordered: StepOf<Steps>[] = [];
  for (const step of steps) {
    const first = steps.find((one) => isOwnPromiseFor(one, step));
    if (first !== undefined && !ordered.includes(first)) ordered.push(first);
    if (!ordered.includes(step)) ordered.push(step);
  }
  return ordered;
};

/**
 * Searches the interleavings of two proposers, shortest first, for a counterexample in which two values are learned. `removedRule` is the name
 * of the removed rule, and `from` the time in ms of the first action.
 */
export const findCounterexample = (removedRule: string | undefined, from: number): SearchResult => {
  if (removedRule === undefined) return { acts: undefined, states: countSafeStates() };
  const { violation, states } = explore(specificationOf(removedRule), modelFor(removedRule));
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
    synodSpecification(quorumsOfSize(MAJORITY)),
    synodWorld({ acceptors, ballots: PROPOSALS.map(({ ballot }) => ballot), values: PROPOSERS.map(({ value }) => value) }),
  );
  if (violation !== undefined) throw new Error(`the Synod specification violates an invariant: ${violation.what}`);
  return states;
};
