import type { Specification } from '@synod/core/specification';

/** A place in the actor's queue. */
interface Claim {
  readonly id: number;
  readonly host: number;
  readonly session: number;
}

/** One execution of a method. A state of the actor is identified by the `id` of the turn that produced it, or by 0. */
interface Turn {
  readonly id: number;
  readonly call: number;
  /** The state on which the turn ran. */
  readonly base: number;
  readonly claim: number | undefined;
  /** True if the turn began with the step `start`. */
  readonly isExclusive: boolean;
}

interface StoredCall {
  readonly hasOutcome: boolean;
  readonly isExpired: boolean;
}

/** The part of a past state of the store that a host uses. */
interface Replica {
  readonly firstClaim: number | undefined;
  readonly version: number;
  readonly calls: readonly StoredCall[];
}

interface Host {
  session: number;
  isLeaseValid: boolean;
  /** A command that the store has applied, and whose result is on its way. It is `late` once 80% of the lease has passed since it was sent. */
  renewal: 'recent' | 'late' | undefined;
  /** The claim that the host has requested, and not released. */
  claim: Claim | undefined;
  /** Undefined until that claim is granted. It is `kept` after a turn has run under it, and `closed` after a retry has. */
  grant: 'new' | 'kept' | 'closed' | undefined;
  replica: Replica;
  /** The state that the host holds in memory, including its commits in flight. */
  version: number;
  hasCommitFailed: boolean;
  /** The async turn that is running. */
  turn: Turn | undefined;
  /** The commits that the log has not decided. They may arrive in any order, or never. */
  submitted: Turn[];
  /** True if the store has applied a commit of this host, and the host's replica has not. */
  isReplicaBehindCommit: boolean;
  /** A finished async turn without effects, whose caller has no answer yet. */
  read: { readonly claim: number | undefined; readonly sawCurrentState: boolean } | undefined;
}

/** One actor in the store, and the hosts that compete for it. */
export interface State {
  version: number;
  queue: Claim[];
  /** The live session of each host. */
  sessions: (number | undefined)[];
  calls: StoredCall[];
  hosts: Host[];

  // The remaining fields record history, for the invariants and the bounds of a model.
  turns: number;
  claims: number;
  commitsByCall: number[];
  hasRunFirstAttempt: boolean[];
  /** True once a session has ended although its host still relied on its lease. */
  isLeaseBroken: boolean;
  hasLostUpdate: boolean;
  hasStaleRead: boolean;
}

interface HostStep {
  readonly host: number;
}

interface TurnStep extends HostStep {
  readonly call: number;
  readonly isRetry: boolean;
}

interface CommitStep extends HostStep {
  /** An index into the host's `submitted`. */
  readonly index: number;
}

/** The steps that the specification allows, with their arguments. */
export interface Steps {
  /** The store adds a claim to the queue. */
  readonly claim: HostStep & { readonly position: number };
  /** A host removes the claim of `owner`. */
  readonly release: HostStep & { readonly owner: number };
  /** A host's replica executes the log up to its end. */
  readonly catchUp: HostStep;
  /** A host reads the actor from its replica. */
  readonly reload: HostStep;
  /** A host concludes that its claim holds the actor. */
  readonly grant: HostStep & { readonly reloads: boolean };
  /** An async turn starts. Under a kept claim, it does not wait for the replica to execute the previous commit. */
  readonly start: TurnStep;
  /** An async turn ends. It submits a commit if it `isLogged`, and otherwise waits for `confirmRead`. */
  readonly finish: HostStep & { readonly isLogged: boolean };
  /** The signal of an async turn fires, or its process dies. */
  readonly abort: HostStep;
  /** A synchronous turn runs and submits its commit, under the host's claim if that is granted. */
  readonly runSync: TurnStep;
  /** A commit succeeds by compare-and-set, which `commitSpecification` describes in detail. */
  readonly commit: CommitStep;
  /** A commit succeeds by its claim alone, so that neither a purged tombstone nor the expiry of its call can fail it. */
  readonly commitExclusive: CommitStep;
  /** A commit fails, or is known never to reach the log. */
  readonly reject: CommitStep;
  /** A host answers a call that is not in the log. */
  readonly confirmRead: HostStep;
  /** The store applies any command of a host. */
  readonly renew: HostStep;
  /** A host receives the result of that command. */
  readonly extendLease: HostStep;
  /** 80% of the lease has passed on a host's clock since it sent its last command. */
  readonly lapse: HostStep;
  /** The store ends a session, because all of its lease has passed in log time. */
  readonly endSession: HostStep;
  /** The store ends a session whose host is unaware of it: the process was paused, or log time jumped ahead. */
  readonly breakLease: HostStep;
  /** A host whose session has ended opens another one. */
  readonly join: HostStep;
  readonly expire: { readonly call: number };
  /** The store drops the outcome of an expired call. */
  readonly forget: { readonly call: number };
}

const at = <Item>(items: readonly (Item | undefined)[], index: number): Item => items[index] as Item;
const hostOf = ({ hosts }: State, { host }: HostStep): Host => at(hosts, host);
const turnOf = (state: State, step: CommitStep): Turn => at(hostOf(state, step).submitted, step.index);
const isFirst = ({ queue }: State, claim: number | undefined): boolean => claim !== undefined && queue[0]?.id === claim;
const isIdle = (state: State, step: HostStep): boolean => hostOf(state, step).turn === undefined;
const runningTurns = ({ hosts }: State): Turn[] => hosts.flatMap(({ turn }) => turn ?? []);

const replicaOf = ({ queue, version, calls }: Pick<State, 'queue' | 'version' | 'calls'>, host: number): Replica =>
  Object.freeze({ firstClaim: queue[0]?.host === host ? queue[0].id : undefined, version, calls: [...calls] });

const reload = (host: Host): void => {
  host.version = host.replica.version;
  host.hasCommitFailed = false;
};

const hasNoCommitInFlight = (state: State, step: HostStep): boolean => hostOf(state, step).submitted.length === 0;

const beginTurn = (state: State, step: TurnStep, isExclusive: boolean): Turn => {
  const host = hostOf(state, step);
  const { call, isRetry } = step;
  if (!isRetry) state.hasRunFirstAttempt[call] = true;
  if (host.grant !== undefined && host.grant !== 'closed') host.grant = isRetry ? 'closed' : 'kept';
  return Object.freeze({ id: ++state.turns, call, base: host.version, claim: host.grant && host.claim?.id, isExclusive });
};

const submit = (host: Host, turn: Turn): void => {
  host.submitted.push(turn);
  host.version = turn.id;
};

const updateCall = ({ calls }: State, call: number, change: Partial<StoredCall>): void => {
  calls[call] = Object.freeze({ ...at(calls, call), ...change });
};

const applyCommit = (state: State, step: CommitStep): void => {
  const host = hostOf(state, step);
  const { id, call, base } = at(host.submitted.splice(step.index, 1), 0);
  state.hasLostUpdate ||= base !== state.version;
  state.version = id;
  state.commitsByCall[call] = at(state.commitsByCall, call) + 1;
  updateCall(state, call, { hasOutcome: true });
  host.isReplicaBehindCommit = true;
};

const removeSession = (state: State, { host }: HostStep): void => {
  state.sessions[host] = undefined;
  state.queue = state.queue.filter((claim) => claim.host !== host);
};

/** Specifies when a host may run an async turn. The leases keep such turns apart. Stored state and results do not depend on them. */
export const claimSpecification = (hosts: number, calls: number): Specification<State, Steps> => ({
  name: 'claims of durable actors',
  begin: () => {
    const store = {
      version: 0,
      queue: [],
      calls: Array.from({ length: calls }, () => Object.freeze({ hasOutcome: false, isExpired: false })),
    };
    return {
      ...store,
      sessions: Array.from({ length: hosts }, () => 1),
      hosts: Array.from({ length: hosts }, (_, host) => ({
        session: 1,
        isLeaseValid: true,
        renewal: undefined,
        claim: undefined,
        grant: undefined,
        replica: replicaOf(store, host),
        version: 0,
        hasCommitFailed: false,
        turn: undefined,
        submitted: [],
        isReplicaBehindCommit: false,
        read: undefined,
      })),
      turns: 0,
      claims: 0,
      commitsByCall: Array.from({ length: calls }, () => 0),
      hasRunFirstAttempt: Array.from({ length: calls }, () => false),
      isLeaseBroken: false,
      hasLostUpdate: false,
      hasStaleRead: false,
    };
  },

  actions: {
    claim: {
      when: {
        'the session is live': (state, step) => state.sessions[step.host] === hostOf(state, step).session,
        'it joins the end of the queue': ({ queue }, { position }) => position === queue.length,
      },
      does: (state, step) => {
        const host = hostOf(state, step);
        host.claim = Object.freeze({ id: ++state.claims, host: step.host, session: host.session });
        state.queue.splice(step.position, 0, host.claim);
      },
    },

    release: {
      when: {
        "the claim is the host's own": (_, { host, owner }) => host === owner,
        'the turn has ended': isIdle,
      },
      does: (state, step) => {
        const { claim } = at(state.hosts, step.owner);
        state.queue = state.queue.filter(({ id }) => id !== claim?.id);
        if (step.host === step.owner) Object.assign(hostOf(state, step), { claim: undefined, grant: undefined });
      },
    },

    catchUp: {
      when: {},
      does: (state, step) => {
        const host = hostOf(state, step);
        host.replica = replicaOf(state, step.host);
        host.isReplicaBehindCommit = false;
      },
    },

    reload: {
      when: {
        'no commit is in flight': hasNoCommitInFlight,
        'the replica has executed the earlier commits': (state, step) => !hostOf(state, step).isReplicaBehindCommit,
      },
      does: (state, step) => reload(hostOf(state, step)),
    },

    grant: {
      when: {
        'the replica shows the claim first': (state, step) => hostOf(state, step).claim?.id === hostOf(state, step).replica.firstClaim,
        'the state is reloaded from that replica': (_, { reloads }) => reloads,
      },
      does: (state, step) => {
        const host = hostOf(state, step);
        host.grant = 'new';
        if (step.reloads) reload(host);
      },
    },

    start: {
      when: {
        'the claim is granted': (state, step) => hostOf(state, step).grant !== undefined,
        'the claim belongs to the current session': (state, step) => {
          const { claim, session } = hostOf(state, step);
          return claim === undefined || claim.session === session;
        },
        'the lease is valid': (state, step) => hostOf(state, step).isLeaseValid,
        'no commit is in flight': hasNoCommitInFlight,
        'no commit has failed since the load': (state, step) => !hostOf(state, step).hasCommitFailed,
        'the call has no outcome': (state, step) => !at(hostOf(state, step).replica.calls, step.call).hasOutcome,
        'the call has not expired': (state, step) => !at(hostOf(state, step).replica.calls, step.call).isExpired,
        'a retry gets a new claim': (state, step) => !step.isRetry || (hostOf(state, step).grant ?? 'new') === 'new',
        'the claim of a retry is not kept': (state, step) => hostOf(state, step).grant !== 'closed',
      },
      does: (state, step) => {
        hostOf(state, step).turn = beginTurn(state, step, true);
      },
    },

    finish: {
      when: {},
      does: (state, step) => {
        const host = hostOf(state, step);
        const turn = host.turn as Turn;
        host.turn = undefined;
        if (step.isLogged) submit(host, turn);
        else host.read = Object.freeze({ claim: turn.claim, sawCurrentState: turn.base === state.version });
      },
    },

    abort: {
      when: {},
      does: (state, step) => {
        hostOf(state, step).turn = undefined;
      },
    },

    runSync: {
      when: { 'no async turn is running on the host': isIdle },
      does: (state, step) => submit(hostOf(state, step), beginTurn(state, step, false)),
    },

    commit: {
      when: {
        'the actor has no claim, or the commit is under the first': (state, step) =>
          state.queue.length === 0 || isFirst(state, turnOf(state, step).claim),
        'the revision is current': (state, step) => turnOf(state, step).base === state.version,
        'the call has no recorded outcome': (state, step) => !at(state.calls, turnOf(state, step).call).hasOutcome,
        'the call has not expired': (state, step) => !at(state.calls, turnOf(state, step).call).isExpired,
      },
      does: applyCommit,
    },

    commitExclusive: {
      when: {
        'the turn started by the rules for async turns': (state, step) => turnOf(state, step).isExclusive,
        'the claim still holds': (state, step) => isFirst(state, turnOf(state, step).claim),
      },
      does: applyCommit,
    },

    reject: {
      when: {},
      does: (state, step) => {
        const host = hostOf(state, step);
        host.submitted.splice(step.index, 1);
        host.hasCommitFailed = true;
      },
    },

    confirmRead: {
      when: { 'a read shows that the claim still holds': (state, step) => isFirst(state, hostOf(state, step).read?.claim) },
      does: (state, step) => {
        const host = hostOf(state, step);
        state.hasStaleRead ||= host.read?.sawCurrentState === false;
        host.read = undefined;
      },
    },

    renew: {
      when: { 'the session is live': (state, step) => state.sessions[step.host] === hostOf(state, step).session },
      does: (state, step) => {
        hostOf(state, step).renewal = 'recent';
      },
    },

    extendLease: {
      when: { 'the lease counts from the sending of the command': (state, step) => hostOf(state, step).renewal === 'recent' },
      does: (state, step) => {
        const host = hostOf(state, step);
        host.isLeaseValid = true;
        host.renewal = undefined;
      },
    },

    lapse: {
      when: { 'the host has aborted its turns': isIdle },
      does: (state, step) => {
        const host = hostOf(state, step);
        host.isLeaseValid = false;
        host.renewal &&= 'late';
      },
    },

    endSession: {
      when: {
        'the lease has lapsed on the host': (state, step) => !hostOf(state, step).isLeaseValid && hostOf(state, step).renewal !== 'recent',
      },
      does: removeSession,
    },

    breakLease: {
      when: {},
      does: (state, step) => {
        state.isLeaseBroken = true;
        removeSession(state, step);
      },
    },

    join: {
      when: {},
      does: (state, step) => {
        const host = hostOf(state, step);
        state.sessions[step.host] = ++host.session;
        host.isLeaseValid = true;
        host.renewal = undefined;
      },
    },

    expire: { when: {}, does: (state, { call }) => updateCall(state, call, { isExpired: true }) },

    forget: {
      when: { 'the call has expired': ({ calls }, { call }) => at(calls, call).isExpired },
      does: (state, { call }) => updateCall(state, call, { hasOutcome: false }),
    },
  },

  invariants: {
    'async turns do not overlap': (state) => state.isLeaseBroken || runningTurns(state).length <= 1,
    'an async turn runs on the current state': (state) =>
      state.isLeaseBroken || runningTurns(state).every(({ base }) => base === state.version),
    'no async turn runs after its call has an outcome': (state) =>
      state.isLeaseBroken || runningTurns(state).every(({ call }) => state.commitsByCall[call] === 0),
    'each committed turn saw the state of the previous one': ({ hasLostUpdate }) => !hasLostUpdate,
    'a call commits at most once': ({ commitsByCall }) => commitsByCall.every((commits) => commits <= 1),
    'an unlogged read is current': ({ hasStaleRead }) => !hasStaleRead,
    'every claim has a live session, whose end would remove it': ({ queue, sessions }) =>
      queue.every(({ host, session }) => sessions[host] === session),
  },
});
