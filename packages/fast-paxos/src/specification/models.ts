import type { Ballot, Step } from '@synod/core/consensus';
import { ballotName } from '@synod/core/internal';
import {
  ballotsInTurn,
  leaderOf,
  type MultiPaxosState,
  type MultiPaxosWorld,
  multiPaxosWorld,
  subsetsOf,
  type Value,
} from '@synod/core/internal/simulation';
import type { BoundedModel } from '@synod/core/specification';
import type { Steps } from './specification.js';

export interface FastDecreeWorld {
  readonly acceptors: readonly string[];
  /** The ballots in ascending order. The model runs them one after another, which leaves far fewer states (`ballotsInTurn`). */
  readonly ballots: readonly Ballot[];
  /** The values that proposers and coordinators propose. */
  readonly values: readonly string[];
  /** Number of fast steps per ballot. Default: 1. */
  readonly steps?: number;
}

const SLOT = 0;

/**
 * Creates a bounded single-decree model. At the current ballot, coordinators try to open the slot and to propose any value, and acceptors
 * try to vote for any value at any step.
 */
export const fastDecreeWorld = ({ acceptors, ballots, values, steps = 1 }: FastDecreeWorld): BoundedModel<MultiPaxosState, Steps> => {
  const { tries, ...classic } = ballotsInTurn(multiPaxosWorld({ acceptors, ballots, slots: 1, commands: [] }));
  const { promise, lead } = tries;
  const currentBallots = ({ promises }: MultiPaxosState): readonly Ballot[] =>
    ballots.filter((ballot) => promises[ballotName(ballot)] !== undefined);
  const proposals = values.map((id) => ({ slot: SLOT, value: Object.freeze({ id, is: 'command' } as const) }));
  const votesAt = (ballot: Step): readonly Steps['vote'][] =>
    acceptors.flatMap((at) => proposals.map(({ slot, value }) => ({ at, ballot, slot, value })));
  const votes = ballots.flatMap((ballot) =>
    Array.from({ length: steps + 1 }, (_, before) =>
      before === 0 ? ballot : Object.freeze({ round: ballot.round, node: ballot.node, step: -before }),
    ).flatMap(votesAt),
  );
  return {
    ...classic,
    tries: {
      ...(promise && { promise }),
      ...(lead && { lead }),
      open: (state) => currentBallots(state).map((ballot) => ({ ballot, from: SLOT })),
      propose: (state) => currentBallots(state).flatMap((ballot) => proposals.map(({ slot, value }) => ({ ballot, slot, value }))),
      vote: ({ promises }) => votes.filter(({ ballot }) => promises[ballotName(ballot)] !== undefined),
    },
  };
};

/**
 * Creates a bounded model of a log. In addition to the Multi-Paxos actions, leaders open all slots from the next one on, and acceptors vote
 * for clients' commands in them.
 */
export const fastLogWorld = ({ commands, ...world }: MultiPaxosWorld): BoundedModel<MultiPaxosState, Steps> => {
  const { tries, ...classic } = multiPaxosWorld({ ...world, commands: [] });
  const leading = (state: MultiPaxosState): readonly Ballot[] => world.ballots.filter((ballot) => leaderOf(state, ballot) !== undefined);
  const next = ({ slots }: MultiPaxosState): number => {
    let end = world.slots;
    while (end > 0 && slots[end - 1] === undefined) end--;
    return end;
  };
  const fastProposals = world.ballots.flatMap((first) =>
    commands.map((command) => ({
      ballot: Object.freeze({ round: first.round, node: first.node, step: -1 }),
      value: Object.freeze<Value>({ id: `${command} ${ballotName(first)}`, is: 'command', first, command }),
    })),
  );
  return {
    ...classic,
    tries: {
      ...tries,
      open: (state) => leading(state).map((ballot) => ({ ballot, from: next(state) })),
      ...(tries.read && {
        read: (state) =>
          leading(state).flatMap((ballot) =>
            subsetsOf(world.acceptors).flatMap((by) => (by.length > 0 ? [0, next(state)].map((index) => ({ ballot, by, index })) : [])),
          ),
      }),
      vote: (state) => {
        const steps: Steps['vote'][] = [...(tries.vote?.(state) ?? [])];
        const led = fastProposals.filter(({ ballot }) => leaderOf(state, ballot) !== undefined);
        for (let slot = 0, last = Math.min(next(state), world.slots - 1); slot <= last; slot++) {
          // Try no fast votes in a slot in which a leader has made a classic proposal, because proposers skip such slots.
          if (state.slots[slot]?.some(({ ballot }) => ballot.step === undefined)) continue;
          for (const { ballot, value } of led) for (const at of world.acceptors) steps.push({ at, ballot, slot, value });
        }
        return steps;
      },
    },
  };
};
