import { firstValueFrom, type Observable } from 'rxjs';
import { knowCopies } from '../copies.js';
import { SynodError } from '../errors.js';
import type { Change, ChangedState, Changes, ChangesOptions } from './changes.js';

/** What `submit` and commands take. */
export interface SubmitOptions {
  /** ms after which the call ends with what is known by then; by default 5,000. */
  readonly deadline?: number;
}

/** What queries and reads take. */
export interface QueryOptions extends SubmitOptions {
  /**
   * - `linearizable` (the default): sees every command that was acknowledged to anyone before the query began;
   * - `sequential`: sees at least what callers of this node have seen before;
   * - `local`: the present state of this node's replica.
   */
  readonly consistency?: 'linearizable' | 'sequential' | 'local';
  /**
   * The `position` of a client of the same group, on any node: the answer sees at least what that one had been told. Where the replica here
   * is not as far yet, a `sequential` or `local` query costs what a `linearizable` one does.
   */
  readonly atLeast?: number;
}

/** What `node.of(group)` offers for a replicated state machine. */
export interface ReplicatedClient<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  /**
   * Executes a command exactly once and resolves with its result. Rejects with `RefusedError` (nothing happened; `OverloadedError` if a
   * queue was full), `UnknownOutcomeError` (it may have happened, or may still happen), `ResultWithheldError` (it happened), or what
   * `validate` of the state machine threw.
   */
  submit(command: Command, options?: SubmitOptions): Promise<Result>;
  /** Reads. Rejects with `RefusedError` if no answer came in time, or with `QueryError` if the state machine's `query` threw. */
  query(query: Query, options?: QueryOptions): Promise<Answer>;
  /** As `submit`; begins when subscribed to. */
  submit$(command: Command, options?: SubmitOptions): Observable<Result>;
  /** As `query`; begins when subscribed to. */
  query$(query: Query, options?: QueryOptions): Observable<Answer>;
}

/** The client of a group that can change its members. */
export interface ChangesMembers {
  /**
   * Changes which nodes are the members, while the cluster serves. Resolves once nobody needs those that were left out any more: they may be
   * turned off, and their data deleted. Rejects with `RefusedError`: `CHANGE_REFUSED`, with the reason; or `UNAVAILABLE` if it is not done
   * in time, which is 10 minutes unless said. Then it may go on by itself, and who asks again for the same is told of that.
   */
  changeMembers(changes: MemberChanges, options?: SubmitOptions): Promise<void>;
  /** As `changeMembers`; begins when subscribed to, and tells in words what is waited for. */
  changeMembers$(changes: MemberChanges, options?: SubmitOptions): Observable<string>;
}

/** The client of a protocol that keeps a log. */
export interface LogClient<Command = unknown, Result = unknown, Query = unknown, Answer = unknown>
  extends ReplicatedClient<Command, Result, Query, Answer>,
    ChangesMembers {
  /**
   * How much of the log the callers of this node have seen: all that they were told is below it. See `atLeast`. Not a fencing token: after a restore, it
   * continues from the backup.
   */
  readonly position: number;
  /**
   * What the group executes, in order and once each, from a position on, also after a restart and at any node:
   *
   *     for await (const { command, result, position } of node.of(ledger).changes({ after })) …
   *
   * The next page is read when you have taken in the last one. If what comes next is forgotten, the state is told instead. Ends with `StoppedError`
   * when the node stops, and with `RefusedError`: `OTHER_LOG` if `after` is of another log, `BEYOND_THE_LOG` if nobody ever was told it, or
   * `UNAVAILABLE` if no node answers.
   */
  changes(options?: ChangesOptions): Changes<Command, Result, Query, Answer>;
  /**
   * As `changes`; begins when subscribed to. It waits for what subscribers do at once, and not for promises: if you write to a database, use
   * `changes`.
   */
  changes$(options?: ChangesOptions): Observable<Change<Command, Result> | ChangedState<Query, Answer>>;
  /**
   * Switches the log to the newest format that this version of Synod knows, and resolves with that. Call it once every node runs this
   * version: there is no way back, and older versions can no longer take part. A new log has the newest format from the beginning.
   * Rejects with `RefusedError`: `OLD_NODES`, with the names of the nodes that do not know the format or do not answer, or `UNAVAILABLE`
   * if there is no leader that knows of formats.
   */
  upgrade(options?: SubmitOptions): Promise<number>;
}

/** What a member does for its group; `*` is all of it. */
export type MemberRole = 'proposer' | 'leader' | 'acceptor' | 'learner' | '*';

/** Nodes by name; all in one step. */
export interface MemberChanges {
  /** Nodes that are running, with empty data, and are to take part. */
  readonly add?: readonly string[];
  /** Members that are to leave. They may be down. */
  readonly remove?: readonly string[];
  /** Members that lost their data, or run on another machine without it: they are running again, with empty data. */
  readonly replace?: readonly string[];
  /**
   * What members play from now on, and nothing else: `{ add: ['d'], roles: { d: ['learner'] } }` takes in a node that never votes. Who comes in
   * and is not named here plays everything. A node that the cluster began with can only play what it had there.
   */
  readonly roles?: Readonly<Record<string, readonly MemberRole[]>>;
  /**
   * Other quorums, as for the group: `majority`, `counts(…)`, `weighted(…)`, `grid(…)` or `sets(…)`. Those that name nodes are given anew with
   * each change of who votes.
   */
  readonly quorums?: (acceptors: readonly string[]) => object;
  /**
   * Also where too few of the members stay to decide alone among the new ones. If newcomers are then lost for good before the change is
   * done, no other change can be made any more. One member alone can only grow so.
   */
  readonly force?: boolean;
}

/** The command may have happened, may still happen, or may never happen: nobody answered in time. */
export class UnknownOutcomeError<Result = unknown> extends SynodError {
  static {
    knowCopies(UnknownOutcomeError, 'UnknownOutcomeError');
  }

  override readonly name = 'UnknownOutcomeError';
  declare readonly code: 'UNKNOWN_OUTCOME';

  constructor(
    message: string,
    /**
     * Asks for the outcome again, and cannot make the command happen twice: it has the same number. Begins when subscribed to; errors are
     * those of the call. Whoever asks while an earlier question is under way is told the answer to that, and the outcome stays known.
     */
    readonly retry$: (options?: SubmitOptions) => Observable<Result>,
    options?: { cause?: unknown; settledIn?: number | undefined },
  ) {
    super('UNKNOWN_OUTCOME', message, options);
    this.settledIn = options?.settledIn;
  }

  /** ms from now on, after which the command has happened or never will, if a majority is up; undefined where nobody can tell. */
  readonly settledIn: number | undefined;

  /** As `retry$`; begins at once. */
  retry(options?: SubmitOptions): Promise<Result> {
    return firstValueFrom(this.retry$(options));
  }
}

/** The state machine's `query` threw. Nothing changed. */
export class QueryError extends SynodError {
  static {
    knowCopies(QueryError, 'QueryError');
  }

  override readonly name = 'QueryError';

  constructor(message: string) {
    super('QUERY_FAILED', message);
  }
}

/**
 * The command was executed, but nobody can tell its result: it, or the results of its batch, exceed the protocol's `resultBytes`, or it is no data. The
 * message says which.
 */
export class ResultWithheldError extends SynodError {
  static {
    knowCopies(ResultWithheldError, 'ResultWithheldError');
  }

  override readonly name = 'ResultWithheldError';

  constructor(message: string) {
    super('RESULT_TOO_LARGE', message);
  }
}
