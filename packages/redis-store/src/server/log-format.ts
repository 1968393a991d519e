import type { StoreCommand } from '../store/command.js';
import { commandForFormat, needsNewFormat, STORE_COMMANDS } from '../store/commands.js';
import { NEW_FORMAT, RULES_2_FORMAT } from '../store/format.js';
import type { Failure } from '../store/reply.js';
import type { Backend } from './backend.js';
import { unavailable } from './outcome.js';

/**
 * How long the format read from the node's status is cached. The status is too expensive to compute for every command of a cluster that is
 * not upgraded yet.
 */
const STATUS_CACHE_MS = 1;

/** The command for a round trip through the cluster. Every format supports it, and it has no side effects. */
const PROBE = [{ command: STORE_COMMANDS.get('DBSIZE')!, args: [] }];

const UNKNOWN_FORMAT = unavailable('this node has not reached a majority since it started; nothing happened');

/**
 * Tracks the format of the log, which determines which commands may be proposed. A node that has just started reports too low a format
 * until it has executed the log. So a low format is trusted only after a round trip through the cluster has confirmed it.
 */
export class LogFormat {
  /** The highest format seen so far. Never decreases. */
  #format = 1;
  #readAt = Number.NEGATIVE_INFINITY;
  #isConfirmed = false;
  #confirming: Promise<Failure | undefined> | undefined;

  constructor(private readonly backend: Backend) {}

  /**
   * The current format. It is fixed for EPaxos, which has no log to show when the last old node is gone, and so keeps the commands of its
   * first release.
   */
  get current(): number {
    if (this.backend.protocol === 'epaxos') return NEW_FORMAT;
    if (this.#format < RULES_2_FORMAT && performance.now() - this.#readAt >= STATUS_CACHE_MS) this.#read();
    return this.#format;
  }

  /** Returns the version of the command that all nodes execute, or undefined if some node may not support it. */
  versionOf(command: StoreCommand): StoreCommand | undefined {
    return needsNewFormat(command) ? commandForFormat(command, this.current) : command;
  }

  /** True if a command must wait for `confirm` before it is refused or downgraded to an older version. */
  get isInDoubt(): boolean {
    return !this.#isConfirmed && this.backend.protocol !== 'epaxos' && this.current < RULES_2_FORMAT;
  }

  /** Confirms the format with a round trip. Resolves with an error reply for the client if the cluster does not answer. */
  confirm(): Promise<Failure | undefined> {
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
    // A quorum read can succeed on a new log before its first entry sets the format. A write cannot.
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
