import type { QuorumSystem } from '@synod/core';
import { subsetsOf } from '@synod/core/internal/simulation';
import type { BoundedModel, Specification } from '@synod/core/specification';
import { isFastSystem } from '../quorums.js';

/**
 * The program that a node runs. `switching` has `startedAs`. `stray` is Fast Paxos without it, which reaches only other stray nodes, and
 * takes the log's unnamed rule for a fast one.
 */
type Program = 'multiPaxos' | 'switching' | 'stray';

interface Vote {
  readonly ballot: number;
  readonly era: number;
  readonly isFast: boolean;
  readonly value: string;
}

interface Ballot {
  readonly number: number;
  readonly era: number;
  readonly isStray: boolean;
  /** The value that phase 1 found. */
  readonly found: string | undefined;
  /** The leader's proposal, or `ANY` if it has opened the slot to proposers. */
  readonly proposal: string | undefined;
}

export interface State {
  /** The last era that the log has decided. */
  era: number;
  settled: number;
  /** The newest ballot that has completed phase 1. */
  ballot: Ballot;
  /** The last vote of each acceptor. */
  readonly votes: Record<string, Vote | undefined>;
  /** The nodes that run the stray program. */
  strays: readonly string[];
  chosen: readonly string[];
}

type At = { readonly at: string };
type NoArguments = Readonly<Record<never, never>>;

export interface Steps {
  /** The log decides the next era. Any reports may have caused that, so there is no rule about them. */
  readonly reconfigure: NoArguments;
  /** A leader completes phase 1 of the next ballot with the promises of `by`, and picks `value`. */
  readonly campaign: {
    readonly era: number;
    readonly program: Program;
    readonly by: readonly string[];
    readonly value: string | undefined;
  };
  readonly open: NoArguments;
  readonly offer: { readonly value: string };
  readonly accept: At & { readonly value: string };
  readonly settle: NoArguments;
  /** An acceptor deletes its fast vote. */
  readonly drop: At;
  /** A member that has stored no fingerprint restarts without `startedAs`. */
  readonly stray: At;
  /** It restarts with `startedAs`, or with Multi-Paxos. */
  readonly rejoin: At;
}

const ANY = '*';
const { freeze } = Object;

/**
 * Executable specification of a protocol switch, for one slot of the log. `eras` are the quorums of successive eras, and `strayQuorums`
 * those of the stray program. (`RULES.md` of core, §4.5, W1 to W6)
 *
 * Each ballot may have a leader with any program, which covers every order of restarts and rollbacks. An acceptor that lacks an era's rule
 * takes no step there. Ballots run one after another, because no step depends on a step of a higher ballot (`ballotsInTurn`). Recovery within
 * a ballot is left to the specification of Fast Paxos.
 */
export const switchSpecification = (eras: readonly QuorumSystem[], strayQuorums?: QuorumSystem): Specification<State, Steps> => {
  const quorumsOf = (era: number, isStray: boolean): QuorumSystem => (isStray ? strayQuorums : eras[era]) as QuorumSystem;
  const erasThatCount = ({ settled }: State, era: number): readonly number[] => (settled < era ? [era, era - 1] : [era]);
  const votersFor = ({ votes }: State, ballot: number, value: string | undefined): readonly string[] =>
    Object.keys(votes).filter((at) => votes[at]?.ballot === ballot && votes[at].value === value);
  const isChosen = (state: State, value: string | undefined): boolean => {
    const { number, era, isStray, proposal } = state.ballot;
    return quorumsOf(era, isStray).isPhase2(new Set(votersFor(state, number, value)), proposal === ANY ? -1 : 0);
  };
  const highestVotes = ({ votes }: State, by: readonly string[]): readonly Vote[] => {
    const reported = by.flatMap((at) => votes[at] ?? []);
    return reported.filter(({ ballot }) => reported.every((other) => other.ballot <= ballot));
  };
  const isFree = ({ ballot }: State): boolean => ballot.number > 0 && ballot.proposal === undefined;

  return {
    name: 'protocol switch',
    begin: () => ({
      era: 0,
      settled: 0,
      ballot: freeze({ number: 0, era: 0, isStray: false, found: undefined, proposal: undefined }),
      votes: {},
      strays: [],
      chosen: [],
    }),
    actions: {
      reconfigure: {
        when: { 'the previous change is settled': ({ era, settled }) => settled === era },
        does: (state) => void state.era++,
      },
      campaign: {
        when: {
          'they are a phase-1 quorum of each era that counts': (state, { era, program, by }) =>
            erasThatCount(state, era).every((each) => quorumsOf(each, program === 'stray').isPhase1(new Set(by))),
          'its program knows the quorums of each era that counts': (state, { era, program }) =>
            program !== 'multiPaxos' || !erasThatCount(state, era).some((each) => isFastSystem(quorumsOf(each, false))),
          'it picks one of the highest votes': (state, { by, value }) => {
            const highest = highestVotes(state, by);
            return highest.length === 0 ? value === undefined : highest.some((vote) => vote.value === value);
          },
          'it judges fast votes by the quorums of their own era': (state, { era, program, by, value }) =>
            highestVotes(state, by).every((vote) => {
              const quorums = quorumsOf(vote.era, program === 'stray');
              if (program === 'multiPaxos' || !vote.isFast || !isFastSystem(quorums) || !erasThatCount(state, era).includes(vote.era))
                return true;
              const voters = votersFor(state, vote.ballot, vote.value);
              return (
                vote.value === value || !quorums.isFast(new Set(quorums.members.filter((at) => !by.includes(at) || voters.includes(at))))
              );
            }),
        },
        does: (state, { era, program, value }) => {
          state.ballot = freeze({ number: state.ballot.number + 1, era, isStray: program === 'stray', found: value, proposal: value });
        },
      },
      open: {
        when: {
          'the slot is free': isFree,
          'its era has fast quorums': ({ ballot }) => isFastSystem(quorumsOf(ballot.era, ballot.isStray)),
        },
        does: (state) => {
          state.ballot = freeze({ ...state.ballot, proposal: ANY });
        },
      },
      offer: {
        when: { 'the slot is free': isFree },
        does: (state, { value }) => {
          state.ballot = freeze({ ...state.ballot, proposal: value });
        },
      },
      accept: {
        when: {
          'for what the ballot allows': ({ ballot }, { value }) => ballot.proposal === ANY || ballot.proposal === value,
          'once in a ballot': ({ ballot, votes }, { at }) => votes[at]?.ballot !== ballot.number,
        },
        does: (state, { at, value }) => {
          const { number, era, proposal } = state.ballot;
          state.votes[at] = freeze({ ballot: number, era, isFast: proposal === ANY, value });
          if (isChosen(state, value) && !state.chosen.includes(value)) state.chosen = [...state.chosen, value];
        },
      },
      settle: {
        when: {
          'all that its phase 1 found is chosen': (state) => state.ballot.found === undefined || isChosen(state, state.ballot.found),
        },
        does: (state) => {
          state.settled = state.ballot.era;
        },
      },
      drop: {
        when: { 'a later era is settled': ({ votes, settled }, { at }) => (votes[at]?.era ?? 0) < settled },
        does: (state, { at }) => {
          state.votes[at] = undefined;
        },
      },
      stray: {
        when: {},
        does: (state, { at }) => {
          state.strays = [...state.strays, at].sort();
        },
      },
      rejoin: {
        when: {
          'it has no fast vote from an era without fast quorums': ({ votes }, { at }) =>
            votes[at]?.isFast !== true || isFastSystem(quorumsOf(votes[at].era, false)),
        },
        does: (state, { at }) => {
          state.strays = state.strays.filter((node) => node !== at);
        },
      },
    },
    invariants: { 'one value is chosen': ({ chosen }) => chosen.length <= 1 },
    dangers: {
      'a value is chosen, and a fast vote for another outlasts the last era': ({ chosen, votes, ballot, settled }) =>
        settled === eras.length - 1 &&
        ballot.era === settled &&
        Object.values(votes).some((vote) => vote?.isFast && chosen[0] !== undefined && vote.value !== chosen[0]),
    },
  };
};

export interface SwitchWorld {
  readonly acceptors: readonly string[];
  readonly eras: number;
  readonly ballots: number;
  /** True if nodes may run the stray program. */
  readonly hasStrays?: boolean;
}

/** Creates a bounded model in which two values compete. Nodes exchange messages only with nodes of the same identity. */
export const switchWorld = ({ acceptors, eras, ballots, hasStrays = false }: SwitchWorld): BoundedModel<State, Steps> => {
  const values = ['x', 'y'];
  const programs: readonly Program[] = ['multiPaxos', 'switching', ...(hasStrays ? (['stray'] as const) : [])];
  const reachedBy = ({ strays }: State, isStray: boolean): readonly string[] => acceptors.filter((at) => strays.includes(at) === isStray);
  const each = (nodes: readonly string[]): readonly At[] => nodes.map((at) => ({ at }));
  return {
    tries: {
      reconfigure: ({ era }) => (era + 1 < eras ? [{}] : []),
      *campaign(state) {
        if (state.ballot.number === ballots) return;
        for (const program of programs)
          for (const by of subsetsOf(reachedBy(state, program === 'stray')))
            for (let era = state.ballot.era; era <= state.era; era++)
              for (const value of [undefined, ...values]) yield { era, program, by, value };
      },
      open: () => [{}],
      offer: () => values.map((value) => ({ value })),
      accept: (state) => reachedBy(state, state.ballot.isStray).flatMap((at) => values.map((value) => ({ at, value }))),
      settle: ({ ballot, settled }) => (ballot.era > settled ? [{}] : []),
      drop: ({ votes }) => each(acceptors.filter((at) => votes[at]?.isFast)),
      stray: (state) => each(hasStrays ? reachedBy(state, false) : []),
      rejoin: ({ strays }) => each(strays),
    },
  };
};
