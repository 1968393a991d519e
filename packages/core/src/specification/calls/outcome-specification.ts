import type { Specification } from '../specification.js';

/**
 * The outcome reported to a command's caller: it was executed, with its result (`done`); it never was and never will be (`never`); or it is
 * not known yet (`unknown`).
 */
export type Told = 'done' | 'never' | 'unknown';

/** The state of all nodes and messages in the specification. */
export interface State {
  /** True once the node has sent the command. From then on a copy may arrive at any time, any number of times. */
  isSent: boolean;
  happened: number;
  /** True if the command has expired, so that no copy of it that is still in transit can take effect. */
  isOver: boolean;
  /** True if the replicas have evicted the command's sequence number, by which they would recognize a duplicate. */
  isForgotten: boolean;
  /** The outcomes reported to the caller, in order, without consecutive duplicates. */
  told: readonly Told[];
}

type NoArguments = Readonly<Record<never, never>>;

/** The steps that the specification allows, with their arguments. */
export interface Steps {
  readonly send: NoArguments;
  readonly execute: NoArguments;
  readonly end: NoArguments;
  readonly forget: NoArguments;
  /**
   * The caller receives `outcome` for its command. The cause may be a reply, a deadline, a full queue, a stopping node, or the caller's own
   * retry.
   */
  readonly tell: { readonly outcome: Told };
}

/** Specifies which outcomes may be reported to the caller of one command, across all attempts. */
export const outcomeSpecification: Specification<State, Steps> = {
  name: 'outcomes',
  begin: () => ({ isSent: false, happened: 0, isOver: false, isForgotten: false, told: [] }),

  actions: {
    send: {
      when: { 'nobody was told that it never happens': ({ told }) => !told.includes('never') },
      does: (state) => {
        state.isSent = true;
      },
    },

    execute: {
      when: {
        'it was sent': ({ isSent }) => isSent,
        'it is not too late': ({ isOver }) => !isOver,
        'its number is not known to have happened': ({ happened, isForgotten }) => happened === 0 || isForgotten,
        'its number is not forgotten': ({ isForgotten }) => !isForgotten,
      },
      does: (state) => {
        state.happened++;
      },
    },

    end: {
      when: { 'it has not happened': ({ happened }) => happened === 0 },
      does: (state) => {
        state.isOver = true;
      },
    },

    forget: {
      when: {},
      does: (state) => {
        state.isForgotten = true;
      },
    },

    tell: {
      when: {
        'it is done only if it happened': ({ happened }, { outcome }) => outcome !== 'done' || happened > 0,
        'it never happens only if it was not sent, or is too late': ({ isSent, isOver }, { outcome }) =>
          outcome !== 'never' || !isSent || isOver,
        'what was known is known': ({ told }, { outcome }) => !isKnown(told.at(-1)) || outcome === told.at(-1),
      },
      does: (state, { outcome }) => {
        if (state.told.at(-1) !== outcome) state.told = Object.freeze([...state.told, outcome]);
      },
    },
  },

  invariants: {
    'it happens once at most': ({ happened }) => happened <= 1,
    'a command that was reported as done took effect once': ({ told, happened }) => !told.includes('done') || happened === 1,
    'a command that was reported as refused has no effect': ({ told, happened }) => !told.includes('never') || happened === 0,
    'a known outcome is final': ({ told }) => !told.slice(0, -1).some(isKnown),
  },
};

const isKnown = (told: Told | undefined): boolean => told === 'done' || told === 'never';
