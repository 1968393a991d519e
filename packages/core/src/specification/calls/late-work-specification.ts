import type { Specification } from '../specification.js';

/**
 * A clock reading reported by the host, the node that does work for another node. `incarnation` numbers the host's runs, because its clock
 * restarts with each one.
 */
export interface RemoteClock {
  readonly incarnation: number;
  readonly clock: number;
  /** The time at which the requesting node received this reading of the working node's clock, measured on the requesting node's clock. */
  readonly at: number;
}

/** State of the specification of deadlines for work that one node does for another. All objects in it are frozen. Times are in ticks. */
export interface State {
  now: number;
  /** The node that does work for another node. `incarnation` numbers its current run, and `clock` is its clock, which restarts with each run. */
  host: { readonly incarnation: number; readonly clock: number };
  told: RemoteClock | undefined;
  /**
   * The latest deadline for starting the work in any request sent so far, by run (restart number) of the working node and on that node's
   * clock. A request may arrive at any time, or never.
   */
  sent: Readonly<Record<number, number>>;
  /** The time at which the working node last started the requested work, or undefined if it never did. */
  began: number | undefined;
}

type NoArguments = Readonly<Record<string, never>>;

export interface Steps {
  readonly pass: NoArguments;
  readonly restart: NoArguments;
  readonly hear: { readonly incarnation: number; readonly clock: number };
  /**
   * A node sends a request for work. The receiver may start the work only during its run number `incarnation`, and no later than `until` on its
   * own clock.
   */
  readonly send: { readonly incarnation: number; readonly until: number };
  readonly begin: { readonly incarnation: number; readonly until: number };
}

const { freeze } = Object;

/**
 * Specifies deadline propagation when one node forwards a caller's request to another, as in the register protocol and Egalitarian Paxos.
 * However long the request is in transit, its work does not start after `deadline`, when the caller times out.
 */
export const lateWorkSpecification = (deadline: number): Specification<State, Steps> => ({
  name: 'late work',
  begin: () => ({ now: 0, host: freeze({ incarnation: 1, clock: 0 }), told: undefined, sent: freeze({}), began: undefined }),

  actions: {
    pass: {
      when: {},
      does: (state) => {
        const { incarnation, clock } = state.host;
        state.now++;
        state.host = freeze({ incarnation, clock: clock + 1 });
      },
    },

    restart: {
      when: {},
      does: (state) => {
        state.host = freeze({ incarnation: state.host.incarnation + 1, clock: 0 });
      },
    },

    hear: {
      when: {
        'no more than the clock of that life has shown': ({ host }, { incarnation, clock }) =>
          incarnation !== host.incarnation || clock <= host.clock,
      },
      does: (state, { incarnation, clock }) => {
        state.told = freeze({ incarnation, clock, at: state.now });
      },
    },

    send: {
      when: {
        'for no longer than its caller waits': ({ told }, { until }) => told !== undefined && until <= told.clock + deadline - told.at,
      },
      does: (state, { incarnation, until }) => {
        state.sent = freeze({ ...state.sent, [incarnation]: Math.max(until, state.sent[incarnation] ?? 0) });
      },
    },

    begin: {
      when: {
        'in the life that the request names': ({ host }, { incarnation }) => incarnation === host.incarnation,
        'until the moment that it names, by its own clock': ({ host }, { until }) => host.clock <= until,
      },
      does: (state) => {
        state.began = state.now;
      },
    },
  },

  invariants: { 'nothing begins after the deadline': ({ began = 0 }) => began <= deadline },
});
