import type { RuntimeContext } from '../context/runtime-context.js';
import type { ActorId } from '../encoding/actor-id.js';
import { encodeFailure } from '../encoding/outcome.js';
import type { KeyUse } from '../store/commands.js';
import { isKeyFree } from '../store/idempotency-rules.js';
import { isTooLarge } from '../turns/turn-outcomes.js';
import { CRASHES_TO_ISOLATE, type TurnPolicy } from '../turns/turn-policy.js';
import { type INBOX, invocationOf, isCall, MAX_BATCH_TURNS, type Work, type WorkQueue } from '../turns/work-queue.js';
import { Claim } from './claim.js';
import type { CommitPipeline } from './commit-pipeline.js';

/** The parts of an activation that its components share. */
export interface ActivationParts {
  readonly context: RuntimeContext;
  readonly actor: ActorId;
  readonly policy: TurnPolicy;
  readonly queue: WorkQueue;
  readonly pipeline: CommitPipeline;
  /** Lets the activation start its next turns in the next flush. */
  wake(): void;
}

/** Decides when one actor on one host gets a claim, how long it keeps it, and when it releases it. */
export class ClaimKeeper {
  /** The claim that has been requested, and is not being released. */
  current: Claim | undefined;
  /** True from a conflict until the next claim. */
  #isContended = false;
  #maxTurnsPerClaim = MAX_BATCH_TURNS;
  /** The claim that was requested for a running turn of version 1, until it is granted. */
  #adopting: Claim | undefined;
  /** Set while a turn that has ended waits for the result of that request. */
  #onAdoptionResult: (() => void) | undefined;

  /** `onChange` is called when the actor gets a claim, and when it gives that up. */
  constructor(
    private readonly parts: ActivationParts,
    private readonly onChange: (hasClaim: boolean) => void,
  ) {}

  /** Returns true if even a synchronous turn needs a claim. */
  isRequiredFor(work: Work): boolean {
    const { policy } = this.parts;
    if (this.#isContended || policy.isSuspect(work) || policy.isClaimedElsewhere) return true;
    return isCall(work) && work.idempotency !== undefined && !this.#mayCommitTake(work.idempotency);
  }

  /** Returns true if a commit will probably find a key free. The store decides that, and this only avoids running a method in vain. */
  #mayCommitTake(key: KeyUse): boolean {
    const { replica, store } = this.parts.context;
    // Nodes of 0.14 would execute such a commit without checking the key's reservation or budget.
    return replica.usesLogFormat12 && !this.parts.pipeline.hasKey(key) && isKeyFree(replica.tables, key, store.pendingOperations);
  }

  /** Claims the actor for the next turn. If that is synchronous, the claim also names those that follow, so that they are pipelined. */
  request(first: Work, crashes: number): void {
    const { context, actor, policy, queue, wake } = this.parts;
    const canShare = (work: Work): boolean =>
      crashes < CRASHES_TO_ISOLATE && policy.isSynchronous(work) && policy.crashesOf(work) <= crashes;
    const batch = queue.nextBatch(this.#maxTurnsPerClaim, canShare);
    const claim = new Claim(context, actor, batch, crashes, {
      onConfirm: wake,
      onRefusal: (error) => {
        this.forget();
        if (isTooLarge(error) && batch.length > 1) this.#maxTurnsPerClaim = batch.length >> 1;
        else {
          queue.pauseInbox();
          queue.decline(error && encodeFailure(error));
        }
        wake();
      },
    });
    // The first attempt of a retried call may still arrive. Only the replica of a new grant is sure to show that the call has ended.
    // Spec rule "start: the claim of a retry is not kept"
    claim.isClosing ||= policy.needsNewClaim(first) || policy.isTask;
    [this.current, this.#isContended] = [claim, false];
    this.onChange(true);
  }

  /** Gives a claim in the log to a turn that began in version 1 of the store, so that no other host starts it again. Call while it runs. */
  adopt(work: Work): void {
    const { context, actor, wake } = this.parts;
    if (this.current?.isExclusive !== false || context.store.session === undefined) return;
    this.#adopting ??= new Claim(context, actor, [work], 0, {
      onConfirm: () => {
        this.#onAdoptionResult?.();
        wake();
      },
      onRefusal: () => {
        this.#adopting = undefined;
        this.#onAdoptionResult?.();
      },
    });
    if (this.#adopting.tryGrant()) this.#completeAdoption(this.#adopting);
  }

  /** Calls `commit` once the turn that has just ended can name its adopted claim. Without that, it would conflict with the claim. */
  afterAdoption(commit: () => void): void {
    const claim = this.#adopting;
    this.#onAdoptionResult = claim?.isRequested ? () => this.afterAdoption(commit) : undefined;
    if (claim?.isRequested) return;
    if (claim !== undefined) this.#completeAdoption(claim);
    commit();
  }

  #completeAdoption(claim: Claim): void {
    [this.current, this.#adopting] = [claim, undefined];
    claim.isAdopted = true;
    claim.turns.clear();
    this.close();
  }

  /** Returns true if the claim is granted now. The actor and its messages have then been read again. */
  acceptGrant(claim: Claim): boolean {
    const { pipeline, queue } = this.parts;
    if (!pipeline.isEmpty || !claim.tryGrant()) return false;
    pipeline.onReplicaCaughtUp();
    // Spec rule "grant: the state is reloaded from that replica"
    pipeline.reloadIfChanged();
    queue.readMessages(claim.isForMessages ? Math.max(1, queue.messages.length) : 0);
    return true;
  }

  /** Returns true if a claim is still of use when this is the next work. */
  covers(claim: Claim, work: Work | typeof INBOX | undefined): boolean {
    if (claim.turns.size > 0) return typeof work === 'object' && claim.turns.has(invocationOf(work).id);
    // Spec rule "start: a retry gets a new claim"
    return this.mayKeep(claim) && !(typeof work === 'object' && this.parts.policy.needsNewClaim(work));
  }

  mayKeep(claim: Claim): boolean {
    const { context, policy } = this.parts;
    return !claim.isClosing && context.directory.isServing && !policy.isClaimedElsewhere;
  }

  /** Lets no further turn start under the current claim, apart from those that it names. */
  close(): void {
    if (this.current !== undefined) this.current.isClosing = true;
  }

  /** Notes that a turn saw stale state. The next one gets a new claim, so it cannot lose again. */
  onConflict(): void {
    this.#isContended = true;
    if (this.current?.isGranted) this.close();
  }

  /** Closes a kept claim under which no async turn has run since the last tick. */
  tick(): void {
    const claim = this.current;
    if (claim === undefined) return;
    claim.checkReplica();
    if (claim.turns.size + claim.reads === 0 && !claim.isInUse) this.close();
    claim.isInUse = false;
    this.parts.wake();
  }

  /** Returns false while commits or reads still rely on the claim. */
  release(claim: Claim): boolean {
    if (!this.parts.pipeline.isEmpty || claim.reads > 0) return false;
    this.forget();
    claim.release();
    return true;
  }

  forget(): void {
    this.#adopting?.release();
    this.#adopting = undefined;
    this.current = undefined;
    this.onChange(false);
  }
}
