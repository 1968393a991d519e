import type { Specification } from '../specification.js';

/** A replica's state at one point of the log. */
interface Version {
  readonly id: number;
  readonly index: number;
  /** The value: its writes of format 11, followed by one character for each later change. */
  readonly contents: string;
}

/** The outcome of one run of a batch. No two runs write the same. */
export interface Draft extends Version {
  /** Undefined for a write whose caller is not modelled. */
  readonly batch: number | undefined;
  readonly base: number;
  /** The contents from which it was computed. Only the invariants read them. */
  readonly before: string;
  readonly hasPart: boolean;
}

/** A batch has no draft if the executor has one pending for it. `lost` fills the slot of a proposal that was not chosen. */
export type Entry =
  | { readonly type: 'batch'; readonly batch: number | undefined; readonly draft?: Draft }
  | { readonly type: 'part'; readonly draft: Draft }
  | { readonly type: 'query'; readonly batch: number }
  | { readonly type: 'barrier' | 'lost' };

/** A batch and its caller. */
export interface Call {
  /** True if its draft does not fit one entry. */
  readonly isLarge: boolean;
  /** It waits for the executor, or for its entry to be executed, or has an outcome. */
  status: 'waiting' | 'drafted' | 'done' | 'never';
  isExpired: boolean;
  /** How often its entry was outdated. */
  misses: number;
  /** Its applied drafts. */
  applied: readonly Draft[];
  /** The contents that the reply has shown to the caller. */
  shown?: string;
}

/** The state of the specification of drafts. All replicas execute the same log, so the executor stands for each of them. */
export interface State {
  readonly calls: Call[];
  /** The entries that the replica has not executed yet, from slot `next` on. */
  log: readonly Entry[];
  next: number;
  replica: Version;
  /** The id of the draft whose part the replica holds. */
  part: number | undefined;
  /** The executor's drafts that are not applied yet. */
  pending: readonly Draft[];
  /** True if the replica has executed the entry of a pending draft without applying it. */
  hasMissed: boolean;
  /** The drafted entries that the leader has not proposed yet. */
  ready: readonly Entry[];
  /** True if the executor's pending drafts account for all entries that it has not executed. */
  continues: boolean;
  /** The batch for which the leader has closed the fast path. */
  reserved: number | undefined;
  /** The highest id so far. */
  ids: number;
  /** The number of lost entries, barriers and expired batches. */
  faults: number;
  /** The number of entries that other nodes have proposed on the fast path. */
  bypasses: number;
  /** How the replica has misapplied a draft. Only the invariants read it. */
  error?: 'base' | 'part' | 'index';
}

type NoArguments = Readonly<Record<never, never>>;
type OfBatch = { readonly batch: number };

/** The steps of the specification of drafts, with their parameters. */
export interface Steps {
  /** The executor runs a batch on top of its pending drafts. */
  readonly draft: OfBatch & { readonly index: number };
  /** The executor drops its pending drafts. */
  readonly forget: NoArguments;
  /** The leader proposes the first ready entry. */
  readonly propose: NoArguments;
  /** The leader discards the ready entries, because the batch of the first has expired. */
  readonly discard: NoArguments;
  /** The leader closes the fast path, and has the ready entries drafted again. */
  readonly reserve: OfBatch;
  /** Another node drafts a write on the executed state, and proposes it on the fast path. It may be a copy of a caller's batch. */
  readonly bypass: { readonly batch: number | undefined };
  /** The replica applies the draft of the next entry. */
  readonly apply: NoArguments;
  /** The replica executes an entry that does not change the value. */
  readonly pass: NoArguments;
  /** The replica executes a barrier, which changes the value without a draft. */
  readonly barrier: { readonly resetsChain: boolean };
  readonly reply: OfBatch & { readonly contents: string };
  /** The replica's writes of format 11 are outvoted, and it copies the confirmed ones. */
  readonly confirm: NoArguments;
  /** A batch's deadline passes, and its caller's outcome query enters the log. */
  readonly expire: OfBatch;
  /** The entry at this position of `log` turns out not to be chosen. Its caller sends the batch again. */
  readonly lose: { readonly position: number };
  /** The leader proposes a barrier. */
  readonly elect: NoArguments;
}

/** The writes of format 11 that a majority has confirmed, and those that it has outvoted. */
const [CONFIRMED, OUTVOTED] = ['+', '-'];
/** The number of misses after which a batch gets reserved slots. */
const RESERVING_MISSES = 2;

export const isConfirmed = ({ replica }: State): boolean => replica.contents.startsWith(CONFIRMED);
export const hasOutcome = ({ status }: Call): boolean => status === 'done' || status === 'never';
/** Returns the draft that a new one builds on. */
export const baseOf = ({ continues, pending, replica }: State): Version => (continues ? pending.at(-1) : undefined) ?? replica;
/** Returns the call that an entry belongs to. */
export const callOf = ({ calls }: State, entry: Entry | undefined): Call | undefined => {
  const batch = entry?.type === 'part' ? entry.draft.batch : entry?.type === 'batch' ? entry.batch : undefined;
  return batch === undefined ? undefined : calls[batch];
};

/** Returns the draft in the next entry of the log. */
export const nextDraft = ({ log: [entry] }: State): Draft | undefined => (entry?.type === 'batch' ? entry.draft : undefined);

const appended = <Item>(items: readonly Item[], ...more: Item[]): readonly Item[] => Object.freeze([...items, ...more]);
const NONE: readonly never[] = Object.freeze([]);

const run = (state: State, base: Version, batch: number | undefined, index: number, hasPart: boolean): Draft => {
  const id = ++state.ids;
  return Object.freeze({ id, index, contents: base.contents + id.toString(36), batch, base: base.id, before: base.contents, hasPart });
};

const takeEntry = (state: State): Entry => {
  const [entry, ...rest] = state.log;
  state.log = Object.freeze(rest);
  state.next++;
  return entry as Entry;
};

const sendAgain = (call: Call | undefined): void => {
  if (call?.status === 'drafted') call.status = 'waiting';
};

const discardReady = (state: State): void => {
  for (const entry of state.ready) sendAgain(callOf(state, entry));
  state.ready = NONE;
  state.continues = false;
};

const settle = (state: State, batch: number, status: 'done' | 'never'): void => {
  (state.calls[batch] as Call).status = status;
  if (state.reserved === batch) state.reserved = undefined;
};

/** Returns true if the batch must not compete with other nodes for its slots. */
export const needsReservation = (state: State, batch: number): boolean => {
  const call = state.calls[batch] as Call;
  const hasReadyPart = state.ready.some((entry) => entry.type === 'part' && entry.draft.batch === batch);
  return state.reserved === undefined && !hasOutcome(call) && (hasReadyPart || call.misses >= RESERVING_MISSES);
};

const APPLY_RULES = {
  'the writes of format 11 are confirmed': isConfirmed,
  'its batch has not been executed': (state: State) => !callOf(state, state.log[0])?.applied.length,
  'the draft was computed from this state': (state: State) => nextDraft(state)?.base === state.replica.id,
  'it has all parts of the draft': (state: State) => !nextDraft(state)?.hasPart || state.part === nextDraft(state)?.id,
};

/**
 * Specification of drafts: one replica runs a batch, and the log carries the outcome. Paxos is abstracted to a sequence of entries.
 * `sizes` has one item for each batch. With `isOutvoted`, the replica starts with writes of format 11 that a majority does not share.
 *
 * Liveness is stated as a bound: each fault outdates a batch at most once, and all competing writes together at most twice. The model adds
 * that some step is enabled while a caller waits. (`RULES.md` §4.14)
 */
export const draftSpecification = (sizes: readonly ('small' | 'large')[], { isOutvoted = false } = {}): Specification<State, Steps> => ({
  name: 'drafts',
  begin: () => ({
    calls: sizes.map((size) => ({ isLarge: size === 'large', status: 'waiting', isExpired: false, misses: 0, applied: NONE })),
    log: NONE,
    next: 1,
    replica: Object.freeze({ id: 0, index: 0, contents: isOutvoted ? OUTVOTED : CONFIRMED }),
    part: undefined,
    pending: NONE,
    hasMissed: false,
    ready: NONE,
    continues: false,
    reserved: undefined,
    ids: 0,
    faults: 0,
    bypasses: 0,
  }),

  actions: {
    draft: {
      when: {
        'the writes of format 11 are confirmed': isConfirmed,
        "it has executed the leader's earlier entries, or has drafted them": ({ continues, log }) => continues || log.length === 0,
        'its index is above that of its base': (state, { index }) => index > baseOf(state).index,
      },
      does: (state, { batch, index }) => {
        const call = state.calls[batch] as Call;
        const base = baseOf(state);
        if (!state.continues) state.pending = NONE;
        state.continues = true;
        call.status = 'drafted';
        if (state.pending.some((draft) => draft.batch === batch)) {
          state.ready = appended(state.ready, { type: 'batch', batch });
          return;
        }
        const draft = run(state, base, batch, index, call.isLarge);
        state.pending = appended(state.pending, draft);
        if (call.isLarge) state.ready = appended(state.ready, { type: 'part', draft });
        state.ready = appended(state.ready, { type: 'batch', batch, draft });
      },
    },

    forget: {
      when: { 'a pending draft has missed': ({ hasMissed, pending, replica }) => hasMissed || pending[0]?.base !== replica.id },
      does: (state) => {
        state.pending = NONE;
        state.hasMissed = false;
      },
    },

    propose: {
      when: { "the deadline of the draft's batch has not passed": (state) => !callOf(state, state.ready[0])?.isExpired },
      does: (state) => {
        const [entry, ...rest] = state.ready as [Entry, ...Entry[]];
        state.ready = Object.freeze(rest);
        state.log = appended(state.log, entry);
        if (entry.type === 'part') state.continues = false;
      },
    },

    discard: { when: {}, does: discardReady },

    reserve: {
      when: {},
      does: (state, { batch }) => {
        state.reserved = batch;
        discardReady(state);
      },
    },

    bypass: {
      when: { 'the next slots are not reserved': ({ reserved }) => reserved === undefined },
      does: (state, { batch }) => {
        const { replica, log, next } = state;
        const base = { ...replica, contents: CONFIRMED + replica.contents.slice(1) };
        const draft = run(state, base, batch, Math.max(next + log.length, base.index + 1), false);
        state.log = appended(log, { type: 'batch', batch, draft });
        state.continues = false;
        state.bypasses++;
      },
    },

    apply: {
      when: APPLY_RULES,
      does: (state) => {
        const draft = nextDraft(state) as Draft;
        const call = callOf(state, takeEntry(state));
        const { id, index, contents } = draft;
        if (draft.before !== state.replica.contents) state.error = 'base';
        else if (draft.hasPart && state.part !== id) state.error = 'part';
        else if (index <= state.replica.index) state.error = 'index';
        state.replica = Object.freeze({ id, index, contents });
        state.part = undefined;
        if (call !== undefined) call.applied = appended(call.applied, draft);
        if (state.pending[0]?.id === id) state.pending = Object.freeze(state.pending.slice(1));
      },
    },

    pass: {
      when: {
        'the entry has no draft that applies or waits': (state) =>
          nextDraft(state) === undefined || (isConfirmed(state) && !Object.values(APPLY_RULES).every((holds) => holds(state))),
      },
      does: (state) => {
        const entry = takeEntry(state);
        if (entry.type === 'part') state.part = entry.draft.id;
        if (entry.type === 'query' && !state.calls[entry.batch]?.applied.length) settle(state, entry.batch, 'never');
        if (entry.type !== 'batch') return;
        state.hasMissed = state.pending.some(({ id, batch }) =>
          entry.draft === undefined ? batch === entry.batch : id === entry.draft.id,
        );
        const call = callOf(state, entry);
        if (call === undefined || hasOutcome(call)) return;
        call.misses++;
        // The leader ignores a copy of a batch that it is still proposing.
        if (![...state.ready, ...state.log].some((other) => callOf(state, other) === call)) sendAgain(call);
      },
    },

    barrier: {
      when: { 'it outdates all drafts, and discards their parts': (_, { resetsChain }) => resetsChain },
      does: (state, { resetsChain }) => {
        const index = Math.max(state.next, state.replica.index + 1);
        takeEntry(state);
        state.replica = Object.freeze({
          ...state.replica,
          contents: `${state.replica.contents}|`,
          ...(resetsChain && { id: -index, index }),
        });
        if (resetsChain) state.part = undefined;
      },
    },

    reply: {
      when: {
        'the replica has applied the draft': ({ calls }, { batch, contents }) =>
          calls[batch]?.applied.some((draft) => draft.contents === contents) === true,
      },
      does: (state, { batch, contents }) => {
        (state.calls[batch] as Call).shown = contents;
        settle(state, batch, 'done');
      },
    },

    confirm: {
      when: {},
      does: (state) => {
        state.replica = Object.freeze({ ...state.replica, contents: CONFIRMED + state.replica.contents.slice(1) });
        state.pending = NONE;
      },
    },

    expire: {
      when: {},
      does: (state, { batch }) => {
        (state.calls[batch] as Call).isExpired = true;
        state.log = appended(state.log, { type: 'query', batch });
        state.faults++;
      },
    },

    lose: {
      when: {},
      does: (state, { position }) => {
        const entry = state.log[position];
        if (entry?.type === 'batch') sendAgain(callOf(state, entry));
        state.log = Object.freeze(state.log.with(position, { type: 'lost' }));
        state.faults++;
      },
    },

    elect: {
      when: {},
      does: (state) => {
        discardReady(state);
        state.log = appended(state.log, { type: 'barrier' });
        state.faults++;
      },
    },
  },

  invariants: {
    'no state that a caller was shown is discarded': ({ calls, replica, pending }) =>
      calls.every(({ shown }) => shown === undefined || [replica, ...pending].some(({ contents }) => contents.startsWith(shown))),
    'a batch takes effect at most once': ({ calls }) => calls.every(({ applied }) => applied.length <= 1),
    'a batch that was reported as refused has no effect': ({ calls }) =>
      calls.every(({ status, applied }) => status !== 'never' || applied.length === 0),
    'writes are applied to the contents from which they were computed': ({ error }) => error !== 'base',
    'writes are applied wholly': ({ error }) => error !== 'part',
    'the index increases': ({ error }) => error !== 'index',
    'a batch is outdated a bounded number of times': ({ calls, faults, bypasses }) =>
      calls.every(({ misses }) => misses <= faults + Math.min(bypasses, RESERVING_MISSES)),
  },

  dangers: {
    'a draft builds on a pending one': ({ pending }) => pending.length > 1,
    'an outdated batch is answered': ({ calls }) => calls.some(({ status, misses }) => status === 'done' && misses > 0),
    'a batch is refused while its draft is ready': (state) => callOf(state, state.ready[0])?.status === 'never',
  },
});
