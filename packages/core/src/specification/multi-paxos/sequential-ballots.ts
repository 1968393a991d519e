import { type Ballot, ballotName, compareBallots, higherBallot, NO_BALLOT, sameBallot } from '../../consensus/ballot.js';
import type { BoundedModel } from '../model-checker.js';
import { leaderOf, type Proposal, type State, type Steps } from './specification.js';

/**
 * State-space reduction: restricts a model so that ballots run one after another, all steps of one before any step of the next. No step at
 * a ballot depends on a step at a higher ballot, so every history has an equivalent one in this order. Most state can be dropped between
 * two ballots, which leaves far fewer states. Not valid for models in which information flows to lower ballots: leases, deposed leaders
 * that serve reads, and acceptors that truncate votes.
 */
export const ballotsInTurn = (boundedModel: BoundedModel<State, Steps>): BoundedModel<State, Steps> => {
  const { promise, lead, propose, vote, read } = boundedModel.tries;
  const all = <Step>(tries: ((state: State) => Iterable<Step>) | undefined, state: State): readonly Step[] => [...(tries?.(state) ?? [])];
  return {
    ...boundedModel,
    tries: {
      ...boundedModel.tries,
      promise: (state) => {
        const newest = newestOf(state);
        const isLed = leaderOf(state, newest) !== undefined || newest === NO_BALLOT;
        const later = all(promise, state).filter(({ ballot }) => compareBallots(ballot, newest) >= (isLed ? 1 : 0));
        return later.filter(({ ballot }) => sameBallot(ballot, (later[0] as (typeof later)[number]).ballot));
      },
      lead: (state) => {
        const newest = newestOf(state);
        const promised = Object.keys(state.promises[ballotName(newest)] ?? {});
        return all(lead, state).filter(({ ballot, by }) => sameBallot(ballot, newest) && by.length === promised.length);
      },
      // A leader makes all its proposals before any acceptor votes for one.
      propose: (state) => {
        const newest = newestOf(state);
        return proposalsAt(state, newest).some(({ by }) => by.length > 0)
          ? []
          : all(propose, state).filter(({ ballot }) => sameBallot(ballot, newest));
      },
      // To reduce the state space, let each acceptor vote only in slot order, and only at the newest ballot. It never votes for a slot that
      // it skipped.
      vote: (state) => {
        const newest = newestOf(state);
        const open = all(vote, state).filter(({ ballot }) => sameBallot(ballot, newest));
        return open.filter(({ at, slot }) => !open.some((other) => other.at === at && other.slot < slot));
      },
      ...(read && {
        read: (state: State) => {
          const newest = newestOf(state);
          const isDone = proposalsAt(state, newest).every(({ isChosen }) => isChosen);
          return isDone ? all(read, state).filter(({ ballot }) => sameBallot(ballot, newest)) : [];
        },
      }),
    },
    representative: (state) => (boundedModel.representative ?? ((same) => same))(withoutPast(state)),
  };
};

const newestOf = ({ acceptors }: State): Ballot =>
  Object.values(acceptors).reduce((highest, { promised }) => higherBallot(highest, promised), NO_BALLOT);

const proposalsAt = ({ slots }: State, ballot: Ballot): readonly Proposal[] =>
  ([] as Proposal[]).concat(...Object.values(slots)).filter((one) => sameBallot(one.ballot, ballot));

/** Drops the irrelevant history of past ballots. Only their chosen values and each acceptor's last vote matter. */
const withoutPast = (state: State): State => {
  const newest = newestOf(state);
  const name = ballotName(newest);
  const { [name]: promises } = state.promises;
  const { [name]: leader } = state.leaders;
  const acceptors: State['acceptors'] = {};
  for (const at in state.acceptors) {
    const acceptor = state.acceptors[at] as (typeof acceptors)[string];
    acceptors[at] = sameBallot(acceptor.promised, newest) ? acceptor : Object.freeze({ ...acceptor, promised: NO_BALLOT });
  }
  const slots: State['slots'] = {};
  for (const slot in state.slots) {
    const voted = new Set<string>();
    const chosen = new Set<string>();
    const lastVotes = (state.slots[slot] as readonly Proposal[]).toReversed().map((one): Proposal => {
      const by = one.by.filter((at) => !voted.has(at));
      for (const at of by) voted.add(at);
      return sameBallot(one.ballot, newest) || by.length === one.by.length
        ? one
        : { ballot: one.ballot, value: one.value, by, isChosen: one.isChosen };
    });
    const relevant = lastVotes.toReversed().filter(({ ballot, value, by, isChosen }) => {
      const isFirstChoice = isChosen && !chosen.has(value.id);
      if (isChosen) chosen.add(value.id);
      return sameBallot(ballot, newest) || by.length > 0 || isFirstChoice;
    });
    if (relevant.length > 0) slots[slot] = relevant.map((one) => Object.freeze(one));
  }
  return { ...state, acceptors, promises: promises ? { [name]: promises } : {}, leaders: leader ? { [name]: leader } : {}, slots };
};
