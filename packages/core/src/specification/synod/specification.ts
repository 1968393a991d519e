import { type Ballot, compareBallots } from '../../consensus/ballot.js';
import type { Specification } from '../specification.js';

/** A value and its proposal number (ballot). */
export interface Proposal {
  readonly ballot: Ballot;
  readonly value: string;
}

/**
 * Every promise and vote that an acceptor has ever made, in ascending ballot order. None is removed, because its message may still be
 * delivered.
 */
export interface Acceptor {
  readonly promised: readonly { readonly ballot: Ballot }[];
  readonly accepted: readonly Proposal[];
}

/** The specification's state. Steps change only the state itself and its record keyed by name. */
export interface State {
  readonly acceptors: Record<string, Acceptor>;
  proposed: readonly Proposal[];
  learned: readonly Proposal[];
}

/** The steps that the specification allows, with their parameters. */
export interface Steps {
  /** Phase 1(b): an acceptor answers a prepare request. The request itself, phase 1(a), constrains no process, so it is not a step. */
  readonly promise: { readonly at: string; readonly ballot: Ballot };
  /** Phase 2(a): a proposer that has the promises of the acceptors in `by` requests that they accept this proposal. */
  readonly accept: Proposal & { readonly by: readonly string[] };
  /** Phase 2(b): an acceptor accepts a proposal. */
  readonly accepted: Proposal & { readonly at: string };
  /** §2.3: a learner learns that the value of this proposal is chosen. */
  readonly learn: Proposal;
}

/** Defines the majorities at each ballot. Any quorums will do, if each phase-1 quorum intersects every phase-2 quorum of lower ballots. */
export interface Majority {
  isPhase1(acceptors: ReadonlySet<string>, ballot: Ballot): boolean;
  isPhase2(acceptors: ReadonlySet<string>, ballot: Ballot): boolean;
}

const { freeze } = Object;

const INITIAL_ACCEPTOR: Acceptor = freeze({ promised: [], accepted: [] });

export const acceptorOf = ({ acceptors }: State, at: string): Acceptor => acceptors[at] ?? INITIAL_ACCEPTOR;

/**
 * Specification of the single-decree Synod, as Lamport derives it in Paxos Made Simple, §2: P1a is the rule for acceptors, and P2c the rule
 * for proposers. An acceptor may promise any ballot, because a promise below an earlier one adds no constraint.
 */
export const synodSpecification = ({ isPhase1, isPhase2 }: Majority): Specification<State, Steps> => {
  const isChosen = (state: State, proposal: Proposal): boolean =>
    isPhase2(new Set(Object.keys(state.acceptors).filter((at) => includes(acceptorOf(state, at).accepted, proposal))), proposal.ballot);

  return {
    name: 'synod',
    begin: () => ({ acceptors: {}, proposed: [], learned: [] }),

    actions: {
      promise: {
        when: {},
        does: (state, { at, ballot }) => {
          const { promised, accepted } = acceptorOf(state, at);
          state.acceptors[at] = freeze({ promised: withItem(promised, { ballot }), accepted });
        },
      },

      accept: {
        when: {
          'a majority has promised': (state, { ballot, by }) =>
            by.every((at) => includes(acceptorOf(state, at).promised, { ballot })) && isPhase1(new Set(by), ballot),
          'P2c: the value of the highest-numbered proposal below it that they have accepted, or any if there is none': (
            state,
            { ballot, value, by },
          ) => {
            const accepted = by.flatMap((at) => acceptorOf(state, at).accepted).filter((one) => compareBallots(one.ballot, ballot) < 0);
            return accepted.length === 0 || accepted.sort(compareItems).at(-1)?.value === value;
          },
          'no other proposal has its number': ({ proposed }, { ballot, value }) =>
            proposed.every((one) => compareBallots(one.ballot, ballot) !== 0 || one.value === value),
        },
        does: (state, { ballot, value }) => {
          state.proposed = withItem(state.proposed, { ballot, value });
        },
      },

      accepted: {
        when: {
          'it was requested': ({ proposed }, { ballot, value }) => includes(proposed, { ballot, value }),
          'P1a: it has promised no higher number': (state, { at, ballot }) =>
            acceptorOf(state, at).promised.every((one) => compareBallots(one.ballot, ballot) <= 0),
        },
        does: (state, { at, ballot, value }) => {
          const { promised, accepted } = acceptorOf(state, at);
          state.acceptors[at] = freeze({ promised, accepted: withItem(accepted, { ballot, value }) });
        },
      },

      learn: {
        when: { 'a majority has accepted it': isChosen },
        does: (state, { ballot, value }) => {
          state.learned = withItem(state.learned, { ballot, value });
        },
      },
    },

    invariants: {
      'only a single value is chosen': (state) => {
        const chosen = new Set<string>();
        for (const { accepted } of Object.values(state.acceptors))
          for (const one of accepted) if (!chosen.has(one.value) && isChosen(state, one)) chosen.add(one.value);
        return chosen.size <= 1;
      },
      'nobody learns that a value is chosen unless it is': (state) => state.learned.every((one) => isChosen(state, one)),
    },
  };
};

type PromiseOrVote = { readonly ballot: Ballot; readonly value?: string };

const compareItems = ({ ballot, value = '' }: PromiseOrVote, { ballot: other, value: another = '' }: PromiseOrVote): number =>
  compareBallots(ballot, other) || (value < another ? -1 : value > another ? 1 : 0);

export const includes = (all: readonly PromiseOrVote[], item: PromiseOrVote): boolean => all.some((one) => compareItems(one, item) === 0);

const withItem = <One extends PromiseOrVote>(all: readonly One[], item: One): readonly One[] =>
  includes(all, item) ? all : [...all, freeze(item)].sort(compareItems);
