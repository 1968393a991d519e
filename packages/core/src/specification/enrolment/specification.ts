import type { Specification } from '../specification.js';

/** The state of one acceptor in the specification of cluster bootstrap. */
export interface AcceptorState {
  /** The acceptor's generation, which identifies its data directory: 1 at first, and a new number after each disk loss. */
  readonly data: number;
  /** True if the acceptor may vote as a founding member of the cluster. */
  readonly isFormed: boolean;
  /** True if the acceptor joined as a replacement: a membership change in the log has listed it with its current data directory. */
  readonly cameLater: boolean;
  /** For each node, the generation (data directory ID) that this acceptor has recorded for it. */
  readonly records: Readonly<Record<string, number>>;
  /**
   * The acceptors that have confirmed recording this one's generation (data directory ID), and whether each of them could already vote as a
   * founding member.
   */
  readonly told: Readonly<Record<string, boolean>>;
}

/** State of the specification of cluster bootstrap. All objects in it are frozen, except the records keyed by name. */
export interface State {
  readonly founders: Record<string, AcceptorState>;
  /**
   * For each node name, the generations (data directory IDs) that ever gained the right to vote as a founding member. There must be at most
   * one.
   */
  readonly formed: Record<string, readonly number[]>;
  /** The acceptors that lost their data and have not been replaced since. */
  lost: readonly string[];
}

type At = { readonly at: string };

/** The steps that the specification allows, with their arguments. */
export interface Steps {
  /** Acceptor `at` records the generation (data directory ID) of acceptor `to`, and confirms that to it. */
  readonly answer: At & { readonly to: string };
  readonly form: At;
  /** An acceptor loses its disk. */
  readonly lose: At;
  /** A membership change in the log admits the acceptor with its current data directory, as a replacement. */
  readonly replace: At;
}

const { freeze } = Object;
const NO_RECORDS = freeze({});

/**
 * Specifies cluster bootstrap: how acceptors first gain the right to vote. The other acceptors must first record the ID of a voter's data,
 * so that no node with the same name but other data can vote: it would not know its predecessor's votes. (`RULES.md` §10)
 *
 * With `recordsLosses`, an acceptor durably knows whether its data replaces lost data, as on a node that has asked its cluster. Any number of disks may then be lost.
 */
export const formationSpecification = (names: readonly string[], { recordsLosses = false } = {}): Specification<State, Steps> => {
  const majority = Math.floor(names.length / 2) + 1;
  const founderOf = ({ founders }: State, at: string): AcceptorState => founders[at] as AcceptorState;
  const change = (state: State, at: string, changed: Partial<Omit<AcceptorState, 'data'>>): void => {
    const before = founderOf(state, at);
    const { isFormed = before.isFormed, cameLater = before.cameLater, records = before.records, told = before.told } = changed;
    state.founders[at] = freeze({ data: before.data, isFormed, cameLater, records, told });
  };
  const hasFormedMajority = ({ told }: AcceptorState): boolean => Object.values(told).filter((isFormed) => isFormed).length >= majority;
  /** Returns an acceptor with an empty disk, which has recorded only its own generation (data directory ID), `data`. */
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
          const { data, told } = founderOf(state, to);
          if (records[to] !== data) change(state, at, { records: freeze({ ...records, [to]: data }) });
          if (told[at] !== isFormed) change(state, to, { told: freeze({ ...told, [at]: isFormed }) });
        },
      },

      form: {
        when: {
          'the log has not listed it since': (state, { at }) => !founderOf(state, at).cameLater,
          'all have it on record, or a majority of those that were formed': (state, { at }) => {
            const founder = founderOf(state, at);
            return Object.keys(founder.told).length === names.length || hasFormedMajority(founder);
          },
          ...(recordsLosses && {
            'after a recorded loss, only a majority of formed acceptors counts': (state: State, { at }: At) =>
              founderOf(state, at).data === 1 || hasFormedMajority(founderOf(state, at)),
          }),
        },
        does: (state, { at }) => {
          const { data } = founderOf(state, at);
          change(state, at, { isFormed: true });
          state.formed[at] = freeze([...new Set([...(state.formed[at] ?? []), data])]);
        },
      },

      lose: {
        when: {
          'only as long as most have their data': ({ lost }, { at }) => recordsLosses || new Set([...lost, at]).size < majority,
        },
        does: (state, { at }) => {
          state.founders[at] = empty(at, founderOf(state, at).data + 1);
          state.lost = freeze([...new Set([...state.lost, at])].sort());
        },
      },

      replace: {
        when: {},
        does: (state, { at }) => {
          // Discard the data directory IDs that the replacement has recorded for other nodes. They may belong to stale copies that the
          // members had refused.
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
