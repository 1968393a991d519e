import type { RuntimeContext } from '../context/runtime-context.js';
import type { ActorId } from '../encoding/actor-id.js';
import { maxJsonBytes } from '../encoding/format.js';
import { ActorView } from '../state/actor-view.js';
import type { Commit, KeyUse, OperationResult } from '../store/commands.js';
import type { Claim } from './claim.js';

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
  view: ActorView | undefined;
  #bytes = 0;
  /** The replica is of no use until it has applied this many commands, which include the last commit. */
  #requiredCommands = 0;
  /** The ids of the idempotency keys of the commits in flight. */
  #keys: Set<string> | undefined;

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

  hasKey({ id }: KeyUse): boolean {
    return this.#keys?.has(id) === true;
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
    // Spec rule "reload: no commit is in flight"
    // Spec rule "reload: the replica has executed the earlier commits"
    if (!this.isReplicaCurrent || (this.view !== undefined && actors.isCurrent(this.actor, this.view.token))) return false;
    this.view = new ActorView(this.context, this.actor);
    return true;
  }

  /** Submits the commit of a turn that ran on `view`, and advances that. `effectBytes` bounds the size of its other effects than the state. */
  submit(view: ActorView, commit: Commit, effectBytes: number, listener: CommitListener): void {
    const { store, scheduler } = this.context;
    const characters = this.actor.length + (commit.state?.length ?? 0) + commit.outcome.length + (commit.message?.key.length ?? 0);
    const bytes = effectBytes + maxJsonBytes(characters);
    const readers = view.advance(commit);
    this.#bytes += bytes;
    if (commit.idempotency !== undefined) (this.#keys ??= new Set()).add(commit.idempotency.id);
    const onEnd = (result: OperationResult | Error, appliedCommands: number): void => {
      if (result instanceof Error && listener.shouldResubmit?.(result)) {
        const resubmit = () => (listener.shouldResubmit?.(result) ? store.queueOperation(commit, bytes, onEnd) : onEnd(result, 0));
        return void scheduler.schedule(resubmit, RESUBMIT_DELAY_MS);
      }
      const isDone = result === 'done';
      this.#bytes -= bytes;
      if (commit.idempotency !== undefined) this.#keys?.delete(commit.idempotency.id);
      this.requireCommands(appliedCommands);
      // Spec rule "start: no commit has failed since the load"
      if (!isDone) this.view = undefined;
      if (view.readers === readers) view.readers = undefined;
      listener.onEnd(result);
      for (const reader of readers) reader(isDone);
    };
    store.queueOperation(commit, bytes, onEnd);
  }

  /** Finds out with a linearizable read whether the state that a turn without effects saw was current. */
  confirmRead(view: ActorView, claim: Claim | undefined, onEnd: (verdict: 'current' | 'stale' | 'unknown') => void): void {
    const { store, replica } = this.context;
    const { token, writer, readers } = view;
    const onBarrier = (isReplicaCurrent: boolean): void => {
      const { actors } = replica.tables;
      // Spec rule "confirmRead: a read shows that the claim still holds"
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
