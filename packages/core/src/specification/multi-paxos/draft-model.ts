import type { BoundedModel } from '../model-checker.js';
import { brokenRule, type Specification } from '../specification.js';
import {
  baseOf,
  type Call,
  callOf,
  hasOutcome,
  isConfirmed,
  needsReservation,
  nextDraft,
  type State,
  type Steps,
} from './draft-specification.js';

/** The bounds of a model of drafts. */
export interface DraftBounds {
  /** Max number of lost entries, barriers and expired batches. */
  readonly faults: number;
  /** Max number of entries that other nodes propose on the fast path. */
  readonly bypasses: number;
}

type Model = BoundedModel<State, Steps>;

const once = (isPossible: boolean) => (isPossible ? [{}] : []);
const batchesWhere = ({ calls }: State, holds: (call: Call, batch: number) => boolean) =>
  calls.flatMap((call, batch) => (holds(call, batch) ? [{ batch }] : []));

/** The steps that the protocol takes by itself. */
const PROTOCOL_STEPS: Model['tries'] = {
  reply: (state) =>
    batchesWhere(state, (call) => !hasOutcome(call)).flatMap(({ batch }) =>
      [...(state.calls[batch] as Call).applied, ...state.pending.filter((draft) => draft.batch === batch)].map(({ contents }) => ({
        batch,
        contents,
      })),
    ),
  forget: ({ pending }) => once(pending.length > 0),
  reserve: (state) => batchesWhere(state, (_, batch) => needsReservation(state, batch)),
  draft: (state) => {
    // A request holds several batches, but the leader sends the next one only after it has proposed their drafts.
    if (state.ready.length > 0 && !state.continues) return [];
    const slot = state.next + state.log.length;
    const indexes = [...new Set([slot, Math.max(slot, baseOf(state).index + 1)])];
    return batchesWhere(state, ({ status, isExpired }) => status === 'waiting' && !isExpired).flatMap(({ batch }) =>
      indexes.map((index) => ({ batch, index })),
    );
  },
  propose: ({ ready }) => once(ready.length > 0),
  discard: (state) => once(callOf(state, state.ready[0])?.isExpired === true),
  apply: (state) => once(nextDraft(state) !== undefined),
  pass: ({ log: [entry] }) => once(entry !== undefined && entry.type !== 'barrier'),
  barrier: ({ log: [entry] }) => (entry?.type === 'barrier' ? [{ resetsChain: true }, { resetsChain: false }] : []),
  confirm: (state) => once(!isConfirmed(state)),
};

/** Builds a bounded model in which faults and competing writes occur at any moment while a caller waits. */
export const draftModel = ({ faults, bypasses }: DraftBounds): Model => {
  const mayFail = (state: State): boolean => state.faults < faults && !state.calls.every(hasOutcome);
  return {
    tries: {
      ...PROTOCOL_STEPS,
      bypass: (state) =>
        state.bypasses < bypasses && !state.calls.every(hasOutcome)
          ? [{ batch: undefined }, ...batchesWhere(state, ({ isLarge, isExpired }) => state.bypasses === 0 && !isLarge && !isExpired)]
          : [],
      expire: (state) => (mayFail(state) ? batchesWhere(state, (call) => !call.isExpired && !hasOutcome(call)) : []),
      lose: (state) =>
        mayFail(state) ? state.log.flatMap(({ type }, position) => (type === 'batch' || type === 'part' ? [{ position }] : [])) : [],
      elect: (state) => once(mayFail(state)),
    },
    // The roles take these steps in the same turn as the step that enables them.
    atOnce: ['reply', 'forget', 'reserve'],
  };
};

/**
 * Adds the invariant that the protocol can take a step while a caller waits. Each step consumes an entry, settles a call, or prepares a
 * draft with a new id, so a model with finitely many states has no endless run. Every run then ends with an outcome for every caller.
 */
export const withProgress = (specification: Specification<State, Steps>): Specification<State, Steps> => {
  const isEnabled = <Kind extends keyof Steps>(action: Kind, state: State): boolean =>
    [...(PROTOCOL_STEPS[action]?.(state) ?? [])].some((step) => brokenRule(specification.actions[action], state, step) === undefined);
  const actions = Object.keys(PROTOCOL_STEPS) as (keyof Steps)[];
  return {
    ...specification,
    invariants: {
      ...specification.invariants,
      'a step is enabled while a caller waits': (state) => state.calls.every(hasOutcome) || actions.some((one) => isEnabled(one, state)),
    },
  };
};
