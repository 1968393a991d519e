import type { Specification } from '@synod/core/specification';

/** One idempotency key, and the calls that use it. An attempt of a call may arrive at any time, even after the call was answered. */
export interface State {
  /** The id of the reserved turn, or 0. */
  reserved: number;
  hasOutcome: boolean;
  lastTurnId: number;
  /** The calls that have an outcome of their own in the store, or have expired. */
  ended: boolean[];
  /** The calls that expire before the key's outcome does. */
  outlived: boolean[];
  /** The id under which each call's turn runs, or 0. Claims and compare-and-set, which keep turns apart, have their own specifications. */
  running: number[];
  /** Only the invariants read this and the next fields. */
  answered: boolean[];
  /** The number of turn ids that were reserved or committed, and of commits, since the key last expired. */
  turnIds: number;
  commits: number;
  hasCommittedAfterAnswer: boolean;
}

/** The steps that the specification allows, with their arguments. */
export interface Steps {
  /** Reserves the key, and starts the call's turn. */
  readonly reserveKey: { readonly call: number; readonly isNewId: boolean };
  readonly commitKeyed: { readonly call: number };
  /**
   * Commits a synchronous turn that has run under an id of its own, at any earlier time. Such a run has no effect unless it commits.
   * If it `isRefused`, the commit only ends the call, and reserves that id for the next one.
   */
  readonly commitUnreserved: { readonly call: number; readonly isRefused: boolean };
  /** Gives the key's outcome to a duplicate. */
  readonly answerKeyed: { readonly call: number; readonly isRecorded: boolean; readonly isOutlived: boolean };
  readonly expireKey: Readonly<Record<never, never>>;
}

export const CALLS = [0, 1, 2];

const endCall = (state: State, call: number): void => {
  [state.running[call], state.ended[call], state.answered[call]] = [0, true, true];
};

const commit = (state: State, call: number): void => {
  state.hasCommittedAfterAnswer ||= state.answered[call] === true;
  [state.reserved, state.hasOutcome, state.commits] = [0, true, state.commits + 1];
  endCall(state, call);
};

/** Specifies how the calls with one idempotency key share a turn. */
export const keySpecification: Specification<State, Steps> = {
  name: 'idempotency keys of durable actors',
  begin: () => ({
    reserved: 0,
    hasOutcome: false,
    lastTurnId: 0,
    ended: CALLS.map(() => false),
    outlived: CALLS.map(() => false),
    running: CALLS.map(() => 0),
    answered: CALLS.map(() => false),
    turnIds: 0,
    commits: 0,
    hasCommittedAfterAnswer: false,
  }),

  actions: {
    reserveKey: {
      when: {
        'the call has not ended': ({ ended }, { call }) => !ended[call],
        'the key has no outcome': ({ hasOutcome }) => !hasOutcome,
        'a reservation keeps its turn id': ({ reserved }, { isNewId }) => isNewId === (reserved === 0),
      },
      does: (state, { call, isNewId }) => {
        if (isNewId) [state.reserved, state.turnIds] = [++state.lastTurnId, state.turnIds + 1];
        state.running[call] = state.reserved;
      },
    },

    commitKeyed: {
      when: { 'the key has no outcome': ({ hasOutcome }) => !hasOutcome },
      does: (state, { call }) => commit(state, call),
    },

    commitUnreserved: {
      when: {
        'the call has not ended': ({ ended }, { call }) => !ended[call],
        'the key has no outcome': ({ hasOutcome }) => !hasOutcome,
        'the key is not reserved': ({ reserved }) => reserved === 0,
      },
      does: (state, { call, isRefused }) => {
        [state.reserved, state.turnIds] = [++state.lastTurnId, state.turnIds + 1];
        if (isRefused) endCall(state, call);
        else commit(state, call);
      },
    },

    answerKeyed: {
      when: { 'the answer is recorded, or the key outlives the call': (_, { isRecorded, isOutlived }) => isRecorded || isOutlived },
      does: (state, { call, isRecorded, isOutlived }) => {
        [state.answered[call], state.ended[call], state.outlived[call]] = [true, isRecorded, isOutlived];
      },
    },

    expireKey: {
      when: {},
      does: (state) => {
        [state.hasOutcome, state.turnIds, state.commits] = [false, 0, 0];
        state.ended = CALLS.map((call) => state.ended[call] === true || state.outlived[call] === true);
        // These turns saw the actor before the commit of the key, so they fail their compare-and-set.
        state.running = CALLS.map(() => 0);
      },
    },
  },

  invariants: {
    'a key commits one turn until it expires': ({ commits }) => commits <= 1,
    'the commit of that turn, and all its runs under a reservation, share one id': ({ turnIds }) => turnIds <= 1,
    'no call commits after its answer': ({ hasCommittedAfterAnswer }) => !hasCommittedAfterAnswer,
  },
};
