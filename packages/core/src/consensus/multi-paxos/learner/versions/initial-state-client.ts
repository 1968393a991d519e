import { ConfigurationError } from '../../../../errors.js';
import { DeletedVersionError } from '../../../../replication/initial-snapshot.js';
import { Kind } from '../../messages/kinds.js';
import { DEFAULTS } from '../../shared/options.js';
import { withoutDownNodes } from '../../shared/peer-liveness.js';
import type { CatchUpClient } from '../catch-up/catch-up-client.js';
import type { HealthContext } from '../health/health-context.js';

const RETRY_INTERVAL_MS = 500;

/**
 * Obtains a state to start from when the log does not provide one. If a leader failed while it recorded the initial state, the next leader
 * is asked for its own. If the log starts in a version that this program no longer contains, a peer's snapshot is fetched. If this
 * program's `initial` has fields that the log has not recorded, the leader is asked to add them.
 */
export class InitialStateClient {
  /** The slot that this program cannot execute, if any. */
  #blockedAt: number | undefined;
  #attempts = 0;
  #isTimerRunning = false;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly catchUpClient: Pick<CatchUpClient, 'commit' | 'isFetching' | 'fetchSnapshotFrom' | 'lostState'>,
    /** Max size in bytes of the new fields, which share one log entry. */
    private readonly maxFieldBytes = DEFAULTS.commandBytes,
  ) {}

  /** True while the replica of a value does not have the state that the log starts with, so that it must not answer linearizable reads. */
  get isWaiting(): boolean {
    const { replica } = this.healthContext;
    return replica.initial.isIncomplete || (replica.next === 0 && replica.isValue);
  }

  /** Handles an error from executing a slot. Returns true if a peer's snapshot will replace that slot, so that this node need not stop. */
  recoversFrom(error: unknown): boolean {
    if (!(error instanceof DeletedVersionError) || this.#peers.length === 0) return false;
    if (this.#blockedAt === this.healthContext.replica.next) return true;
    this.#blockedAt = this.healthContext.replica.next;
    const problem = 'the log starts in a version of the state machine that this program no longer contains';
    this.healthContext.context.logger.info(`${problem}, so this node fetches the state from another node`);
    this.catchUpClient.lostState(problem);
    this.#request();
    return true;
  }

  /** Call at startup, and after executing entries. */
  executed(): void {
    if (this.healthContext.replica.initial.isIncomplete) this.#startTimer();
    else if (!this.#isTimerRunning) this.#requestFields();
  }

  onInitialStateRetryTimer(): void {
    this.#isTimerRunning = false;
    this.#request();
    this.#requestFields();
  }

  /** Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if the new fields are too large, because commands would run without them. */
  #requestFields(): void {
    const { replica } = this.healthContext;
    const fields = replica.newFields(this.maxFieldBytes);
    if (fields === undefined) return;
    this.#startTimer();
    // The rest of the log may have the fields.
    if (replica.next < this.catchUpClient.commit) return;
    if (fields.omitted !== undefined)
      throw new ConfigurationError(
        'BAD_STATE_MACHINE',
        `the new field "${fields.omitted}" of "initial" does not fit in commandBytes (${this.maxFieldBytes}). Add it in the "migrate" of a new version instead`,
      );
    this.healthContext.sendToLeaders({ kind: Kind.initialStateRequest, fields: fields.bytes });
  }

  #request(): void {
    const { context, replica } = this.healthContext;
    if (replica.initial.isIncomplete) this.healthContext.sendToLeaders({ kind: Kind.initialStateRequest });
    else if (this.#blockedAt !== replica.next) return;
    else if (!this.catchUpClient.isFetching) {
      const peers = withoutDownNodes(context, this.#peers);
      const peer = peers[this.#attempts++ % peers.length];
      if (peer !== undefined) this.catchUpClient.fetchSnapshotFrom(peer, this.catchUpClient.commit);
    }
    this.#startTimer();
  }

  #startTimer(): void {
    if (!this.#isTimerRunning)
      this.healthContext.effects.startTimer('initialState', RETRY_INTERVAL_MS, { kind: Kind.initialStateRetryTimer });
    this.#isTimerRunning = true;
  }

  get #peers(): readonly string[] {
    return this.healthContext.membershipView.catchUpSources.learners.filter((node) => node !== this.healthContext.self);
  }
}
