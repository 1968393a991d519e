import type { Specification } from '../specification.js';

/**
 * A state of the application, as one letter for the writes of each slot. It also stands for its checksum. An earlier state is a prefix,
 * and two states conflict if neither is a prefix of the other.
 */
type Writes = string;

/** A replica or a witness. A kill loses none of this, except that the replay may give another `state`. */
export interface Voter {
  readonly isWitness: boolean;
  /** Whether it is a voter before the change of members, and after it. */
  readonly isOld: boolean;
  readonly isNew: boolean;
  /** Undefined on a witness, and on a replica that must copy a state. */
  state: Writes | undefined;
  /** The round that its state belongs to. Each round begins with the state of one replica. */
  round: number;
  /** For each round that it has promised, the length of `confirmed` at that time. */
  readonly promises: Record<number, number>;
  promised: number;
  /** The last vote, which also vouches for its prefixes. */
  vote: Writes;
  /** The votes that it has sent, by round. They may arrive at any later time. */
  readonly sent: Record<number, Writes[]>;
  /** The longest state that it knows to have a majority. Its reports claim this state. */
  confirmed: Writes;
}

/** The state of the specification of confirmation. */
export interface State {
  voters: Voter[];
  /** The states that callers were shown, without their prefixes. */
  shown: Writes[];
  /** The number of replays that have given another state. */
  changedReplays: number;
  /** The length of the state that includes the change of members, or 0 without one. */
  readonly changeEnd: number;
  /** The round in which the old voters first confirmed it. Every claim of it names that round or a later one. */
  changeRound?: number;
  /** True once the old voters are no longer needed. */
  isSettled: boolean;
}

/** A change of members in the first slot. The first `leaving` replicas are removed, and the last `joining` voters are added. */
export interface MembersChange {
  readonly leaving: number;
  readonly joining: number;
}

type At = { readonly at: number };
type WithWrites = At & { readonly writes: Writes };
type From = At & { readonly from: number };

/** The steps of the specification of confirmation, with their parameters. */
export interface Steps {
  /** A replica executes the next slot, with any outcome. */
  readonly execute: WithWrites;
  /** A voter restarts, and its program replays the log to the state `writes`. A power cut may lose its vote. */
  readonly recover: WithWrites & { readonly losesVote: boolean };
  /** A replica reports the checksum of its state. */
  readonly vouch: At;
  /** A witness repeats the vote of a replica. */
  readonly witness: From;
  /** A replica counts the votes for a prefix of its state. */
  readonly confirm: WithWrites;
  /** A replica receives a claim. If that conflicts with its state, it is outvoted, and may also retract its vote. */
  readonly adopt: WithWrites & { readonly retractsVote: boolean };
  /** A replica installs another's snapshot, to catch up or in a repair. */
  readonly transfer: From;
  /** A replica learns of a higher round. Ties begin rounds, but safety does not depend on that. */
  readonly yield: At & { readonly round: number };
  /** A replica's state becomes the first of the round that it has promised. */
  readonly win: At;
  /** A replica enters another's round with its own state, instead of copying an equal one. */
  readonly join: From;
  /** The leader ends the change of members. */
  readonly settle: object;
  /** A replica sends a reply, or answers a linearizable read, a watch or a feed. */
  readonly show: WithWrites;
}

const conflicts = (a: Writes, b: Writes): boolean => !a.startsWith(b) && !b.startsWith(a);

/** Adds a state to a set that also stands for all prefixes. */
const including = (all: readonly Writes[], writes: Writes): Writes[] =>
  all.some((one) => one.startsWith(writes)) ? [...all] : [...all.filter((one) => !writes.startsWith(one)), writes].sort();

const of = ({ voters }: State, at: number): Voter => voters[at] as Voter;
const replicasIn = (voters: readonly Voter[]): readonly Voter[] => voters.filter(({ isWitness }) => !isWitness);
const hasConfirmedChange = ({ changeEnd }: State, { confirmed }: Voter): boolean => confirmed.length >= changeEnd;

/** Returns true if the replica still counts the old voters. */
const isBeforeChange = (state: State, at: number): boolean => !state.isSettled && !hasConfirmedChange(state, of(state, at));

/** Returns the voters whose votes and promises a replica counts. */
const electorateOf = (state: State, at: number): readonly Voter[] =>
  state.voters.filter(({ isOld, isNew }) => (isBeforeChange(state, at) ? isOld : isNew));

const castVote = (voter: Voter, vote: Writes): void => {
  voter.vote = vote;
  voter.sent[voter.round] = including(voter.sent[voter.round] ?? [], vote);
};

/** A replica gives up a state that conflicts with what it knows to be confirmed. */
const setState = (voter: Voter, writes: Writes | undefined): void => {
  voter.state = conflicts(writes ?? '', voter.confirmed) ? undefined : writes;
};

const learn = (voter: Voter, confirmed: Writes): void => {
  if (confirmed.length > voter.confirmed.length) voter.confirmed = confirmed;
};

/** Returns the part of a state or vote of `voter` that it has confirmed. A lagging replica may have adopted a longer claim. */
const confirmedPart = (voter: Voter, writes = ''): Writes =>
  conflicts(writes, voter.confirmed) ? '' : voter.confirmed.slice(0, writes.length);

/** Returns true if a state or vote of `source` makes a vote obsolete: it is of a later round, or is confirmed at least as far. */
const supersedes = (source: Voter, writes: Writes | undefined, { round, vote }: Voter): boolean =>
  source.round > round || confirmedPart(source, writes).length >= vote.length;

/**
 * Specification of confirmation: callers see a state only once a majority of the voters has vouched for it. Every execution and every
 * replay may have any outcome, and any voter may be missing for any time. Read replicas only `adopt`, `transfer` and `show`.
 */
export const confirmationSpecification = (replicas: number, witnesses = 0, change?: MembersChange): Specification<State, Steps> => ({
  name: 'confirmation',
  begin: () => ({
    voters: Array.from({ length: replicas + witnesses }, (_, i) => ({
      ...{ isWitness: i >= replicas, state: i < replicas ? '' : undefined },
      ...{ isOld: i < replicas + witnesses - (change?.joining ?? 0), isNew: i >= (change?.leaving ?? 0) },
      ...{ round: 0, promises: {}, promised: 0, vote: '', sent: {}, confirmed: '' },
    })),
    shown: [],
    changedReplays: 0,
    changeEnd: change === undefined ? 0 : 1,
    isSettled: change === undefined,
  }),
  actions: {
    execute: { when: {}, does: (state, { at, writes }) => setState(of(state, at), writes) },
    recover: {
      when: { 'its vote was recorded before it was sent': (_, { losesVote }) => !losesVote },
      does: (state, { at, writes, losesVote }) => {
        const voter = of(state, at);
        if (writes !== voter.state) state.changedReplays++;
        setState(voter, writes);
        if (losesVote) voter.vote = '';
      },
    },
    vouch: {
      when: {
        'its state extends its last vote, or it has confirmed that far': (state, { at }) => {
          const voter = of(state, at);
          return voter.state?.startsWith(voter.vote) === true || supersedes(voter, voter.state, voter);
        },
      },
      does: (state, { at }) => castVote(of(state, at), of(state, at).state as Writes),
    },
    witness: {
      when: {
        'the vote extends or supersedes the one that it holds': (state, { at, from }) => {
          const [witness, replica] = [of(state, at), of(state, from)];
          return replica.round >= witness.round && (replica.vote.startsWith(witness.vote) || supersedes(replica, replica.vote, witness));
        },
      },
      does: (state, { at, from }) => {
        of(state, at).round = of(state, from).round;
        castVote(of(state, at), of(state, from).vote);
      },
    },
    confirm: {
      when: {
        'a majority has voted for its checksum in its round': (state, { at, writes }) =>
          electorateOf(state, at).filter(({ sent }) => sent[of(state, at).round]?.some((vote) => vote.startsWith(writes))).length >
          electorateOf(state, at).length / 2,
        // Old votes for an outvoted state may be a majority of the new voters.
        'it has confirmed a settled change, or counts the old voters up to it': (state, { at, writes }) =>
          isBeforeChange(state, at)
            ? of(state, at).isOld && writes.length <= state.changeEnd
            : of(state, at).isNew && hasConfirmedChange(state, of(state, at)),
        'it has promised no higher round': (state, { at }) => of(state, at).promised === of(state, at).round,
      },
      does: (state, { at, writes }) => {
        if (isBeforeChange(state, at)) state.changeRound ??= of(state, at).round;
        learn(of(state, at), writes);
      },
    },
    adopt: {
      when: {
        // After a replay that differed, the state says nothing about the vote.
        'it retracts only a vote that the claim contradicts': (state, { at, writes, retractsVote }) =>
          !retractsVote || conflicts(of(state, at).vote, writes),
        // The new voters took no part in the rounds of the old ones.
        'it has promised the round that confirmed the change': (state, { at }) => of(state, at).promised >= (state.changeRound ?? 0),
      },
      does: (state, { at, writes, retractsVote }) => {
        const voter = of(state, at);
        learn(voter, writes);
        setState(voter, voter.state);
        if (retractsVote) voter.vote = writes;
      },
    },
    transfer: {
      when: {
        'the snapshot is of the promised round or a later one': (state, { at, from }) => of(state, from).round >= of(state, at).promised,
        'the snapshot supersedes its vote': (state, { at, from }) => supersedes(of(state, from), of(state, from).state, of(state, at)),
      },
      does: (state, { at, from }) => {
        const [voter, donor] = [of(state, at), of(state, from)];
        const [{ state: writes = '', round }, confirmed] = [donor, confirmedPart(donor, donor.state)];
        Object.assign(voter, { round, promised: round, vote: confirmed });
        learn(voter, confirmed);
        setState(voter, writes);
      },
    },
    yield: {
      when: {},
      does: (state, { at, round }) => {
        const voter = of(state, at);
        [voter.promised, voter.promises[round]] = [round, voter.confirmed.length];
      },
    },
    win: {
      when: {
        'every voting replica has promised the round': (state, { at }) =>
          electorateOf(state, at).includes(of(state, at)) &&
          replicasIn(electorateOf(state, at)).every(({ promises }) => promises[of(state, at).promised] !== undefined),
        // The old voters have promised nothing, and may have confirmed the change after the new ones promised.
        'its state includes the change, if it counts the new voters': (state, { at }) =>
          isBeforeChange(state, at) || confirmedPart(of(state, at), of(state, at).state).length >= state.changeEnd,
        'its state includes every claim of the promises': (state, { at }) => {
          const voter = of(state, at);
          return replicasIn(electorateOf(state, at)).every(
            ({ promises }) => (promises[voter.promised] ?? 0) <= confirmedPart(voter, voter.state).length,
          );
        },
      },
      does: (state, { at }) => {
        const voter = of(state, at);
        voter.round = voter.promised;
        castVote(voter, voter.state as Writes);
      },
    },
    join: {
      when: {
        'the round is later than its own, and it has promised no higher one': (state, { at, from }) =>
          of(state, from).round > of(state, at).round && of(state, from).round >= of(state, at).promised,
        // Every vote of a round includes the state that has won it.
        'its state includes a vote of that round': (state, { at, from }) =>
          of(state, from).sent[of(state, from).round]?.some((vote) => of(state, at).state?.startsWith(vote)) === true,
      },
      does: (state, { at, from }) => {
        const { round } = of(state, from);
        Object.assign(of(state, at), { round, promised: round, vote: '' });
      },
    },
    settle: {
      when: {
        'a majority of the new voters, or all their replicas, have confirmed the change': (state) => {
          const voters = state.voters.filter(({ isNew }) => isNew);
          const holders = replicasIn(voters).filter((voter) => hasConfirmedChange(state, voter));
          return holders.length > voters.length / 2 || holders.length === replicasIn(voters).length;
        },
      },
      does: (state) => void (state.isSettled = true),
    },
    show: {
      when: { 'the state is confirmed': (state, { at, writes }) => of(state, at).confirmed.startsWith(writes) },
      does: (state, { writes }) => void (state.shown = including(state.shown, writes)),
    },
  },
  invariants: {
    'no two shown states conflict': ({ shown }) => shown.length <= 1,
    'a replica holds each shown state, unless a replay has differed': ({ voters, shown, changedReplays }) =>
      changedReplays > 0 || shown.every((writes) => voters.some(({ state }) => state?.startsWith(writes))),
    'a settled change can be learned without the old voters': (state) =>
      !state.isSettled || state.voters.some((voter) => voter.isNew && hasConfirmedChange(state, voter)),
  },
  dangers: {
    'a replica has voted against a shown state': ({ voters, shown: [writes = ''] }) => voters.some(({ vote }) => conflicts(vote, writes)),
    'a state of a later round is confirmed': ({ voters }) => voters.some(({ round, confirmed }) => round > 0 && confirmed !== ''),
  },
});
