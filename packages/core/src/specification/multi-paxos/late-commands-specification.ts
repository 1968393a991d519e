import type { Specification } from '../specification.js';

/**
 * A log entry in this model, which follows a single client command. It is that command, a query for the command's outcome (`question`), a
 * new leader's first entry (`barrier`), or a no-op.
 */
export interface Entry {
  readonly is: 'command' | 'question' | 'barrier' | 'nothing';
  /** The ballot at which the entry was first proposed. It stays the same when a later leader proposes the entry again. */
  readonly first: number;
}

/** A slot whose value is not chosen yet. */
export interface OpenSlot {
  /**
   * Entries that earlier leaders proposed in this unchosen slot. The next leader's phase 1 may find a vote for any of them, or for none.
   */
  readonly voted: readonly Entry[];
  readonly proposed?: Entry | undefined;
}

/**
 * The state of the current leader, the one with the highest ballot. Leaders of lower ballots are not modelled, since they can no longer get
 * anything chosen.
 */
export interface LeaderTenure {
  readonly ballot: number;
  readonly is: 'up' | 'suspended' | 'down';
  readonly began: number;
  /** The leader's time in office on its own clock, which pauses while the machine is suspended. */
  readonly age: number;
  /**
   * True if the leader's machine was suspended after the proposer had learned of this leader. The leader's clock pauses during a
   * suspension.
   */
  readonly wasSuspended: boolean;
}

/** A leader's ballot and time in office, as received by the proposer at time `at`. */
export interface ReceivedLeaderClock {
  readonly ballot: number;
  readonly age: number;
  readonly at: number;
  /** True if this report of the leader's clock reached the proposer without delay. */
  readonly isNew: boolean;
}

/**
 * The deadline that a proposer put in a request, on the leader's clock. `byNew` is true if the report of the leader's clock from which the
 * proposer computed it had arrived without delay.
 */
export interface RequestDeadline {
  readonly until: number;
  readonly byNew: boolean;
}

/**
 * The state of the specification of a command that may arrive after its deadline. Steps change no object in it. Times are in ticks, and
 * ballots are plain numbers.
 */
export interface State {
  now: number;
  reign: LeaderTenure;
  /** The number of ticks for which the leader has been suspended or down. */
  silent: number;
  /** The log slots whose values are not chosen yet, in log order. */
  slots: readonly OpenSlot[];
  /**
   * The highest ballot whose barrier, the first own entry of its leader, is chosen. Commands first proposed at lower ballots no longer take
   * effect.
   */
  barrier: number;

  /** The last report that the proposer received of a leader's ballot and time in office. */
  told: ReceivedLeaderClock | undefined;
  /**
   * For each leader's ballot, the latest deadline with which the proposer has sent the command to that leader. A request may arrive at any
   * time, repeatedly, or never.
   */
  sent: Readonly<Record<number, RequestDeadline>>;
  /** For each leader's ballot, the earliest deadline with which the proposer has asked that leader whether the command took effect. */
  asked: Readonly<Record<number, number>>;
  /**
   * The highest ballot in any reply to the proposer that said that its command arrived after the deadline; 0 if there was no such reply.
   */
  late: number;

  /** The time in ticks at which the modelled command took effect, or undefined if it has not. */
  happened: number | undefined;
  /** True once the proposer has reported to its caller that the modelled command will never take effect. */
  never: boolean;
}

type NoParameters = Readonly<Record<string, never>>;
/** A proposer's request to a leader. Only the leader of `ballot` may propose it, and only until the time `until` on that leader's clock. */
type Request = { readonly ballot: number; readonly until: number };

/** The steps of the late-commands specification, with their parameters. */
export interface Steps {
  readonly pass: NoParameters;
  readonly fail: { readonly how: 'suspended' | 'down' };
  readonly goOn: NoParameters;
  /** Another node becomes leader. `finds` holds, for each unchosen slot, the entry that the new leader recovers in phase 1, if any. */
  readonly lead: { readonly finds: readonly (Entry | undefined)[] };
  /** The proposer learns that the leader of `ballot` has led for `age` ticks, from that leader or through another node. */
  readonly hear: { readonly ballot: number; readonly age: number };
  readonly send: Request;
  readonly ask: Request;
  readonly propose: Request & { readonly is: 'command' | 'question' };
  /**
   * The next slot is chosen and executed. `tells` is set if the proposer then gets a reply that its command missed the deadline, and holds
   * the ballot in that reply.
   */
  readonly choose: { readonly tells?: number | undefined };
  /** The proposer reports to its caller that the command never took effect. */
  readonly conclude: NoParameters;
}

/** Timing parameters of the model, in ticks. */
export interface Times {
  /** The time at which the caller times out. */
  readonly deadline: number;
  /** Max number of ticks for which a leader may be suspended or down before another node is elected. */
  readonly election: number;
}

const { freeze } = Object;

const FIRST_REIGN: State['reign'] = freeze({ ballot: 1, is: 'up', began: 0, age: 0, wasSuspended: false });
const NO_SLOTS = freeze([]);
const NO_REQUESTS = freeze({});

const isSame = (one: Entry, other: Entry): boolean => one.is === other.is && one.first === other.first;

const rank = ({ is, first }: Entry): string => `${first} ${is}`;

const votedFor = ({ voted, proposed }: OpenSlot): readonly Entry[] =>
  proposed === undefined || voted.some((one) => isSame(one, proposed))
    ? voted
    : [...voted, proposed].sort((one, other) => (rank(one) < rank(other) ? -1 : 1));

/** Returns `slots` with the entry `proposed` added in the first slot for which the current leader has not proposed anything. */
const append = (slots: readonly OpenSlot[], proposed: Entry): readonly OpenSlot[] => {
  const next = slots.findIndex((slot) => slot.proposed === undefined);
  const at = next < 0 ? slots.length : next;
  return freeze([...slots.slice(0, at), freeze({ voted: slots[at]?.voted ?? [], proposed }), ...slots.slice(at + 1)]);
};

/**
 * Specification of the outcome of a command whose caller times out. A request may be delayed indefinitely, a leader may be suspended with
 * the request queued, and the next leader may find a minority's vote. Even so, the command cannot take effect later than two elections
 * after its deadline, and a "never happened" verdict is correct. (`RULES.md` §4.6)
 *
 * The rules of `pass` and `fail` are assumptions about machines and elections. The finality of "never" does not depend on them.
 */
export const lateCommandsSpecification = ({ deadline, election }: Times): Specification<State, Steps> => ({
  name: 'late commands',
  begin: () => ({
    now: 0,
    reign: FIRST_REIGN,
    silent: 0,
    slots: NO_SLOTS,
    barrier: 1,
    told: undefined,
    sent: NO_REQUESTS,
    asked: NO_REQUESTS,
    late: 0,
    happened: undefined,
    never: false,
  }),

  actions: {
    pass: {
      when: {
        'a leader that is up gets done what it has proposed': ({ reign, slots }) =>
          reign.is !== 'up' || slots.every(({ proposed }) => proposed === undefined),
        'a silent leader is replaced in time': ({ reign, silent }) => reign.is === 'up' || silent < election,
      },
      does: (state) => {
        const { reign } = state;
        state.now++;
        state.silent = reign.is === 'up' ? 0 : state.silent + 1;
        if (reign.is === 'up') state.reign = freeze({ ...reign, age: reign.age + 1 });
      },
    },

    fail: {
      when: {
        'what a new leader has found is chosen before that fails, too': ({ reign, barrier }) => reign.ballot === barrier,
        'no leader is suspended again and again while a request is under way': ({ reign }, { how }) =>
          how === 'down' || !reign.wasSuspended,
      },
      does: (state, { how }) => {
        state.reign = freeze({ ...state.reign, is: how });
      },
    },

    goOn: {
      when: { 'it was suspended': ({ reign }) => reign.is === 'suspended' },
      does: (state) => {
        const { reign, told } = state;
        state.reign = freeze({ ...reign, is: 'up', wasSuspended: told?.ballot === reign.ballot });
        state.silent = 0;
      },
    },

    lead: {
      when: {
        'it finds what was voted for': ({ slots }, { finds }) =>
          finds.every((one, slot) => one === undefined || votedFor(slots[slot] as OpenSlot).some((vote) => isSame(vote, one))),
      },
      does: (state, { finds }) => {
        const { now, reign } = state;
        const ballot = reign.ballot + 1;
        state.reign = freeze({ ballot, is: 'up', began: now, age: 0, wasSuspended: false });
        state.silent = 0;
        const end = finds.findLastIndex((one) => one !== undefined) + 1;
        const slots = state.slots.map((slot, i): OpenSlot => {
          const voted = votedFor(slot);
          return freeze(i < end ? { voted, proposed: finds[i] ?? freeze({ is: 'nothing', first: 0 }) } : { voted });
        });
        state.slots = append(slots, freeze({ is: 'barrier', first: ballot }));
      },
    },

    hear: {
      when: {
        'no more than the clock of that leader has shown': ({ reign }, { ballot, age }) => ballot !== reign.ballot || age <= reign.age,
      },
      does: (state, { ballot, age }) => {
        const { now: at, reign } = state;
        state.told = freeze({ ballot, age, at, isNew: age >= reign.age });
      },
    },

    send: {
      when: {
        'until its deadline': ({ now }) => now <= deadline,
        'with a last moment that is not after its deadline': ({ told }, { until }) =>
          told === undefined || until <= told.age + deadline - told.at,
        'with a last moment that is not before its deadline': ({ told }, { until }) =>
          told === undefined || until >= told.age + deadline - told.at,
      },
      does: (state, { ballot, until }) => {
        const before = state.sent[ballot];
        if (before === undefined || until >= before.until)
          state.sent = freeze({ ...state.sent, [ballot]: freeze({ until, byNew: state.told?.isNew === true }) });
      },
    },

    ask: {
      when: {
        'once it sends no commands any more': ({ now }) => now > deadline,
        'with the latest moment that it gave this ballot': ({ sent }, { ballot, until }) => until >= (sent[ballot]?.until ?? 0),
      },
      does: (state, { ballot, until }) => {
        state.asked = freeze({ ...state.asked, [ballot]: Math.min(until, state.asked[ballot] ?? until) });
      },
    },

    propose: {
      when: {
        'it leads at the ballot that the request names': ({ reign }, { ballot }) => reign.ballot === ballot,
        'commands while it has led for no longer than the request says': ({ reign }, { is, until }) =>
          is !== 'command' || reign.age <= until,
        'a question once it has led for longer than the request says': ({ reign }, { is, until }) => is !== 'question' || reign.age > until,
      },
      does: (state, { is }) => {
        state.slots = append(state.slots, freeze({ is, first: state.reign.ballot }));
      },
    },

    choose: {
      when: {
        'with a ballot only if nothing below that has an effect any more': ({ barrier }, { tells = 0 }) => tells <= barrier,
      },
      does: (state, { tells = 0 }) => {
        const [first, ...slots] = state.slots as readonly [OpenSlot, ...OpenSlot[]];
        const { is, first: ballot } = first.proposed as Entry;
        state.slots = freeze(slots);
        if (is === 'barrier') state.barrier = Math.max(state.barrier, ballot);
        // A chosen command takes effect only if the leader that first proposed it is the latest one whose first new entry (barrier) is
        // chosen. A later leader's barrier cancels it.
        if (is === 'command' && ballot === state.barrier) state.happened ??= state.now;
        if (state.happened === undefined) state.late = Math.max(state.late, tells);
      },
    },

    conclude: {
      when: {
        'it has sent the commands to no higher ballot than the answer tells': ({ sent, late }) =>
          Object.keys(sent).every((ballot) => Number(ballot) <= late),
      },
      does: (state) => {
        state.never = true;
      },
    },
  },

  invariants: {
    'two elections after the deadline nothing happens any more': ({ happened = 0 }) => happened <= deadline + 2 * election,
    'a command that was reported as too late never takes effect': ({ happened, never }) => happened === undefined || !never,
    'a caller with a fresh leader clock is not refused before its deadline': ({ now, reign, sent }) => {
      const { until, byNew } = sent[reign.ballot] ?? { until: 0, byNew: false };
      return !byNew || now > deadline || reign.age <= until;
    },
  },
});
