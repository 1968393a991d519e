import { type Ballot, ballotName, ballotNamed, compareBallots, NO_BALLOT, sameBallot } from '../../consensus/ballot.js';
import { configPhaseOf, eraOfPhase, firstCountedPhase, isJointPhase } from '../../consensus/membership/reconfiguration-phase-numbering.js';
import type { Specification } from '../specification.js';

/** The value of a register. Every change produces a distinct value, regardless of its content. */
export interface Value {
  /** The value's unique id: the name of the ballot at which the value was first proposed, as the result of a change to the register. */
  readonly id: string;
  /** The previous value of the register, from which a change produced this one. */
  readonly of?: Value;
  /** True if the register was never written, or this value is a tombstone. */
  readonly isEmpty: boolean;
}

interface Vote {
  readonly ballot: Ballot;
  readonly value: Value;
}

/** The state of one acceptor in the specification. */
export interface Acceptor {
  readonly promised: Ballot;
  /** The acceptor's last vote. */
  readonly voted: Vote;
  /**
   * For each proposer, the ballot at or below which this acceptor no longer votes. Set when a deleted key is erased, so that a delayed
   * proposal cannot restore the key.
   */
  readonly forgotten: Readonly<Record<string, Ballot>>;
  /** The earliest term (phase of a membership change) in which this acceptor still votes. It refuses ballots of earlier terms. */
  readonly term: number;
  /**
   * The acceptor's last vote from before it moved on to `term`, the current phase of a membership change, and stopped voting in earlier
   * phases.
   */
  readonly had: Vote;
}

/** The promises, proposal and votes of one ballot. */
export interface Round {
  readonly ballot: Ballot;
  /** The acceptors that have promised this ballot, each with its last vote at that time. */
  readonly promises: Readonly<Record<string, Vote>>;
  /** The value proposed at this ballot. */
  readonly value?: Value | undefined;
  /** The proposer's next ballot, which an acceptor also promises when it votes. */
  readonly next?: Ballot | undefined;
  readonly votes: readonly string[];
}

/** The specification's state for one register. All nested objects are frozen, except the records keyed by name. */
export interface State {
  readonly acceptors: Record<string, Acceptor>;
  readonly rounds: Record<string, Round>;
  /** The chosen values, in ascending ballot order. */
  chosen: readonly Vote[];
  /**
   * For each proposer that dropped its state for a deleted key, the ballot at or below which it no longer proposes for that key. That
   * ballot's round is at least the round of the key's deletion marker (tombstone).
   */
  readonly forgotten: Record<string, Ballot>;
  /** The number of the latest term that has started. A term is a phase of a membership change, not a Raft term. */
  term: number;
}

type At = { readonly at: string; readonly ballot: Ballot };

/** The steps that the register specification allows, with their parameters. */
export interface Steps {
  /** Phase 1b: acceptor `at` promises not to vote below `ballot`. */
  readonly promise: At;
  /** Phase 2a: a proposer proposes a value, relying on the promises of the acceptors in `by`. */
  readonly propose: { readonly ballot: Ballot; readonly by: readonly string[]; readonly value: Value; readonly next?: Ballot | undefined };
  /** Phase 2b. The vote also promises the next ballot, so that the proposer's next change can skip phase 1. */
  readonly vote: At & { readonly value: Value };
  /** A proposer concludes that its proposal is chosen, and replies to its caller. */
  readonly choose: { readonly ballot: Ballot; readonly value: Value };
  /** Deletion: a proposer drops its state for the key, and from then on uses only ballots above `upTo` for that key. */
  readonly forget: { readonly at: string; readonly upTo: Ballot };
  /**
   * An acceptor erases a deleted key, whose deletion marker (tombstone) was written at `ballot`. `forgotten` holds, for each proposer, the
   * ballot at or below which the acceptor no longer votes.
   */
  readonly erase: At & { readonly forgotten: Readonly<Record<string, Ballot>> };
  /** Reconfiguration: an acceptor stops voting at ballots of the terms (phases of a membership change) before `term`. */
  readonly end: { readonly at: string; readonly term: number };
  /**
   * Reconfiguration: the replicated log that decides the register's membership starts a new term, which is a phase of a membership change.
   */
  readonly begin: { readonly term: number };
}

/** The members and proposers of one membership configuration (era), and the quorum rules of its acceptors. */
export interface EraQuorums {
  readonly members: readonly string[];
  readonly proposers: readonly string[];
  isPhase1(acceptors: ReadonlySet<string>): boolean;
  isPhase2(acceptors: ReadonlySet<string>): boolean;
}

const { freeze } = Object;

export const EMPTY_VALUE: Value = freeze({ id: 'nothing', isEmpty: true });
const NO_VOTE: Vote = freeze({ ballot: NO_BALLOT, value: EMPTY_VALUE });
const NO_PROMISES = freeze({});
const NO_VOTERS: readonly string[] = [];
const INITIAL_ACCEPTOR: Acceptor = freeze({ promised: NO_BALLOT, voted: NO_VOTE, forgotten: freeze({}), term: 0, had: NO_VOTE });

export const acceptorOf = ({ acceptors }: State, at: string): Acceptor => acceptors[at] ?? INITIAL_ACCEPTOR;
export const roundOf = ({ rounds }: State, ballot: Ballot): Round =>
  rounds[ballotName(ballot)] ?? { ballot, promises: NO_PROMISES, votes: NO_VOTERS };

const compareVotes = (one: Vote, other: Vote): number => compareBallots(one.ballot, other.ballot);
const isAbove = (ballot: Ballot, other = NO_BALLOT): boolean => compareBallots(ballot, other) > 0;

/**
 * Returns the highest vote that the acceptors in `by` reported when they promised `ballot`. Ignores votes from outdated phases of
 * membership changes (terms), because such a vote could bring back a deleted key.
 */
const lastVote = (state: State, ballot: Ballot, by: readonly string[]): Vote => {
  const { promises } = roundOf(state, ballot);
  const first = firstCountedPhase(configPhaseOf(ballot.round));
  const votes = by.map((at) => promises[at] ?? NO_VOTE).filter((vote) => configPhaseOf(vote.ballot.round) >= first);
  return votes.reduce((highest, vote) => (isAbove(vote.ballot, highest.ballot) ? vote : highest), NO_VOTE);
};

/**
 * Returns the register's current value according to the promises of the acceptors in `by`. The proposer applies its change to this value.
 */
export const phase1Value = (state: State, ballot: Ballot, by: readonly string[]): Value => lastVote(state, ballot, by).value;

/**
 * Specification of a register that is changed in place (Rystsov, CASPaxos), extended with key deletion and with membership changes that a
 * separate replicated log decides (`RULES.md` §3).
 */
export const registerSpecification = (electorate: (era: number) => EraQuorums): Specification<State, Steps> => {
  const votersAt = ({ round }: Ballot): EraQuorums => electorate(eraOfPhase(configPhaseOf(round)));
  const isPhase1 = (by: readonly string[], era: number): boolean => electorate(era).isPhase1(new Set(by));
  const put = ({ rounds }: State, { ballot, promises, value, next, votes }: Round): void => {
    rounds[ballotName(ballot)] = freeze({ ballot, promises, value, next, votes });
  };
  const promise = (state: State, { at, ballot }: At): void => {
    const acceptor = acceptorOf(state, at);
    state.acceptors[at] = freeze({ ...acceptor, promised: ballot });
    const round = roundOf(state, ballot);
    put(state, { ...round, promises: freeze({ ...round.promises, [at]: acceptor.voted }) });
  };

  const hasPromisedNoHigher = (state: State, { at, ballot }: At): boolean => !isAbove(acceptorOf(state, at).promised, ballot);

  return {
    name: 'register',
    begin: () => ({ acceptors: {}, rounds: {}, chosen: [], forgotten: {}, term: 0 }),

    actions: {
      promise: { when: { 'it has promised no higher ballot': hasPromisedNoHigher }, does: promise },

      propose: {
        when: {
          'a quorum has promised': (state, { ballot, by }) =>
            by.every((at) => roundOf(state, ballot).promises[at] !== undefined) && isPhase1(by, eraOfPhase(configPhaseOf(ballot.round))),
          'while states are taken over, one of the acceptors before, too, unless a vote in that term tells what they had': (
            state,
            { ballot, by },
          ) => {
            const term = configPhaseOf(ballot.round);
            return (
              !isJointPhase(term) || isPhase1(by, eraOfPhase(term) - 1) || configPhaseOf(lastVote(state, ballot, by).ballot.round) === term
            );
          },
          'what they voted for last, or one change of it': (state, { ballot, by, value }) => {
            const { id } = phase1Value(state, ballot, by);
            return id === value.id || (id === value.of?.id && value.id === ballotName(ballot));
          },
          'a ballot is for one proposal': (state, { ballot, value }) => value.id === (roundOf(state, ballot).value ?? value).id,
        },
        does: (state, { ballot, value, next }) => put(state, { ...roundOf(state, ballot), value, next, votes: NO_VOTERS }),
      },

      vote: {
        when: {
          'it has promised no higher ballot': hasPromisedNoHigher,
          'that term has begun, and not ended here': (state, { at, ballot }) =>
            configPhaseOf(ballot.round) <= state.term && configPhaseOf(ballot.round) >= acceptorOf(state, at).term,
          'its proposer did not have to forget the key since': (state, { at, ballot }) =>
            isAbove(ballot, acceptorOf(state, at).forgotten[ballot.node]),
          'it is an acceptor of that term': (_, { at, ballot }) => votersAt(ballot).members.includes(at),
          'for what is proposed': (state, { ballot, value }) => value.id === roundOf(state, ballot).value?.id,
        },
        does: (state, { at, ballot, value }) => {
          const round = roundOf(state, ballot);
          const votes = round.votes.includes(at) ? round.votes : [...round.votes, at].sort();
          put(state, { ...round, votes });
          const vote = freeze({ ballot, value });
          state.acceptors[at] = freeze({ ...acceptorOf(state, at), promised: ballot, voted: vote });
          if (round.next !== undefined) promise(state, { at, ballot: round.next });
          const { isPhase2 } = votersAt(ballot);
          if (isPhase2(new Set(votes)) && !isPhase2(new Set(round.votes)))
            state.chosen = freeze([...state.chosen, vote].sort(compareVotes));
        },
      },

      choose: {
        when: {
          'a quorum has voted for it': ({ chosen }, { ballot, value }) =>
            chosen.some((vote) => sameBallot(vote.ballot, ballot) && vote.value.id === value.id),
        },
        does: () => {},
      },

      forget: {
        when: {},
        does: (state, { at, upTo }) => {
          // Never lower the ballot at or below which the proposer may not propose for the deleted key, because a request about an older
          // deletion may arrive late.
          const before = state.forgotten[at];
          if (before === undefined || isAbove(upTo, before)) state.forgotten[at] = upTo;
        },
      },

      erase: {
        when: {
          'every acceptor has voted for that tombstone': (state, { ballot }) => {
            const { value, votes } = roundOf(state, ballot);
            return value?.isEmpty === true && votersAt(ballot).members.every((at) => votes.includes(at));
          },
          'every proposer had to forget the key': (state, { ballot, forgotten }) =>
            votersAt(ballot).proposers.every((node) => {
              const upTo = forgotten[node];
              return upTo !== undefined && upTo.round >= ballot.round && !isAbove(upTo, state.forgotten[node]);
            }),
          'it has promised and voted for nothing since': (state, { at, ballot }) => {
            const { promised, voted } = acceptorOf(state, at);
            return sameBallot(promised, ballot) && sameBallot(voted.ballot, ballot);
          },
          'no states are taken over in its term': (_, { ballot }) => !isJointPhase(configPhaseOf(ballot.round)),
        },
        does: (state, { at, forgotten }) => {
          const { term, had } = acceptorOf(state, at);
          state.acceptors[at] = freeze({ ...INITIAL_ACCEPTOR, forgotten: freeze({ ...forgotten }), term, had });
        },
      },

      end: {
        when: {},
        does: (state, { at, term }) => {
          const acceptor = acceptorOf(state, at);
          state.acceptors[at] = freeze({ ...acceptor, term, had: acceptor.voted });
        },
      },

      begin: {
        when: {
          'what was chosen is chosen again, or a quorum of the acceptors before had nothing when it ended its terms': (state, { term }) => {
            const first = firstCountedPhase(term - 1);
            const hadNothing = Object.keys(state.acceptors).filter((at) => {
              const { term: ended, had } = acceptorOf(state, at);
              return ended >= term - 1 && (sameBallot(had.ballot, NO_BALLOT) || configPhaseOf(had.ballot.round) < first);
            });
            return (
              isJointPhase(term) ||
              state.chosen.some(({ ballot }) => configPhaseOf(ballot.round) === term - 1) ||
              isPhase1(hadNothing, eraOfPhase(term) - 1)
            );
          },
        },
        does: (state, { term }) => {
          state.term = term;
        },
      },
    },

    invariants: {
      'each chosen state derives from the previous chosen state': ({ chosen }) =>
        chosen.every(({ value }, i) => i === 0 || derivesFrom(value, chosen[i - 1] as Vote)),
    },
  };
};

/**
 * Returns true if `value` is the given vote's value, or was derived from it only by changes at later ballots. A deletion marker (tombstone)
 * counts as equal to the empty value, because acceptors erase tombstones.
 */
const derivesFrom = (value: Value, { ballot, value: before }: Vote): boolean => {
  for (let at: Value | undefined = value; at !== undefined; at = at.of) {
    if (at.id === before.id || (at.isEmpty && before.isEmpty)) return true;
    if (!isAbove(ballotNamed(at.id), ballot)) return false;
  }
  return false;
};
