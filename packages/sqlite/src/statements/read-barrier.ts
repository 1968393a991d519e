import { ConfigurationError, type LogClient, type QueryOptions, RefusedError, StoppedError } from '@synod/core';
import type { Database } from '../database.js';
import { isLocalFailure } from '../result-codes.js';
import { BARRIER, type SqlLogEntry } from './entry.js';
import { LocalReplica } from './local-replica.js';

/** The core's internal consistency level for a sequential read whose result is withheld until the replica's state is confirmed. */
const CONFIRMED = 'synod:confirmed' as 'sequential';
/** Max number of databases on which one read runs. */
const MAX_READ_ATTEMPTS = 3;

/** Identifies the rows of a replica: `base` counts the writes, and a repair or catch-up replaces `db`. */
interface DatabaseState {
  readonly db: Database;
  readonly base: number;
}

const replacedError = (): Error =>
  new RefusedError('UNAVAILABLE', 'this node replaced its database with a copy from another node during the read. Read again');

/**
 * Orders a client's direct reads of its node's replica with the log. The replica keeps applying entries after a barrier, so a read can find
 * rows that no majority has confirmed. Its outcome is then withheld until one has.
 */
export class ReadBarrier {
  /** This node's replica, once a barrier has found it. */
  replica: LocalReplica | undefined;
  /** The last state that is known to be confirmed. */
  #confirmed: DatabaseState | undefined;
  /** A confirming query that has not been sent yet. The writes of one batch share it. */
  #unsent: { readonly db: Database; readonly deadline: number; readonly outcome: Promise<boolean> } | undefined;

  constructor(
    private readonly log: Pick<LogClient<SqlLogEntry, unknown, typeof BARRIER, unknown>, 'query'>,
    private readonly node: string,
  ) {}

  /** Resolves with this node's replica once it is as up to date as `consistency` requires. */
  async awaitReplica(options: Required<Pick<QueryOptions, 'consistency' | 'deadline'>>): Promise<LocalReplica> {
    // If another node answered the query, as happens for linearizable reads while the leader does not respond to this node, repeat it as a
    // sequential read. That always goes to the local replica, and waits until it has reached the first answer's log position.
    const replica = (await this.#ask(options)) ?? (await this.#ask({ ...options, consistency: 'sequential' }));
    if (replica !== undefined) return (this.replica = replica);
    throw new ConfigurationError(
      'BAD_OPTION',
      `statements run on the replica of their caller, and node ${this.node} has none in this thread. Call a node that is a learner, and do not export the database from the module of threads(…)`,
    );
  }

  async #ask(options: QueryOptions): Promise<LocalReplica | undefined> {
    const replica = LocalReplica.find(await this.log.query(BARRIER, options));
    return replica?.services.node === this.node ? replica : undefined;
  }

  /**
   * Calls `read` after the barrier. If it is linearizable, returns its result or error only once the rows are confirmed, and repeats it if
   * the database is replaced first. `discard` receives each result that is not returned.
   */
  async read<T>(
    options: Required<Pick<QueryOptions, 'consistency' | 'deadline'>>,
    read: (replica: LocalReplica) => Promise<T>,
    discard?: (result: T) => void,
  ): Promise<T> {
    const replica = await this.awaitReplica(options);
    if (options.consistency !== 'linearizable') return read(replica);
    for (let attempts = 0; attempts < MAX_READ_ATTEMPTS; attempts++) {
      const db = replica.database();
      let result: T;
      try {
        result = await read(replica);
      } catch (error) {
        // Most errors depend on the rows or the schema.
        if (error instanceof StoppedError || isLocalFailure(error) || (await this.confirm(db, options.deadline))) throw error;
        continue;
      }
      let isConfirmed = false;
      try {
        isConfirmed = this.isConfirmed(db) || (await this.confirm(db, options.deadline));
        if (isConfirmed) return result;
      } finally {
        if (!isConfirmed) discard?.(result);
      }
    }
    throw replacedError();
  }

  /** True if the current rows of `db` are known to be confirmed. */
  isConfirmed(db: Database): boolean {
    return this.#confirmed?.db === db && this.#confirmed.base === db.base;
  }

  /**
   * Waits until the replica's state is confirmed, including the writes that this node's callers have made. Returns false if `db` has been
   * replaced by then. This needs no message to another node, unless a vote is missing.
   */
  confirm(db: Database, deadline: number): Promise<boolean> {
    if (this.#unsent?.db !== db || this.#unsent.deadline !== deadline)
      this.#unsent = { db, deadline, outcome: this.#confirm(db, deadline) };
    return this.#unsent.outcome;
  }

  async #confirm(db: Database, deadline: number): Promise<boolean> {
    const state = { db, base: db.base };
    await Promise.resolve();
    this.#unsent = undefined;
    await this.log.query(BARRIER, { consistency: CONFIRMED, deadline });
    if (this.replica?.database() !== db) return false;
    this.#confirmed = state;
    return true;
  }
}
