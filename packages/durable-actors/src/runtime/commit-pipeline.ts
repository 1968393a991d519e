import type { ActorId } from '../actor-id.js';
import { maxJsonBytes } from '../format.js';
import type { StoredState } from '../registered-class.js';
import type { Commit, OperationResult, VersionToken } from '../store/commands.js';
import type { Claim } from './claim.js';
import type { RuntimeContext } from './runtime-context.js';

/** The actor as this host believes it to be, including the turns whose commits are in flight. */
export interface SpeculativeState {
  readonly writer: number;
  token: VersionToken;
  stored: StoredState | undefined;
  /** The turns without effects that saw the last commit, while that is in flight. Each learns whether it has committed. */
  readers: ((hasCommitted: boolean) => void)[] | undefined;
}

export interface CommitListener {
  /** Returns true to submit a commit again that the log has not confirmed. */
  shouldResubmit?: ((error: Error) => boolean) | undefined;
  onEnd(result: OperationResult | Error): void;
}

/** Max size of an actor's commits in flight, as bounded by `maxJsonBytes`, at which its next turn still starts. */
const MAX_PIPELINED_BYTES = 4 * 1024 * 1024;
const RESUBMIT_DELAY_MS = 500;

/**
 * The commits of one actor on one host. Reads the actor from the local replica, and lets each turn see the effects of the previous one
 * before they have committed. Compare-and-set rejects all commits that follow a failed one.
 */
export class CommitPipeline {
  /** Undefined until the actor is loaded, and after a commit has failed. */
  state: SpeculativeState | undefined;
  #bytes = 0;
  /** The replica is of no use until it has applied this many commands, which include the last commit. */
  #requiredCommands = 0;

  constructor(
    private readonly context: RuntimeContext,
    private readonly actor: ActorId,
  ) {}

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  get isFull(): boolean {
    return this.#bytes > MAX_PIPELINED_BYTES;
  }

  /** True if the local replica includes all commits of this pipeline. */
  get isReplicaCurrent(): boolean {
    return this.#bytes === 0 && this.context.replica.tables.appliedCommands >= this.#requiredCommands;
  }

  /** Notes that the local replica is current once it has applied this many commands. */
  requireCommands(count: number): void {
    this.#requiredCommands = Math.max(this.#requiredCommands, count);
  }

  /** Notes that the local replica has caught up with the log, while no commit was in flight. */
  onReplicaCaughtUp(): void {
    this.#requiredCommands = 0;
  }

  /** Returns true if it has read the actor from the replica. */
  reloadIfChanged(): boolean {
    const { actors } = this.context.replica.tables;
    if (!this.isReplicaCurrent || (this.state !== undefined && actors.isCurrent(this.actor, this.state.token))) return false;
    const { writer, revision, state } = actors.get(this.actor);
    this.state = this.newState({ writer, revision }, state);
    return true;
  }

  newState(token: VersionToken, stored: StoredState | undefined): SpeculativeState {
    const { random } = this.context;
    // A random integer from 1 to 2^52.
    const writer = (random.uint32() >>> 12) * 2 ** 32 + random.uint32() + 1;
    return { writer, token, stored, readers: undefined };
  }

  /** Submits the commit of a turn that ran on `state`, and advances that. `effectBytes` bounds the size of its messages and timers. */
  submit(state: SpeculativeState, commit: Commit, effectBytes: number, listener: CommitListener): void {
    const { store, scheduler } = this.context;
    const characters = this.actor.length + (commit.state?.length ?? 0) + commit.outcome.length + (commit.message?.key.length ?? 0);
    const bytes = effectBytes + maxJsonBytes(characters);
    const readers: SpeculativeState['readers'] = [];
    state.token = { writer: state.writer, revision: state.token.revision + 1 };
    state.stored = commit.state ?? (commit.deletes ? undefined : state.stored);
    state.readers = readers;
    this.#bytes += bytes;
    const onEnd = (result: OperationResult | Error, appliedCommands: number): void => {
      if (result instanceof Error && listener.shouldResubmit?.(result)) {
        const resubmit = () => (listener.shouldResubmit?.(result) ? store.queueOperation(commit, bytes, onEnd) : onEnd(result, 0));
        return void scheduler.schedule(resubmit, RESUBMIT_DELAY_MS);
      }
      const isDone = result === 'done';
      this.#bytes -= bytes;
      this.requireCommands(appliedCommands);
      if (!isDone) this.state = undefined;
      if (state.readers === readers) state.readers = undefined;
      listener.onEnd(result);
      for (const reader of readers) reader(isDone);
    };
    store.queueOperation(commit, bytes, onEnd);
  }

  /** Finds out with a linearizable read whether the state that a turn without effects saw was current. */
  confirmRead(state: SpeculativeState, claim: Claim | undefined, onEnd: (verdict: 'current' | 'stale' | 'unknown') => void): void {
    const { store, replica } = this.context;
    const { token, writer, readers } = state;
    const onBarrier = (isReplicaCurrent: boolean): void => {
      const { actors } = replica.tables;
      if (claim?.isExclusive) {
        if (isReplicaCurrent) onEnd(claim.isHolder ? 'current' : 'stale');
        else claim.confirm((holds) => onEnd(holds ? 'current' : 'unknown'));
      } else if (!isReplicaCurrent) onEnd('unknown');
      // The actor must still have the token that the turn saw, or a later one of the same writer.
      // Spec rule "reply: the state that the turn saw is current"
      else onEnd(actors.isCurrent(this.actor, token) || actors.get(this.actor).writer === writer ? 'current' : 'stale');
    };
    // Spec rule "reply: the earlier turns have committed"
    if (readers === undefined) store.queueReadBarrier(onBarrier);
    else readers.push((hasCommitted) => (hasCommitted ? store.queueReadBarrier(onBarrier) : onEnd('stale')));
  }
}
