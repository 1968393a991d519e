import { type Ballot, ballotName, compareBallots, eraOf, higherBallot, NO_BALLOT, sameBallot } from '../../consensus/ballot.js';
import type { BoundedModel } from '../model-checker.js';
import { renameKeys } from '../rename-keys.js';
import { subsetsOf } from '../subsets.js';
import { acceptorOf, hasEffect, leaderOf, type Proposal, type State, type Steps, type Value } from './specification.js';

/** Parameters of the bounded model of Multi-Paxos. */
export interface MultiPaxosWorld {
  readonly acceptors: readonly string[];
  /** The ballots to explore, in ascending order. */
  readonly ballots: readonly Ballot[];
  readonly slots: number;
  /** The commands that clients submit. */
  readonly commands: readonly string[];
  /** Optional behaviours to model in addition to promises, votes and proposals. */
  readonly with?: readonly ('reads' | 'quorum reads' | 'forgetting' | 'leases' | 'copies')[];
}

/** Builds a bounded model of Multi-Paxos with the given acceptors, ballots and slots. */
export const multiPaxosWorld = ({
  acceptors,
  ballots,
  slots,
  commands,
  with: features = [],
}: MultiPaxosWorld): BoundedModel<State, Steps> => {
  const lastEra = Math.max(...ballots.map(eraOf));
  const decidedBallots = ({ era }: State): readonly Ballot[] => ballots.filter((ballot) => eraOf(ballot) <= era);
  const leading = (state: State): readonly Ballot[] => decidedBallots(state).filter((ballot) => leaderOf(state, ballot) !== undefined);
  const ballotsOf = (state: State) => leading(state).map((ballot) => ({ ballot }));
  const atEach = (state: State) => {
    const led = leading(state);
    return promises.filter(({ ballot }) => led.includes(ballot));
  };
  const proposedAt = (state: State, ballot: Ballot): readonly (Proposal & { readonly slot: number })[] => {
    const proposed: (Proposal & { readonly slot: number })[] = [];
    for (let slot = 0; slot < slots; slot++)
      for (const { ballot: at, value, by, isChosen } of state.slots[slot] ?? [])
        if (sameBallot(at, ballot)) proposed.push({ ballot: at, value, by, isChosen, slot });
    return proposed;
  };
  const newValues = new Map(ballots.map((ballot) => [ballot, newValuesOf(ballot, commands, slots)]));
  const groups = subsetsOf(acceptors);
  const promises = ballots.flatMap((ballot) => acceptors.map((at) => ({ at, ballot })));

  return {
    atOnce: ['execute'],
    tries: {
      execute: ({ slots, executed: slot, leader }) => {
        const value = slots[slot]?.find(({ isChosen }) => isChosen)?.value;
        if (value === undefined) return [];
        // For a command that a leader change has cancelled, also try letting it take effect, to check that the specification's rules forbid
        // that.
        return (hasEffect(value, leader) || value.is !== 'command' ? [hasEffect(value, leader)] : [true, false]).map((effect) => ({
          slot,
          value,
          effect,
        }));
      },

      promise: (state) =>
        promises.filter(({ at, ballot }) => eraOf(ballot) <= state.era && state.promises[ballotName(ballot)]?.[at] === undefined),

      lead: (state) => {
        const steps: Steps['lead'][] = [];
        for (const ballot of decidedBallots(state)) {
          if (leaderOf(state, ballot) !== undefined) continue;
          const floor = eraOf(ballot) === state.settled.era ? state.settled.floor : 0;
          const promised = state.promises[ballotName(ballot)];
          for (const by of groups) {
            const from = by.reduce((highest, at) => Math.max(highest, promised?.[at] ?? 0), floor);
            steps.push({ ballot, by, from: 0 });
            if (from > 0) steps.push({ ballot, by, from });
            // If the membership can change, also try starting phase 1 at the first unexecuted slot, because it then matters whether the
            // leader's own learner has executed the earlier slots.
            if (lastEra > 0 && state.executed > from) steps.push({ ballot, by, from: state.executed });
          }
        }
        return steps;
      },

      propose: (state) => {
        const steps: Steps['propose'][] = [];
        for (const ballot of decidedBallots(state)) {
          const { from = 0, barrier } = leaderOf(state, ballot) ?? {};
          const proposed = proposedAt(state, ballot);
          const next = (proposed.at(-1)?.slot ?? from - 1) + 1;
          const own = newValues.get(ballot) as NewValues;
          const values = barrier === undefined ? [own.barrier] : [...own.commands];
          if (barrier !== undefined && eraOf(ballot) < lastEra && state.era === eraOf(ballot)) values.push(own.members);
          if (barrier !== undefined && state.settled.era < eraOf(ballot))
            values.push(...own.settled.filter(({ floor }) => floor === 0 || floor === barrier));
          // Try proposing each new value in the leader's next free slot, and also in its first slot, where it would replace an earlier
          // proposal.
          for (const value of values) {
            if (proposed.some((one) => one.value.id === value.id)) continue;
            if (from < slots) steps.push({ ballot, slot: from, value });
            if (next < slots && next !== from) steps.push({ ballot, slot: next, value });
          }
        }
        return steps;
      },

      vote: (state) => {
        const steps: Steps['vote'][] = [];
        for (const ballot of decidedBallots(state)) {
          const proposals = proposedAt(state, ballot);
          for (const at of acceptors)
            for (const { slot, value, by } of proposals) if (!by.includes(at)) steps.push({ at, ballot, slot, value });
        }
        return steps;
      },

      ...(features.includes('reads') && { read: ballotsOf }),
      ...(features.includes('quorum reads') && {
        readByQuorum: (state: State) => {
          const steps: Steps['readByQuorum'][] = [];
          for (let next = 0; next <= slots; next++) {
            // A quorum read names the latest leader whose first new entry (barrier) is executed below slot `next`. If the log is not
            // executed that far yet, any leader is possible, so assume the highest ballot.
            const leader = next > state.executed ? ballots.at(-1) : barrierBelow(state, next);
            // Try every membership configuration (era) so far, because the reader may not know the latest one.
            for (let era = 0; era <= state.era; era++) for (const by of groups) steps.push({ by, next, era, leader });
          }
          return steps;
        },
      }),
      ...(features.includes('forgetting') && {
        forget: (state: State) => atEach(state).map(({ at, ballot }) => ({ at, ballot, below: acceptorOf(state, at).forgotten + 1 })),
        choose: (state: State) => {
          const steps: Steps['choose'][] = [];
          for (const led of leading(state))
            for (const { ballot, slot, isChosen } of proposedAt(state, led)) if (!isChosen) steps.push({ ballot, slot });
          return steps;
        },
      }),
      ...(features.includes('leases') && {
        grantLease: atEach,
        endLease: (state: State) => acceptors.filter((at) => acceptorOf(state, at).lease !== undefined).map((at) => ({ at })),
        readByLease: ballotsOf,
      }),
      ...(features.includes('copies') && { restore: () => groups.map((by) => ({ by })) }),
    },
    ...(lastEra === 0 && { representative: (state: State) => sorted(state, acceptors) }),
  };
};

type NewValues = ReturnType<typeof newValuesOf>;

/** Returns the values that the leader of `first` may be the first to propose. */
const newValuesOf = (first: Ballot, commands: readonly string[], slots: number) => {
  const at = ballotName(first);
  const frozen = (value: Value): Value => Object.freeze(value);
  return {
    barrier: frozen({ id: `barrier ${at}`, is: 'barrier', first }),
    commands: commands.map((command) => frozen({ id: `${command} ${at}`, is: 'command', first, command })),
    members: frozen({ id: `members ${at}`, is: 'members', first }),
    settled: Array.from({ length: slots }, (_, floor) => frozen({ id: `settled ${floor} ${at}`, is: 'settled', first, floor })),
  };
};

const barrierBelow = ({ slots }: State, next: number): Ballot => {
  let highest = NO_BALLOT;
  for (let slot = 0; slot < next; slot++)
    for (const { value, isChosen } of slots[slot] ?? [])
      if (isChosen && value.is === 'barrier') highest = higherBallot(highest, value.first ?? NO_BALLOT);
  return highest;
};

/** Symmetry reduction: returns the state with the interchangeable acceptors renamed so that they are sorted by their history. */
const sorted = (state: State, acceptors: readonly string[]): State => {
  const ordered = acceptors.toSorted((one, other) => compareHistories(state, other, one));
  if (ordered.every((at, i) => at === acceptors[i])) return state;
  const renamedVoters = (proposal: Proposal): Proposal => {
    const { ballot, value, by: before, isChosen } = proposal;
    const by = acceptors.filter((_, i) => before.includes(ordered[i] as string)).sort();
    return by.every((at, i) => at === before[i]) ? proposal : Object.freeze({ ballot, value, by, isChosen });
  };
  const slots: State['slots'] = {};
  for (const slot in state.slots) slots[slot] = (state.slots[slot] as readonly Proposal[]).map(renamedVoters);
  const promises: State['promises'] = {};
  for (const ballot in state.promises) promises[ballot] = Object.freeze(renameKeys(state.promises[ballot] ?? {}, ordered, acceptors));
  return { ...state, acceptors: renameKeys(state.acceptors, ordered, acceptors), promises, slots };
};

/** Orders two acceptors by everything that the state records about them, except their names. */
const compareHistories = (state: State, one: string, other: string): number => {
  const first = acceptorOf(state, one);
  const second = acceptorOf(state, other);
  let order =
    compareBallots(first.promised, second.promised) ||
    first.forgotten - second.forgotten ||
    compareBallots(first.lease ?? NO_BALLOT, second.lease ?? NO_BALLOT);
  if (order !== 0) return order;
  for (const ballot of Object.keys(state.promises).sort())
    order ||= (state.promises[ballot]?.[one] ?? -1) - (state.promises[ballot]?.[other] ?? -1);
  if (order !== 0) return order;
  for (const proposals of Object.values(state.slots))
    for (const { by } of proposals) order ||= Number(by.includes(one)) - Number(by.includes(other));
  return order;
};
