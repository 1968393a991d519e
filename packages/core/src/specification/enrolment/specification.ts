import type { Specification } from '../specification.js';

/** The state of one acceptor in the formation specification. */
export interface AcceptorState {
  /** The acceptor's generation: 1 at first, and a new number after each disk loss. */
  readonly data: number;
  /** True if the acceptor may vote as a founding member of the cluster. */
  readonly isFormed: boolean;
  /** True if the log has listed the acceptor with its current generation, as a replacement. */
  readonly cameLater: boolean;
  /** The generation that this acceptor has on record for each node. */
  readonly records: Readonly<Record<string, number>>;
  /** The acceptors that have confirmed recording this one's generation, and whether each of them was formed. */
  readonly told: Readonly<Record<string, boolean>>;
}

/** State of the formation specification. All objects in it are frozen, except the records keyed by name. */
export interface State {
  readonly founders: Record<string, AcceptorState>;
  /** The generations that were ever formed under each name. */
  readonly formed: Record<string, readonly number[]>;
  /** The acceptors that lost their data and have not been replaced since. */
  lost: readonly string[];
}

type At = { readonly at: string };

/** The steps that the specification allows, with their arguments. */
export interface Steps {
  /** An acceptor confirms to another that it has recorded the other's generation. */
  readonly answer: At & { readonly to: string };
  readonly form: At;
  /** An acceptor loses its disk. */
  readonly lose: At;
  /** The log lists the acceptor with its current generation. */
  readonly replace: At;
}

const { freeze } = Object;
const NO_RECORDS = freeze({});

/**
 * Specifies cluster bootstrap: how acceptors first gain the right to vote. Every voter must be on record, so that no node with the same
 * name but other data can vote: it would not know its predecessor's votes. (`RULES.md` §10)
 */
export const formationSpecification = (names: readonly string[]): Specification<State, Steps> => {
  const most = Math.floor(names.length / 2) + 1;
  const founderOf = ({ founders }: State, at: string): AcceptorState => founders[at] as AcceptorState;
  const change = (state: State, at: string, changed: Partial<AcceptorState>): void => {
    state.founders[at] = freeze({ ...founderOf(state, at), ...changed });
  };
  /** Returns a fresh acceptor, which has only itself on record. */
  const empty = (at: string, data: number): AcceptorState =>
    freeze({ data, isFormed: false, cameLater: false, records: freeze({ [at]: data }), told: freeze({ [at]: false }) });

  return {
    name: 'formation',
    begin: () => ({
      founders: Object.fromEntries(names.map((at) => [at, empty(at, 1)])),
      formed: Object.fromEntries(names.map((at) => [at, freeze([])])),
      lost: freeze([]),
    }),

    actions: {
      answer: {
        when: {
          'the first data of which it has heard under that name, unless the log lists others': (state, { at, to }) => {
            const { data, cameLater } = founderOf(state, to);
            return cameLater || (founderOf(state, at).records[to] ?? data) === data;
          },
          'it was there when the cluster began': (state, { at }) => !founderOf(state, at).cameLater,
        },
        does: (state, { at, to }) => {
          const { records, isFormed } = founderOf(state, at);
          change(state, at, { records: freeze({ ...records, [to]: founderOf(state, to).data }) });
          change(state, to, { told: freeze({ ...founderOf(state, to).told, [at]: isFormed }) });
        },
      },

      form: {
        when: {
          'the log has not listed it since': (state, { at }) => !founderOf(state, at).cameLater,
          'all have it on record, or a majority of those that were formed': (state, { at }) => {
            const told = Object.values(founderOf(state, at).told);
            return told.length === names.length || told.filter((isFormed) => isFormed).length >= most;
          },
        },
        does: (state, { at }) => {
          const { data } = founderOf(state, at);
          change(state, at, { isFormed: true });
          state.formed[at] = freeze([...new Set([...(state.formed[at] ?? []), data])]);
        },
      },

      lose: {
        when: {
          'only as long as most have their data': ({ lost }, { at }) => new Set([...lost, at]).size < most,
        },
        does: (state, { at }) => {
          state.founders[at] = empty(at, founderOf(state, at).data + 1);
          state.lost = freeze([...new Set([...state.lost, at])].sort());
        },
      },

      replace: {
        when: {},
        does: (state, { at }) => {
          // Discard the acceptor's records, which may describe stale copies that the members had refused.
          change(state, at, { cameLater: true, records: NO_RECORDS });
          state.lost = freeze(state.lost.filter((one) => one !== at));
        },
      },
    },

    invariants: {
      'no two machines with one name vote': ({ formed }) => Object.values(formed).every(({ length }) => length <= 1),
    },
  };
};
