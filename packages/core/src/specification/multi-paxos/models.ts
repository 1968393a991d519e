import { type Ballot, ballotName, eraOf, higherBallot, NO_BALLOT, sameBallot } from '../../consensus/ballot.js';
import type { BoundedModel } from '../model-checker.js';
import { fingerprint } from '../state-copy-and-hash.js';
import { subsetsOf } from '../subsets.js';
import {
  type Acceptor,
  acceptorOf,
  hasEffect,
  type Leader,
  leaderOf,
  type Proposal,
  type State,
  type Steps,
  type Value,
} from './specification.js';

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
  const decidedBallots = ({ era }: State): readonly Ballot[] => ballots.filter((ballot) => eraOf(ballot) <= era);
  const leading = (state: State): readonly Leader[] => decidedBallots(state).flatMap((ballot) => leaderOf(state, ballot) ?? []);
  const lastEra = Math.max(...ballots.map(eraOf));
  const ballotsOf = (state: State) => leading(state).map(({ ballot }) => ({ ballot }));
  const atEach = (state: State) => leading(state).flatMap(({ ballot }) => acceptors.map((at) => ({ at, ballot })));
  const proposedAt = (state: State, ballot: Ballot): readonly (Proposal & { readonly slot: number })[] =>
    Object.entries(state.slots).flatMap(([slot, proposals]) =>
      proposals.filter((one) => sameBallot(one.ballot, ballot)).map((one) => ({ ...one, slot: Number(slot) })),
    );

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
        decidedBallots(state).flatMap((ballot) =>
          acceptors.filter((at) => state.promises[ballotName(ballot)]?.[at] === undefined).map((at) => ({ at, ballot })),
        ),

      lead: (state) =>
        decidedBallots(state)
          .filter((ballot) => leaderOf(state, ballot) === undefined)
          .flatMap((ballot) =>
            subsetsOf(acceptors).flatMap((by) => {
              const floor = eraOf(ballot) === state.settled.era ? state.settled.floor : 0;
              const from = Math.max(floor, ...by.map((at) => state.promises[ballotName(ballot)]?.[at] ?? 0));
              // If the membership can change, also try starting phase 1 at the first unexecuted slot, because it then matters whether the
              // leader's own learner has executed the earlier slots.
              const firsts = lastEra === 0 ? [0, from] : [0, from, Math.max(from, state.executed)];
              return [...new Set(firsts)].map((slot) => ({ ballot, by, from: slot }));
            }),
          ),

      propose: (state) =>
        decidedBallots(state).flatMap((ballot) => {
          const { from = 0, barrier } = leaderOf(state, ballot) ?? {};
          const proposed = proposedAt(state, ballot);
          const next = (proposed.at(-1)?.slot ?? from - 1) + 1;
          const at = ballotName(ballot);
          const values: readonly Value[] =
            barrier === undefined
              ? [{ id: `barrier ${at}`, is: 'barrier', first: ballot }]
              : [
                  ...commands.map((command): Value => ({ id: `${command} ${at}`, is: 'command', first: ballot, command })),
                  ...(eraOf(ballot) < lastEra && state.era === eraOf(ballot)
                    ? [{ id: `members ${at}`, is: 'members', first: ballot } as const]
                    : []),
                  ...(state.settled.era < eraOf(ballot)
                    ? [...new Set([0, barrier])].map(
                        (floor) => ({ id: `settled ${floor} ${at}`, is: 'settled', first: ballot, floor }) as const,
                      )
                    : []),
                ];
          // Try proposing each new value in the leader's next free slot, and also in its first slot, where it would replace an earlier
          // proposal.
          return values
            .filter(({ id }) => !proposed.some(({ value }) => value.id === id))
            .flatMap((value) =>
              [...new Set([from, next])].filter((slot) => slot < slots).map((slot) => ({ ballot, slot, value: Object.freeze(value) })),
            );
        }),

      vote: (state) =>
        decidedBallots(state).flatMap((ballot) => {
          const proposals = proposedAt(state, ballot);
          return acceptors.flatMap((at) =>
            proposals.filter(({ by }) => !by.includes(at)).map(({ slot, value }) => ({ at, ballot, slot, value })),
          );
        }),

      ...(features.includes('reads') && { read: ballotsOf }),
      ...(features.includes('quorum reads') && {
        readByQuorum: (state: State) =>
          subsetsOf(acceptors).flatMap((by) =>
            Array.from({ length: slots + 1 }, (_, next) => {
              // A quorum read names the latest leader whose first new entry (barrier) is executed below slot `next`. If the log is not
              // executed that far yet, any leader is possible, so assume the highest ballot.
              const leader = next > state.executed ? ballots.at(-1) : barrierBelow(state, next);
              // Try every membership configuration (era) so far, because the reader may not know the latest one.
              return Array.from({ length: state.era + 1 }, (_, era) => ({ by, next, era, leader }));
            }).flat(),
          ),
      }),
      ...(features.includes('forgetting') && {
        forget: (state: State) => atEach(state).map(({ at, ballot }) => ({ at, ballot, below: acceptorOf(state, at).forgotten + 1 })),
        choose: (state: State) =>
          leading(state).flatMap((leader) =>
            proposedAt(state, leader.ballot)
              .filter(({ isChosen }) => !isChosen)
              .map(({ ballot, slot }) => ({ ballot, slot })),
          ),
      }),
      ...(features.includes('leases') && {
        grantLease: atEach,
        endLease: (state: State) => acceptors.filter((at) => acceptorOf(state, at).lease !== undefined).map((at) => ({ at })),
        readByLease: ballotsOf,
      }),
      ...(features.includes('copies') && { restore: () => subsetsOf(acceptors).map((by) => ({ by })) }),
    },
    ...(lastEra === 0 && { representative: (state: State) => sorted(state, acceptors) }),
  };
};

const barrierBelow = ({ slots }: State, next: number): Ballot =>
  Object.entries(slots)
    .flatMap(([slot, proposals]) => (Number(slot) < next ? proposals : []))
    .reduce(
      (highest, { value, isChosen }) => (isChosen && value.is === 'barrier' ? higherBallot(highest, value.first ?? NO_BALLOT) : highest),
      NO_BALLOT,
    );

/** Symmetry reduction: returns the state with the interchangeable acceptors renamed so that they are sorted by their history. */
const sorted = (state: State, acceptors: readonly string[]): State => {
  const all = Object.values(state.slots).flat();
  const promises = Object.values(state.promises);
  const ordered = acceptors.map((at) => {
    const marks = [...promises.map((by) => by[at] ?? '-'), ...all.map(({ by }) => (by.includes(at) ? 1 : 0))];
    return { at, print: `${fingerprint(acceptorOf(state, at))} ${marks}` };
  });
  ordered.sort(({ print: one }, { print: other }) => (one < other ? -1 : one > other ? 1 : 0));
  if (ordered.every(({ at }, i) => at === acceptors[i])) return state;
  const names = new Map(ordered.map(({ at }, i) => [at, acceptors[i] as string]));
  const renamed = (at: string): string => names.get(at) as string;
  const of: Record<string, Acceptor> = {};
  for (const at in state.acceptors) of[renamed(at)] = acceptorOf(state, at);
  const slots: Record<number, readonly Proposal[]> = {};
  for (const slot in state.slots)
    slots[slot] = Object.freeze(
      (state.slots[slot] as readonly Proposal[]).map((one) => Object.freeze({ ...one, by: Object.freeze(one.by.map(renamed).sort()) })),
    );
  const promised: Record<string, Readonly<Record<string, number>>> = {};
  for (const ballot in state.promises)
    promised[ballot] = Object.freeze(
      Object.fromEntries(Object.entries(state.promises[ballot] ?? {}).map(([at, below]) => [renamed(at), below])),
    );
  return { ...state, acceptors: of, promises: promised, slots };
};
