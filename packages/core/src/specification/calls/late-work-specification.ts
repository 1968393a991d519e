import type { Specification } from '../specification.js';

/** A clock reading reported by the host. Its clock restarts with each incarnation. */
export interface RemoteClock {
  readonly life: number;
  readonly clock: number;
  /** When the guest received the reading, on the guest's clock. */
  readonly at: number;
}

/** State of the late-work specification. All objects in it are frozen. Times are in ticks. */
export interface State {
  now: number;
  /** The node that does work for another node, its guest. */
  host: { readonly life: number; readonly clock: number };
  told: RemoteClock | undefined;
  /** The latest start time that any request permits, by host incarnation. Requests may arrive at any time, or never. */
  sent: Readonly<Record<number, number>>;
  /** When the host last started the work. */
  began: number | undefined;
}

type NoArguments = Readonly<Record<string, never>>;

export interface Steps {
  readonly pass: NoArguments;
  readonly restart: NoArguments;
  readonly hear: { readonly life: number; readonly clock: number };
  /** The guest requests work that may start no later than `until` on the host's clock. */
  readonly send: { readonly life: number; readonly until: number };
  readonly begin: { readonly life: number; readonly until: number };
}

const { freeze } = Object;

/**
 * Specifies deadline propagation for work that a node does for another node's callers, as register proposers and Egalitarian Paxos hosts
 * do. However long a request is in transit, the work does not start after `deadline`, when its caller times out.
 */
export const lateWorkSpecification = (deadline: number): Specification<State, Steps> => ({
  name: 'late work',
  begin: () => ({ now: 0, host: freeze({ life: 1, clock: 0 }), told: undefined, sent: freeze({}), began: undefined }),

  actions: {
    pass: {
      when: {},
      does: (state) => {
        const { life, clock } = state.host;
        state.now++;
        state.host = freeze({ life, clock: clock + 1 });
      },
    },

    restart: {
      when: {},
      does: (state) => {
        state.host = freeze({ life: state.host.life + 1, clock: 0 });
      },
    },

    hear: {
      when: { 'no more than the clock of that life has shown': ({ host }, { life, clock }) => life !== host.life || clock <= host.clock },
      does: (state, { life, clock }) => {
        state.told = freeze({ life, clock, at: state.now });
      },
    },

    send: {
      when: {
        'for no longer than its caller waits': ({ told }, { until }) => told !== undefined && until <= told.clock + deadline - told.at,
      },
      does: (state, { life, until }) => {
        state.sent = freeze({ ...state.sent, [life]: Math.max(until, state.sent[life] ?? 0) });
      },
    },

    begin: {
      when: {
        'in the life that the request names': ({ host }, { life }) => life === host.life,
        'until the moment that it names, by its own clock': ({ host }, { until }) => host.clock <= until,
      },
      does: (state) => {
        state.began = state.now;
      },
    },
  },

  invariants: { 'nothing begins after the deadline': ({ began = 0 }) => began <= deadline },
});
