import { errorFrom } from '../../../../errors.js';
import type { ReplacedState, StateArchive } from '../../../../replication/divergence/state-archive.js';
import { Kind } from '../../messages/kinds.js';
import type { SnapshotWriter } from '../snapshots/snapshot-writer.js';
import type { HealthContext } from './health-context.js';

/** Pause in ms between two steps of saving a state, so that the node can do its other work. */
const STEP_PAUSE_MS = 1;
/** Time in ms after which a failed attempt is repeated. */
const RETRY_MS = 5000;

/** Number of consecutive unconfirmed states that are saved before they are replaced. */
const MAX_SAVED_UNSEEN_STATES = 2;

type StateId = Pick<ReplacedState, 'next' | 'isDisputed'>;

interface Attempt extends StateId {
  readonly steps: Generator<void, string>;
}

interface StateSaverHost {
  /** Called in a turn of its own. */
  onAttemptEnded(): void;
  /** Returns true if another state may have won a round. A replica that then catches up from a snapshot never learns whether it differed. */
  awaitsRound(): boolean;
  /** Returns true while an operator's repair runs that allows the loss of a state which cannot be saved. */
  mayDiscard(): boolean;
}

/**
 * Saves a replica's state before a snapshot replaces it. A disputed state is replaced only once it is saved. An outdated replicated value
 * is saved if possible, because it may be the last one that a correct program has computed. (`RULES.md` §13)
 */
export class StateSaver {
  /** Number of steps so far, for detecting a stall. */
  progress = 0;
  #running: Attempt | undefined;
  /** The last state that needs no further attempt. */
  #settled: StateId | undefined;
  /** True between a failed attempt and the next one. */
  isWaitingToRetry = false;
  #failure: string | undefined;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly snapshots: Pick<SnapshotWriter, 'estimate' | 'next' | 'isDiskSpaceLow'>,
    private readonly host: StateSaverHost,
  ) {}

  /** True if the state must be saved before it is replaced, and is not saved yet. */
  get isPending(): boolean {
    return this.#isDisputed && !this.#isSettled;
  }

  /** The reason why a disputed state could not be saved so far. */
  get failure(): string | undefined {
    return this.#failure !== undefined && this.isPending ? this.#failure : undefined;
  }

  /** True if an outvoted state cannot be saved. It then goes into a checkpoint, so that it survives a restart with another program. */
  get isBlocked(): boolean {
    return this.failure !== undefined && this.#isOutvoted;
  }

  /** True if an outvoted state is neither saved nor in a checkpoint. */
  get isOnlyInMemory(): boolean {
    return this.#isOutvoted && this.isPending && this.snapshots.next < this.healthContext.replica.next;
  }

  /** True while a stopping node should wait for an outvoted state to reach the disk. */
  get delaysStop(): boolean {
    return this.isOnlyInMemory && !(this.failure !== undefined && this.snapshots.isDiskSpaceLow);
  }

  /** Returns true if the state may be replaced. Otherwise it is being saved, or that is retried. A small state is saved at once. */
  prepare(): boolean {
    if (!this.#isSettled && this.#running === undefined && !this.isWaitingToRetry) {
      const { archive, next } = this.healthContext.replica;
      const isDisputed = this.#isDisputed;
      this.#running = { next, isDisputed, steps: this.#save(archive as StateArchive, isDisputed) };
      if (this.#step()) this.healthContext.effects.startTimer('save', 0, { kind: Kind.saveStepTimer });
    }
    return this.#isSettled;
  }

  /** Ends the pause after a failed attempt. Call at the start of an operator's repair, because the disk may have room by now. */
  retryNow(): void {
    this.isWaitingToRetry = false;
  }

  assumeSaved(): void {
    this.#settled = { next: this.healthContext.replica.next, isDisputed: true };
  }

  /** Call right before a snapshot replaces the state. */
  beforeInstall(): void {
    const { replica } = this.healthContext;
    // A state machine with `repair` then keeps its own files.
    if (this.#isDisputed && replica.health.isTrusted) replica.setAside();
    this.reset();
  }

  /** Abandons the current attempt, and forgets the earlier ones. */
  reset(): void {
    this.#running?.steps.return('');
    this.#running = this.#settled = this.#failure = undefined;
    this.isWaitingToRetry = false;
  }

  onSaveStepTimer(): void {
    if (this.#running !== undefined && !this.#step()) return;
    if (this.isWaitingToRetry) this.#startRetryTimer();
    // The state may have been outvoted while it was saved as an outdated one.
    else if (this.#isOutvoted) this.prepare();
    this.host.onAttemptEnded();
  }

  onSaveRetryTimer(): void {
    // Another attempt would delay the installation that the operator has allowed.
    if (this.host.mayDiscard()) return this.#startRetryTimer();
    this.isWaitingToRetry = false;
    if (this.#isOutvoted) this.prepare();
  }

  #startRetryTimer(): void {
    this.healthContext.effects.startTimer('saveRetry', RETRY_MS, { kind: Kind.saveRetryTimer });
  }

  get #isOutvoted(): boolean {
    const { state, cause } = this.healthContext.replica.health.current.status;
    return cause === 'outvoted' && state !== 'checking';
  }

  get #isDisputed(): boolean {
    const { status, split } = this.healthContext.replica.health.current;
    return this.#isOutvoted || status.cause === 'tied' || this.host.awaitsRound() || (split.isOpen && status.cause !== 'damaged');
  }

  get #isSettled(): boolean {
    const { archive, next, repair, bytesOnDisk, isValue } = this.healthContext.replica;
    if (archive === undefined || next === 0 || (repair !== undefined && bytesOnDisk !== undefined)) return true;
    // No caller has seen these states, and the first ones suffice as evidence.
    if (this.#isOutvoted && this.healthContext.replica.health.current.repairs.unseen > MAX_SAVED_UNSEEN_STATES) return true;
    if (!this.#isDisputed && !(isValue && archive.isAvailable)) return true;
    // Spec rule "overwrite: the state is saved, or the operator allows its loss"
    if (this.isWaitingToRetry && this.host.mayDiscard()) return true;
    return this.#settled?.next === next && (this.#settled.isDisputed || !this.#isDisputed);
  }

  *#save(archive: StateArchive, isDisputed: boolean): Generator<void, string> {
    const { context, replica } = this.healthContext;
    if (!archive.isAvailable) throw new Error('its storage has no directory for saved states');
    // The snapshot that replaces the state needs space too. An outdated state must also leave room for growth, and for a disputed one.
    const neededBytes = (isDisputed ? 2 : 4) * this.snapshots.estimate;
    if ((context.freeBytes?.() ?? Number.POSITIVE_INFINITY) < neededBytes) throw new Error('the disk is nearly full');
    const state = { next: replica.next, logTime: replica.time, isDisputed, chunks: () => replica.snapshotOfLiveState() };
    return yield* archive.save(state, context.wallClock());
  }

  /** Performs the next step of the running attempt. Returns true if the attempt has ended. */
  #step(): boolean {
    const { context, effects } = this.healthContext;
    const { steps, ...state } = this.#running as Attempt;
    this.progress++;
    try {
      const { done, value: path } = steps.next();
      if (!done) {
        effects.startTimer('save', STEP_PAUSE_MS, { kind: Kind.saveStepTimer });
        return false;
      }
      if (state.isDisputed) context.logger.warn(`this node has saved its state in ${path}`);
      else context.logger.info(`this node catches up from a snapshot, and keeps its outdated state in ${path}`);
      [this.#settled, this.#failure] = [state, undefined];
    } catch (error) {
      this.#onFailure(state, errorFrom(error).message);
    }
    this.#running = undefined;
    return true;
  }

  #onFailure(state: StateId, reason: string): void {
    const { context, replica } = this.healthContext;
    const isDispensable = !state.isDisputed || !replica.archive?.isAvailable;
    if (isDispensable || this.host.mayDiscard()) context.logger.warn(`this node cannot save its state first: ${reason}`);
    else if (this.#failure === undefined)
      context.logger.error(
        `this node cannot save its state, so it keeps it and copies no other: ${reason}. Make room in its data directory. Only if this state is not needed, run "synod repair --from NODE --discard-unsaved"`,
      );
    if (isDispensable) [this.#settled, this.#failure] = [state, undefined];
    else [this.#failure, this.isWaitingToRetry] = [reason, true];
  }
}
