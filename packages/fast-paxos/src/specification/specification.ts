import { type Ballot, type Step, sameBallot } from '@synod/core/consensus';
import { ballotName, compareSteps, eraOf, sameStep } from '@synod/core/internal';
import {
  type Electorate,
  isProposed,
  type Leader,
  leaderOf,
  type MultiPaxosState,
  type MultiPaxosSteps,
  multiPaxosSpecification,
  type Proposal,
  proposalsOf,
  put,
  type Value,
} from '@synod/core/internal/simulation';
import type { Specification } from '@synod/core/specification';

export interface Steps extends MultiPaxosSteps {
  /**
   * Action: the coordinator sends "any" (phase 2a without a value), so that acceptors may vote for any proposer's value in slots from
   * `from` on.
   */
  readonly open: { readonly ballot: Ballot; readonly from: number };
  /**
   * A leader serves a linearizable read: the acceptors in `by` have confirmed its ballot, and reported the slots in which they had voted.
   * The leader waits until it knows the chosen values below `index`.
   */
  readonly read: { readonly ballot: Ballot; readonly by?: readonly string[] | undefined; readonly index?: number };
}

interface Coordinator extends Leader {
  readonly open?: number;
}

type Vote = Steps['vote'];

const isFast = ({ ballot: { step = 0 } }: Pick<Vote, 'ballot'>): boolean => step < 0;

/** Returns the ballot's last fast step, which is the last step that acceptors take without the coordinator. */
const lastFast = ({ round, node }: Ballot): Step => ({ round, node, step: -1 });

const isOpen = (state: MultiPaxosState, { ballot, slot }: Pick<Vote, 'ballot' | 'slot'>): boolean =>
  slot >= ((leaderOf(state, ballot) as Coordinator | undefined)?.open ?? Number.POSITIVE_INFINITY);

/** Returns true if the ballot's coordinator has proposed a value in a classic round, in any slot from `from` on. */
const isProposedFrom = (state: MultiPaxosState, ballot: Ballot, from: number): boolean =>
  Object.keys(state.slots).some((slot) => Number(slot) >= from && proposalsOf(state, ballot, Number(slot)).length > 0);

/** Returns the proposals that received votes at the fast steps of a ballot. */
const votedFast = ({ slots }: MultiPaxosState, of: Ballot): readonly { readonly slot: number; readonly proposal: Proposal }[] =>
  Object.entries(slots).flatMap(([slot, proposals]) =>
    proposals.flatMap((proposal) => (isFast(proposal) && sameBallot(proposal.ballot, of) ? [{ slot: Number(slot), proposal }] : [])),
  );

const votersAt = (state: MultiPaxosState, at: Step, slot: number): readonly string[] =>
  ([] as string[]).concat(...proposalsOf(state, at, slot).map(({ by }) => by));

/**
 * Executable specification of Fast Paxos. It extends Multi-Paxos with fast steps, at which acceptors vote for proposers' values, so that
 * one step can have several values. It therefore has a different rule for which value may have been chosen, and two ways to recover from a
 * collision. (Lamport, Fast Paxos, §2 and §3; `RULES.md`)
 *
 * A single decree is a log with one slot. There are no leases, since nodes other than the leader can decide. `steps` is the number of fast
 * steps per ballot. At these steps, `isPhase2` requires a fast quorum.
 */
export const fastPaxosSpecification = (electorate: (era: number) => Electorate, steps = 1): Specification<MultiPaxosState, Steps> => {
  const classic = multiPaxosSpecification(electorate);
  const { lead, propose, vote, read } = classic.actions;

  /**
   * Returns the value that may still be chosen at step `at`, given that the acceptors in `replied` cast no more votes there. That is a
   * value whose voters, together with the acceptors that did not reply, form a quorum.
   */
  const mayBeChosen = (state: MultiPaxosState, at: Step, slot: number, replied: readonly string[]): Value | undefined => {
    const { members, isPhase2 } = electorate(eraOf(at));
    const notReplied = members.filter((one) => !replied.includes(one));
    return proposalsOf(state, at, slot).find(({ by }) =>
      isPhase2(new Set([...by.filter((one) => replied.includes(one)), ...notReplied]), at.step),
    )?.value;
  };

  /**
   * Rule O4 of the Fast Paxos paper: returns the value that may be chosen below `ballot` according to the last votes of the acceptors in
   * `by`, or undefined if any value is safe. If the last votes are from a classic round, returns that round's single value, whether it was
   * chosen or not.
   */
  const pickedValue = (state: MultiPaxosState, ballot: Ballot, slot: number, by: readonly string[]): Value | undefined => {
    const last = state.slots[slot]?.findLast((one) => compareSteps(one.ballot, ballot) < 0 && one.by.some((at) => by.includes(at)));
    // Treat any value as safe if the last vote predates the last completed membership change: all values chosen before that change lie in
    // slots below those that this phase 1 asks about.
    if (last === undefined || eraOf(last.ballot) < state.settled.era) return undefined;
    return (last.ballot.step ?? 0) === 0 ? last.value : mayBeChosen(state, last.ballot, slot, by);
  };

  return {
    ...classic,
    name: 'fast-paxos',
    actions: {
      ...classic.actions,

      lead: {
        ...lead,
        does: (state, { ballot, by, from }) => {
          state.leaders[ballotName(ballot)] = Object.freeze({ ballot, from });
          for (const slot of Object.keys(state.slots).map(Number)) {
            const value = pickedValue(state, ballot, slot, by);
            if (slot >= from && value !== undefined) put(state, { ballot, slot, value });
          }
        },
      },

      open: {
        when: {
          'it leads': (state, { ballot, from }) => from >= (leaderOf(state, ballot)?.from ?? Number.POSITIVE_INFINITY),
          'it proposes nothing from there on': (state, { ballot, from }) => !isProposedFrom(state, ballot, from),
        },
        does: (state, { ballot, from }) => {
          const leader: Coordinator = leaderOf(state, ballot) ?? { ballot, from };
          if (leader.open === undefined || from < leader.open) state.leaders[ballotName(ballot)] = Object.freeze({ ...leader, open: from });
        },
      },

      propose: {
        ...propose,
        when: {
          ...propose.when,
          'its barrier above all that it has found': (state, step) => {
            const { ballot, slot, value } = step;
            const isOwn = value.is === 'barrier' && value.first !== undefined && sameStep(value.first, ballot);
            // Only the first barrier bounds the recovered slots. A later one activates a format or a version, and is recovered like any value.
            const isFirst = slot <= (leaderOf(state, ballot)?.barrier ?? slot);
            return !(isOwn && isFirst) || isProposed(state, step) || !isProposedFrom(state, ballot, slot);
          },
          'in an open slot, once a phase-1 quorum has voted there at the last fast step': (state, step) =>
            !isOpen(state, step) || electorate(eraOf(step.ballot)).isPhase1(new Set(votersAt(state, lastFast(step.ballot), step.slot))),
          'in an open slot, what may be chosen there': (state, step) => {
            const { ballot, slot, value } = step;
            if (!isOpen(state, step)) return true;
            const voters = votersAt(state, lastFast(ballot), slot);
            return [undefined, value.id].includes(pickedValue(state, ballot, slot, voters)?.id);
          },
        },
      },

      vote: {
        ...vote,
        when: {
          ...vote.when,
          'for what the ballot proposes': (state, step) => isFast(step) || isProposed(state, step),
          'for one value at a step': (state, { at, ballot, slot, value }) =>
            proposalsOf(state, ballot, slot).every(({ value: { id }, by }) => id === value.id || !by.includes(at)),
          // The specification forbids a fast vote for a new proposal whose client has given up. Real acceptors may cast one, but the
          // proposal then has no effect, because the log's timestamps have passed its deadline. (`RULES.md`)
          'at a fast step, for nothing new that was given up': (state, step) =>
            !isFast(step) || isProposed(state, step) || !state.never.includes(step.value.command ?? ''),
          'at a fast step, in open slots only': (state, step) => !isFast(step) || isOpen(state, step),
          'after the first fast step, once nothing can be chosen at the one before': (state, { ballot, slot }) => {
            const before = { round: ballot.round, node: ballot.node, step: (ballot.step ?? 0) - 1 };
            if (!isFast({ ballot }) || before.step < -steps) return true;
            const voters = votersAt(state, before, slot);
            return voters.length > 0 && mayBeChosen(state, before, slot, voters) === undefined;
          },
        },
      },

      read: {
        when: {
          ...read.when,
          'while its ballot is open, every fast quorum has one of those who confirm it': (state, { ballot, by = [] }) => {
            const { members, isPhase2 } = electorate(eraOf(ballot));
            return (
              !isOpen(state, { ballot, slot: Number.MAX_SAFE_INTEGER }) || !isPhase2(new Set(members.filter((at) => !by.includes(at))), -1)
            );
          },
          'it waits for what is chosen wherever they had voted at a fast step': (state, { ballot, by = [], index = 0 }) =>
            votedFast(state, ballot).every(({ slot, proposal }) => slot < index || !proposal.by.some((at) => by.includes(at))),
        },
        does: (state, step) => {
          read.does(state, step);
          const { ballot, index = 0 } = step;
          // The read is stale if it misses a value chosen in a fast round: learners may have replied to its caller before the leader learns
          // of it.
          if (votedFast(state, ballot).some(({ slot, proposal }) => proposal.isChosen && slot >= index)) state.isStale = true;
        },
      },
    },
  };
};
