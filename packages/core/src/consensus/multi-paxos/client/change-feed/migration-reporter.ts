import { RefusedError, StorageError } from '../../../../errors.js';
import type { ChangedState, ChangesOptions, CommandBoundary, Position } from '../../../../replication/change-feed-types.js';

/** Time in ms after which a state that could not be fetched is requested again. */
const RETRY_INTERVAL_MS = 1000;

/**
 * Reports a migration to one reader of a change feed, by delivering the state. Replicas serve only their current state, which may be later
 * than the migration. It is therefore held back until the reader has received all commands that it includes, so that none is skipped.
 */
export class MigrationReporter {
  /** True if the reader has passed a migration, and has not received the state since. */
  isPending: boolean;
  /** True until a reader that started at the beginning of the log has received anything. It has no data that a migration could outdate. */
  #isAtStart: boolean;
  #state: ChangedState | undefined;
  #retryAt = Number.NEGATIVE_INFINITY;

  /** `fetchState` resolves with a state that includes all slots below `atLeast`, or with undefined if the reader has ended. */
  constructor(
    from: Position | NonNullable<ChangesOptions['begin']>,
    private readonly clock: { now(): number },
    private readonly fetchState: (atLeast: number) => Promise<ChangedState | undefined>,
  ) {
    this.isPending = typeof from === 'object' && from.needsState;
    this.#isAtStart = from === 'first';
  }

  /** Records that the reader has reached a batch, which either marks a migration or holds commands. */
  read(isMigration: boolean): void {
    if (!isMigration) this.#isAtStart = false;
    else if (!this.#isAtStart) this.isPending = true;
  }

  stateDelivered(): void {
    this.isPending = false;
    this.#isAtStart = false;
    this.#state = undefined;
  }

  /** Yields the state if it includes exactly the commands that the reader has received, which are the ones before `next`. */
  async *yieldStateAt(next: CommandBoundary): AsyncGenerator<ChangedState, void, undefined> {
    const state = (this.#state ??= await this.#fetchState(next.index > 0 ? next.slot + 1 : next.slot));
    if (state === undefined || state.index >= next.slot) return;
    this.stateDelivered();
    yield { ...state, migrated: true };
  }

  /** Returns undefined if the state is unavailable, in which case the feed continues with commands. */
  async #fetchState(atLeast: number): Promise<ChangedState | undefined> {
    if (this.clock.now() < this.#retryAt) return undefined;
    try {
      return await this.fetchState(atLeast);
    } catch (error) {
      // A program without the new version cannot load the state. Its positions remain marked, so it gets the state after its own upgrade.
      if (error instanceof StorageError && error.code === 'OLDER_PROGRAM') this.#retryAt = Number.POSITIVE_INFINITY;
      else if (error instanceof RefusedError) this.#retryAt = this.clock.now() + RETRY_INTERVAL_MS;
      else throw error;
      return undefined;
    }
  }
}
