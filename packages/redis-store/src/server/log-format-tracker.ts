import type { StoreCommand } from '../store/command-definition.js';
import { commandForFormat, needsNewFormat, STORE_COMMANDS } from '../store/commands.js';
import { NEW_FORMAT, RULES_3_FORMAT } from '../store/log-format-versions.js';
import type { Failure } from '../store/reply.js';
import type { Backend } from './backend-interface.js';
import { unavailable } from './error-replies.js';

/**
 * Time in ms for which the log's format version, which determines the available commands, is cached. Reading it from the node's status is
 * too expensive to do for every command until the cluster has the newest format.
 */
const STATUS_CACHE_MS = 1;

/**
 * The command that is sent through the cluster to confirm the log's format version. Every version supports it, and it has no side effects.
 */
const PROBE = [{ command: STORE_COMMANDS.get('DBSIZE')!, args: [] }];

const UNKNOWN_FORMAT = unavailable('this node has not reached a majority since it started; nothing happened');

/**
 * Tracks the format of the log, which determines which commands may be proposed. A node that has just started reports too low a format
 * until it has executed the log. So a low format is trusted only after a round trip through the cluster has confirmed it.
 */
export class LogFormatTracker {
  /** The highest format version of the log that this node has seen so far. Never decreases. */
  #format = 1;
  #readAt = Number.NEGATIVE_INFINITY;
  #isConfirmed = false;
  #confirming: Promise<Failure | undefined> | undefined;

  constructor(private readonly backend: Backend) {}

  /**
   * The log's current format version, which determines the Redis commands that may be replicated. EPaxos has no log to show when all nodes
   * are upgraded, so it stays at the version of its first release.
   */
  get current(): number {
    if (this.backend.protocol === 'epaxos') return NEW_FORMAT;
    if (this.#format < RULES_3_FORMAT && performance.now() - this.#readAt >= STATUS_CACHE_MS) this.#read();
    return this.#format;
  }

  /** True if the log has reached `format`. Once it has, this no longer reads the node's status. */
  isAtLeast(format: number): boolean {
    return this.#format >= format || this.current >= format;
  }

  /**
   * Returns the newest implementation of a Redis command that all nodes support at the log's current format version, or undefined if some
   * node may not know the command.
   */
  commandVersionOf(command: StoreCommand): StoreCommand | undefined {
    if (!needsNewFormat(command) || commandForFormat(command, this.#format) === command) return command;
    return commandForFormat(command, this.current);
  }

  /**
   * True if the log's format version may be higher than this node knows. A command must then wait for `refreshFormat` before it is refused
   * or downgraded to an older version.
   */
  get isInDoubt(): boolean {
    return !this.#isConfirmed && this.backend.protocol !== 'epaxos' && this.current < RULES_3_FORMAT;
  }

  /**
   * Makes a round trip through the cluster, so that this node's view of the log's format version is up to date. Resolves with an error
   * reply for the client if the cluster does not answer.
   */
  refreshFormat(): Promise<Failure | undefined> {
    this.#confirming ??= this.#probe()
      .then(
        () => undefined,
        () => UNKNOWN_FORMAT,
      )
      .finally(() => {
        this.#confirming = undefined;
      });
    return this.#confirming;
  }

  async #probe(): Promise<void> {
    const { client } = this.backend;
    await client.query(PROBE);
    // On a new log, a linearizable read can succeed before the first entry has set the log's format version. A write cannot, so if the
    // version is still the lowest, submit the harmless command as a write too.
    if (this.#read() < NEW_FORMAT) await client.submit(PROBE);
    this.#read();
    this.#isConfirmed = true;
  }

  #read(): number {
    const { backend } = this;
    this.#readAt = performance.now();
    this.#format = Math.max(this.#format, Number(backend.status().groups[backend.group]?.format ?? 1));
    return this.#format;
  }
}
