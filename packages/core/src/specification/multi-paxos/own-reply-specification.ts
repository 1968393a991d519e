import type { Specification } from '../specification.js';

/** Each field except `isStale` is the end of a prefix of the slots that one leader has proposed. */
export interface State {
  /** The slots for which the leader, the follower and the third acceptor have durable votes. */
  readonly votes: { leader: number; follower: number; other: number };
  /** The leader's votes that it has announced to the follower. */
  announced: number;
  /** The slots that the leader knows to be chosen. */
  commit: number;
  /** The slots whose callers the follower has answered. */
  answered: number;
  /** True if a read has missed an answered write. */
  isStale: boolean;
}

export interface Steps {
  readonly vote: { readonly at: keyof State['votes'] };
  /** The leader announces its vote in one more slot. */
  readonly announceVote: object;
  /** The leader receives the votes of a quorum for one more slot. */
  readonly countVotes: object;
  /** The follower executes one more slot, and answers its caller. */
  readonly answerOwn: object;
  /** The leader gives a read this index, after a round of heartbeats or under a lease. */
  readonly assignIndex: { readonly index: number };
}

const chosenEnd = ({ votes }: State): number => Object.values(votes).sort((a, b) => a - b)[1] as number;

/**
 * Specification of a follower that forms a phase-2 quorum with the leader, and answers its own callers before the leader knows that their
 * slots are chosen. Multi-Paxos keeps a chosen slot across a change of leader, so one ballot suffices. (`RULES.md` §4.15)
 */
export const ownReplySpecification: Specification<State, Steps> = {
  name: 'own-reply',
  begin: () => ({ votes: { leader: 0, follower: 0, other: 0 }, announced: 0, commit: 0, answered: 0, isStale: false }),

  actions: {
    vote: { when: {}, does: ({ votes }, { at }) => void votes[at]++ },

    announceVote: {
      when: { 'the vote is durable': ({ announced, votes }) => announced < votes.leader },
      does: (state) => void state.announced++,
    },

    countVotes: {
      when: { 'a phase-2 quorum has voted': (state) => state.commit < chosenEnd(state) },
      does: (state) => void state.commit++,
    },

    answerOwn: {
      when: {
        'the leader has announced its vote': ({ answered, announced }) => answered < announced,
        'its own vote is durable': ({ answered, votes }) => answered < votes.follower,
      },
      does: (state) => void state.answered++,
    },

    assignIndex: {
      when: { 'it includes the announced votes': ({ announced, commit }, { index }) => index >= Math.max(announced, commit) },
      does: (state, { index }) => void (state.isStale ||= index < state.answered),
    },
  },

  invariants: {
    'an answered write is chosen': (state) => Math.max(state.answered, state.commit) <= chosenEnd(state),
    'a read includes every answered write': ({ isStale }) => !isStale,
  },
};
