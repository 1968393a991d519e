import { firstValueFrom, type Observable } from 'rxjs';
import { inSubscriberContext } from '../actor/async-context.js';
import { brandClass } from '../duplicate-package-support.js';
import { messageOf, SynodError } from '../errors.js';
import type { ChangeSource } from './change-feed-types.js';
import type { GroupStart } from './log/membership.js';

/** The members of an `AbortSignal` that a call uses. */
export interface CallSignal {
  readonly aborted: boolean;
  readonly reason?: unknown;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/** Options of `submit` and of commands. */
export interface SubmitOptions {
  /** Timeout in ms, after which the call settles with the outcome known at that time. Default: 5,000. */
  readonly deadline?: number;
  /** Aborting it ends a command or read as its deadline would: with `UNAVAILABLE` if it has had no effect, or else with `UNKNOWN_OUTCOME`. */
  readonly signal?: CallSignal | undefined;
  /**
   * Commands of a value with the same name and key run once, and get the same result or error, for `idempotencyRetention`. They must have
   * equal arguments. A string of 1 to 256 characters, or undefined for no key. A read needs none, and ignores it.
   */
  readonly idempotencyKey?: string | undefined;
}

/** Options of queries and reads. */
export interface QueryOptions extends SubmitOptions {
  /**
   * The consistency level of the query:
   * - `linearizable` (the default): sees every command that was acknowledged to any caller before the query started;
   * - `sequential`: sees at least the state that callers on this node have already seen;
   * - `local`: sees the current state of this node's replica.
   */
  readonly consistency?: 'linearizable' | 'sequential' | 'local';
  /**
   * A log position for read-your-writes across nodes: pass the `position` of any client of the same group, and the query sees at least the
   * state that this client had seen. If the local replica has not caught up to it, a `sequential` or `local` query costs as much as a
   * `linearizable` one.
   */
  readonly atLeast?: number;
}

// For a log, `MultiPaxosClient` in ../consensus/multi-paxos/client/multi-paxos-client.ts implements it.
/** The client that `node.of(group)` returns for a replicated state machine. */
export interface ReplicatedClient<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  /**
   * Executes a command exactly once and resolves with its result. Rejects with `RefusedError` (the command had no effect; `OverloadedError`
   * if a queue was full), `UnknownOutcomeError` (it may have taken effect, or still may), `ResultWithheldError` (it took effect), or the
   * error thrown by the state machine's `validate`.
   */
  submit(command: Command, options?: SubmitOptions): Promise<Result>;
  /** Runs a read-only query. Rejects with `RefusedError` if it times out, or with `QueryError` if the state machine's `query` threw. */
  query(query: Query, options?: QueryOptions): Promise<Answer>;
  /** Observable form of `submit`. Starts on subscription. */
  submit$(command: Command, options?: SubmitOptions): Observable<Result>;
  /** Observable form of `query`. Starts on subscription. */
  query$(query: Query, options?: QueryOptions): Observable<Answer>;
}

/** The client of a group that supports reconfiguration (membership changes). */
export interface MembershipClient {
  /**
   * Changes the group's membership while the cluster keeps serving. Resolves once the removed nodes are no longer needed, so that they can
   * be shut down and their data deleted. Rejects with `RefusedError`: `CHANGE_REFUSED`, with the reason, or `UNAVAILABLE` on timeout
   * (default: 10 minutes). After a timeout the change may still continue on its own, and repeating the same request reports on that change.
   */
  changeMembers(changes: MemberChanges, options?: SubmitOptions): Promise<void>;
  /** Observable form of `changeMembers`. Starts on subscription, and emits human-readable messages about what the change is waiting for. */
  changeMembers$(changes: MemberChanges, options?: SubmitOptions): Observable<string>;
}

/** The client of a protocol that keeps a log. */
export interface LogClient<Command = unknown, Result = unknown, Query = unknown, Answer = unknown>
  extends ReplicatedClient<Command, Result, Query, Answer>,
    ChangeSource<Command, Result, Query, Answer>,
    MembershipClient {
  /**
   * The log position that callers on this node have seen: all results returned to them come from below it. Pass it as `atLeast` to a query
   * on another node to see at least the same state. Not a fencing token: restoring a backup sets it back to the backup's position.
   */
  readonly position: number;
  /**
   * Switches the log to the newest format that this version of Synod supports, and resolves with that format. Call it once every node runs
   * this version: it is irreversible, and older versions can no longer participate. A new log starts with the newest format. Rejects with
   * `RefusedError`: `OLD_NODES`, naming the nodes that do not support the format or do not respond, or `UNAVAILABLE` if there is no leader
   * that supports log formats.
   *
   * Also switches the state machine to this program's newest version, and resolves only once that version is active. Rejects with
   * `NEWER_VERSION` if it is not active by the deadline.
   */
  upgrade(options?: SubmitOptions): Promise<number>;
}

/** A Paxos role that a member plays in its replication group. `*` means all roles. */
export type MemberRole = 'proposer' | 'leader' | 'acceptor' | 'learner' | '*';

/** A membership change. Nodes are given by name, and all changes are applied in one step. */
export interface MemberChanges {
  /** Nodes to add. They must be running, with empty data directories. */
  readonly add?: readonly string[];
  /** Members to remove. They may be down. */
  readonly remove?: readonly string[];
  /** Members that lost their data or moved to another machine without it. They must be running again, with empty data directories. */
  readonly replace?: readonly string[];
  /**
   * The complete new set of roles for each listed member: `{ add: ['d'], roles: { d: ['learner'] } }` adds a node that never votes. An
   * added node that is not listed here gets all roles. A node of the initial topology gets, and can only have, the roles that it had there.
   */
  readonly roles?: Readonly<Record<string, readonly MemberRole[]>>;
  /**
   * New quorums, specified as for the group: `majority`, `counts(…)`, `weighted(…)`, `grid(…)` or `sets(…)`. Quorums that name nodes must
   * be given again whenever the voters change.
   */
  readonly quorums?: (acceptors: readonly string[]) => object;
  /**
   * Allows the change even if the remaining members are too few to form a quorum of the new configuration on their own. If added nodes are
   * then lost permanently before the change completes, no further change is possible. A single-member group can only grow with this option.
   */
  readonly force?: boolean;
  /** @internal Refuses the change if it would bring back a node that was removed meanwhile. */
  readonly unlessRemoved?: boolean;
  /**
   * Marks an automatic addition that `refuseAutoJoin` does not refuse: a resumed one, or one by a job with the operator's token. It still
   * waits until the majority does not depend on the new node.
   * @internal
   */
  readonly isApprovedJoin?: boolean;
  /** @internal Asks the log to start new groups on its members, instead of changing them. */
  readonly start?: GroupStart;
}

/** No response arrived in time, so the command may have taken effect, may still take effect, or may never do so. */
export class UnknownOutcomeError<Result = unknown> extends SynodError {
  static {
    brandClass(UnknownOutcomeError, 'UnknownOutcomeError');
  }

  override readonly name = 'UnknownOutcomeError';
  declare readonly code: 'UNKNOWN_OUTCOME';

  /**
   * Requests the outcome again. This cannot execute the command twice, because the retry has the same sequence number. Starts on
   * subscription, and fails with the same errors as the original call. A retry made while another is in flight shares its response, and
   * the outcome is cached once known.
   */
  readonly retry$: (options?: SubmitOptions) => Observable<Result>;

  constructor(
    message: string,
    retry$: (options?: SubmitOptions) => Observable<Result>,
    options?: { cause?: unknown; settledIn?: number | undefined },
  ) {
    super('UNKNOWN_OUTCOME', message, options);
    this.retry$ = (given) => inSubscriberContext(retry$(given));
    this.settledIn = options?.settledIn;
  }

  /**
   * Time in ms from now after which the command has either taken effect or never will, provided that a majority is up. Undefined if no such
   * bound is known.
   */
  readonly settledIn: number | undefined;

  /** Promise form of `retry$`. Starts immediately. */
  retry(options?: SubmitOptions): Promise<Result> {
    return firstValueFrom(this.retry$(options));
  }
}

/** Encodes the error of a query for `QueryError`: its message, followed by a zero and its `code` if the application has given it one. */
export const queryFailureText = (thrown: unknown): string => {
  const message = messageOf(thrown).replaceAll('\0', '\uFFFD');
  try {
    const { code } = thrown as { code?: unknown };
    return thrown instanceof SynodError || !['string', 'number'].includes(typeof code) ? message : `${message}\0${code}`;
  } catch {
    // The value is null or a revoked proxy, or its getter has thrown.
    return message;
  }
};

/** The state machine's `query` threw. The state is unchanged. If the thrown error had a `code`, that is `cause.code`. */
export class QueryError extends SynodError {
  static {
    brandClass(QueryError, 'QueryError');
  }

  override readonly name = 'QueryError';

  constructor(text: string) {
    const [message = '', code] = text.split('\0');
    super('QUERY_FAILED', message, code === undefined ? undefined : { cause: Object.assign(new Error(message), { code }) });
  }
}

/**
 * The command was executed, but its result cannot be returned: either the result or those of its batch together exceed the protocol's
 * `resultBytes`, or the result is not plain data. The message gives the cause.
 */
export class ResultWithheldError extends SynodError {
  static {
    brandClass(ResultWithheldError, 'ResultWithheldError');
  }

  override readonly name = 'ResultWithheldError';

  constructor(message: string) {
    super('RESULT_TOO_LARGE', message);
  }
}
