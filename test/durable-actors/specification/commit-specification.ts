import type { Specification } from '@synod/core/specification';

interface Token {
  readonly writer: number;
  readonly revision: number;
}

/** The effect of a turn on the actor. A turn that throws has no effect either. */
export type Effect = 'none' | 'write' | 'delete';

/** An owner's belief about the actor. `producer` is the turn that produced this state, or -1. */
interface View {
  readonly writer: number;
  readonly token: Token;
  readonly producer: number;
}

/** One execution of a method. Its commit, if it has one, may reach the log at any later time, or never. */
interface Turn {
  readonly call: number;
  readonly isRetry: boolean;
  readonly effect: Effect;
  readonly view: View;
  /** The number of commits in the log when the turn ran. */
  readonly ranAt: number;
}

interface Call {
  hasRetried: boolean;
  hasRunFirstAttempt: boolean;
  isExpired: boolean;
  /** The turn whose outcome the store has on record. */
  recorded: number | undefined;
  /** The turn whose outcome the caller has accepted. */
  answer: number | undefined;
}

/** One actor in the store, its owners, and its callers. */
export interface State {
  /** Undefined while the actor is absent. */
  record: (Token & { readonly isTombstone: boolean }) | undefined;
  tombstones: number;
  purged: number;
  /** The committed turns, in order. */
  log: number[];
  loads: number;
  views: (View | undefined)[];
  turns: Turn[];
  calls: Call[];
}

/** The steps that the specification allows, with their arguments. */
export interface Steps {
  /** An owner reads the actor from the store. Any number of nodes may believe that they own it. */
  readonly load: { readonly owner: number };
  /** An owner runs an attempt of a call, without waiting for its earlier commits. Requests may be duplicated and delayed. */
  readonly run: { readonly owner: number; readonly call: number; readonly isRetry: boolean; readonly effect: Effect };
  readonly commit: { readonly turn: number };
  /** The caller accepts the outcome of a turn that is not in the log. */
  readonly reply: { readonly turn: number };
  /** The caller accepts the recorded outcome. */
  readonly report: { readonly call: number };
  /**
   * The caller moves a call whose attempt has no definite result, as when its host is unreachable or has stopped serving. That host may
   * still run and commit the attempt, so the failure detector may be wrong at any time.
   */
  readonly retry: { readonly call: number; readonly isInDoubt: boolean; readonly keepsId: boolean; readonly keepsExpiry: boolean };
  readonly expire: { readonly call: number };
  /** The store drops a recorded outcome. */
  readonly forget: { readonly call: number };
  /** The store drops the actor's tombstone. */
  readonly purge: Readonly<Record<never, never>>;
}

const at = <Item>(items: readonly (Item | undefined)[], index: number): Item => items[index] as Item;
const callOf = ({ calls, turns }: State, turn: number): Call => at(calls, at(turns, turn).call);
const baseOf = ({ turns }: State, turn: number): Token => at(turns, turn).view.token;

const isRevisionCurrent = (state: State, { turn }: Steps['commit']): boolean =>
  state.record === undefined || state.record.revision === baseOf(state, turn).revision;
const isWriterCurrent = (state: State, { turn }: Steps['commit']): boolean => (state.record?.writer ?? 0) === baseOf(state, turn).writer;
const isAbsenceCurrent = (state: State, { turn }: Steps['commit']): boolean =>
  state.record !== undefined || baseOf(state, turn).revision >= state.purged;

/** Specifies when a turn may commit, and when its caller may accept its outcome. */
export const commitSpecification = (owners: number, calls: number): Specification<State, Steps> => ({
  name: 'durable actors',
  begin: () => ({
    record: undefined,
    tombstones: 0,
    purged: 0,
    log: [],
    loads: 0,
    views: Array.from({ length: owners }, () => undefined),
    turns: [],
    calls: Array.from({ length: calls }, () => ({
      hasRetried: false,
      hasRunFirstAttempt: false,
      isExpired: false,
      recorded: undefined,
      answer: undefined,
    })),
  }),

  actions: {
    load: {
      when: {},
      does: (state, { owner }) => {
        const { writer, revision } = state.record ?? { writer: 0, revision: state.tombstones };
        state.views[owner] = Object.freeze({ writer: ++state.loads, token: { writer, revision }, producer: state.log.at(-1) ?? -1 });
      },
    },

    run: {
      when: {
        'a first attempt is new to its incarnation': ({ calls }, { call, isRetry }) => isRetry || !at(calls, call).hasRunFirstAttempt,
      },
      does: (state, { owner, call, isRetry, effect }) => {
        const view = at(state.views, owner);
        const turn = state.turns.push(Object.freeze({ call, isRetry, effect, view, ranAt: state.log.length })) - 1;
        const token = { writer: view.writer, revision: view.token.revision + 1 };
        if (isRetry || effect !== 'none') state.views[owner] = Object.freeze({ writer: view.writer, token, producer: turn });
        if (!isRetry) at(state.calls, call).hasRunFirstAttempt = true;
      },
    },

    commit: {
      when: {
        'the call has no recorded outcome': (state, { turn }) => callOf(state, turn).recorded === undefined,
        'the call has not expired': (state, { turn }) => !callOf(state, turn).isExpired,
        'the revision is current': isRevisionCurrent,
        'the writer is current': isWriterCurrent,
        'no tombstone since the load was purged': isAbsenceCurrent,
      },
      does: (state, { turn }) => {
        const { effect, view } = at(state.turns, turn);
        const isTombstone = effect === 'delete' || (effect === 'none' && (state.record?.isTombstone ?? true));
        if (isTombstone) state.tombstones++;
        state.record = Object.freeze({ writer: view.writer, revision: view.token.revision + 1, isTombstone });
        state.log.push(turn);
        callOf(state, turn).recorded = turn;
      },
    },

    reply: {
      when: {
        'it is a first attempt': ({ turns }, { turn }) => !at(turns, turn).isRetry,
        'the caller has not retried': (state, { turn }) => at(state.turns, turn).isRetry || !callOf(state, turn).hasRetried,
        'the earlier turns have committed': ({ turns, log }, { turn }) => [-1, ...log].includes(at(turns, turn).view.producer),
        'the state that the turn saw is current': (state, step) =>
          (isRevisionCurrent(state, step) && isWriterCurrent(state, step) && isAbsenceCurrent(state, step)) ||
          state.record?.writer === at(state.turns, step.turn).view.writer,
      },
      does: (state, { turn }) => {
        callOf(state, turn).answer = turn;
      },
    },

    report: {
      when: {},
      does: ({ calls }, { call }) => {
        at(calls, call).answer = at(calls, call).recorded;
      },
    },

    retry: {
      when: {
        'the call is in doubt': (_, { isInDoubt }) => isInDoubt,
        'the call keeps its id': (_, { keepsId }) => keepsId,
        'the call keeps its expiry': (_, { keepsExpiry }) => keepsExpiry,
      },
      does: ({ calls }, { call, isInDoubt, keepsId, keepsExpiry }) => {
        const moved = at(calls, call);
        if (isInDoubt) moved.hasRetried = true;
        else moved.hasRunFirstAttempt = false;
        if (!keepsId) moved.recorded = undefined;
        if (!keepsExpiry) moved.isExpired = false;
      },
    },

    expire: {
      when: {},
      does: ({ calls }, { call }) => {
        at(calls, call).isExpired = true;
      },
    },

    forget: {
      when: { 'the call has expired': ({ calls }, { call }) => at(calls, call).isExpired },
      does: ({ calls }, { call }) => {
        at(calls, call).recorded = undefined;
      },
    },

    purge: {
      when: {},
      does: (state) => {
        state.record = undefined;
        state.purged = state.tombstones;
      },
    },
  },

  invariants: {
    'each committed turn saw the state of the previous one': ({ log, turns }) =>
      log.every((turn, i) => at(turns, turn).view.producer === (log[i - 1] ?? -1)),
    'a call commits at most once': ({ log, turns }) => new Set(log.map((turn) => at(turns, turn).call)).size === log.length,
    'a caller has the outcome of the only turn that took effect': (state) =>
      state.log.every((turn) => at(state.turns, turn).effect === 'none' || (callOf(state, turn).answer ?? turn) === turn),
    'an outcome that is not in the log comes from a state that was current after its turn began': ({ calls, log, turns }) =>
      calls.every(({ answer }) => {
        if (answer === undefined || log.includes(answer)) return true;
        const { view, ranAt } = at(turns, answer);
        return [-1, ...log].indexOf(view.producer) >= ranAt;
      }),
  },
});
