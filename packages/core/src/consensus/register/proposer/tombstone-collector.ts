import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { type Ballot, sameBallot } from '../../ballot.js';
import type { ConfigPhase } from '../../membership/inherited-membership.js';
import { isJointPhase } from '../../membership/reconfiguration-phase-numbering.js';
import type { Closures } from '../client/register-call.js';
import type { EraseTombstoneResponse, ForgetDeletedKeyResponse, RegisterMessage } from '../messages.js';
import { reject } from '../operation.js';
import type { ProposerLog } from './proposer-log.js';

/** Timeout in ms for one step of removing a deleted key's tombstone. After it, that key is postponed and the next key is processed. */
const STEP_TIMEOUT_MS = 2000;

/**
 * The operation that rewrites a tombstone unchanged, as the first step of garbage-collecting it. It is rejected if the key has a value
 * again.
 */
export const SWEEP: Closures = {
  change: (value) => (value === undefined ? undefined : reject('the key is in use')),
  query: () => undefined,
};

/**
 * Callback for the first step of removing a tombstone: rewrites it unchanged until every acceptor has voted for it, and reports the ballot.
 */
export type Sweep = (key: string, deadline: number, done: (result: { readonly ballot: Ballot } | 'in use' | 'not yet') => void) => void;

type DeletionStep =
  | { readonly step: 'sweep' }
  | { readonly step: 'forget'; readonly ballot: Ballot; readonly ages: Map<string, number> }
  | { readonly step: 'erase'; readonly ballot: Ballot; readonly ages: ReadonlyMap<string, number>; readonly gone: Map<string, boolean> };

/**
 * Tombstone garbage collection: removes the tombstones of deleted keys, one key at a time. (`RULES.md` §3.5)
 *
 * - (b) Every acceptor votes for the tombstone.
 * - (c) Every proposer forgets its state for the key and raises its age, so that its earlier messages are refused from then on.
 * - (d, e) Every acceptor records the new ages, and erases the key if it still holds that tombstone.
 *
 * An unreachable node only delays the removal. Every step may be repeated; after a restart, the removal starts again at (b).
 */
export class TombstoneCollector {
  /**
   * The deleted keys whose tombstones are waiting to be removed. Includes the key being processed if it is deleted again in the meantime.
   */
  readonly #queue: Set<string>;
  #key: string | undefined;
  #deletionStep: DeletionStep = { step: 'sweep' };
  /**
   * The members of the reconfiguration phase in which the current tombstone removal began. All these proposers and acceptors must take
   * part.
   */
  #configPhase: ConfigPhase | undefined;
  #stepDeadline = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    private readonly term: () => ConfigPhase | undefined,
    private readonly retryMs: number,
    private readonly log: ProposerLog,
    private readonly sweep: Sweep,
  ) {
    this.#queue = new Set(log.keysToDelete);
  }

  /**
   * Starts removing the next deleted key's tombstone, unless a removal is in progress. Called when a delete call ends, and at startup to
   * resume unfinished removals.
   */
  start(): void {
    const [key] = this.#queue;
    if (this.#key !== undefined || key === undefined) return;
    const term = this.term();
    // Remove no tombstones during a membership change. Phase 1 still reads from the old acceptors, which may hold the key's value from
    // before the deletion but can no longer vote for the tombstone.
    if (term === undefined || isJointPhase(term.number)) return this.#scheduleTick(STEP_TIMEOUT_MS / 2);
    this.#queue.delete(key);
    this.#key = key;
    this.#configPhase = term;
    this.#enterStep({ step: 'sweep' });
    this.sweep(key, this.#stepDeadline, (result) => {
      if (key !== this.#key || this.#deletionStep.step !== 'sweep') return;
      if (result === 'in use') this.#finish(key);
      else if (result === 'not yet') this.#postpone(key);
      else this.#enterStep({ step: 'forget', ballot: result.ballot, ages: new Map() });
    });
  }

  /**
   * Restarts the current tombstone removal after a membership change, because all the new proposers and acceptors must take part from the
   * first step.
   */
  restart(): void {
    if (this.#key !== undefined) this.#postpone(this.#key);
  }

  /**
   * Persists that the tombstone about to be written for `key` must be removed later. The removal cannot overtake that write, because
   * operations on one key run in order.
   */
  schedule(key: string): void {
    this.log.addPendingDeletion(key);
    this.#queue.add(key);
  }

  onForgetReply(node: string, { key, ballot, age }: ForgetDeletedKeyResponse): void {
    const step = this.#deletionStep;
    if (key !== this.#key || step.step !== 'forget' || !sameBallot(step.ballot, ballot)) return;
    step.ages.set(node, age);
    if (!this.#configPhase?.proposers.every((proposer) => step.ages.has(proposer))) return;
    this.#enterStep({ step: 'erase', ballot, ages: step.ages, gone: new Map() });
  }

  onEraseReply(node: string, { key, ballot, gone }: EraseTombstoneResponse): void {
    const step = this.#deletionStep;
    if (key !== this.#key || step.step !== 'erase' || !sameBallot(step.ballot, ballot)) return;
    step.gone.set(node, gone);
    if (!this.#configPhase?.quorum.members.every((acceptor) => step.gone.has(acceptor))) return;
    // If an acceptor did not erase the key, the key was read or written in the meantime. Retry later, to find out whether it is still
    // deleted.
    if ([...step.gone.values()].every(Boolean)) this.#finish(key);
    else this.#postpone(key);
  }

  /** Called by the timer. Starts the next removal, resends the current step, or postpones a key that has timed out. */
  tick(): void {
    if (this.#key === undefined) return this.start();
    if (this.context.now() >= this.#stepDeadline) this.#postpone(this.#key);
    else {
      this.#sendRequests();
      this.#scheduleTick(this.retryMs);
    }
  }

  #enterStep(step: DeletionStep): void {
    this.#deletionStep = step;
    this.#stepDeadline = this.context.now() + STEP_TIMEOUT_MS;
    this.#sendRequests();
    this.#scheduleTick(this.retryMs);
  }

  #sendRequests(): void {
    const step = this.#deletionStep;
    const key = this.#key as string;
    const { context, effects } = this;
    if (step.step === 'forget')
      for (const node of this.#configPhase?.proposers ?? [])
        if (!step.ages.has(node)) effects.send(context.address('proposer', node), { kind: 'forget', key, ballot: step.ballot });
    if (step.step !== 'erase') return;
    const ages = [...step.ages].map(([node, age]) => ({ node, age }));
    for (const node of this.#configPhase?.quorum.members ?? [])
      if (!step.gone.has(node)) effects.send(context.address('acceptor', node), { kind: 'erase', key, ballot: step.ballot, ages });
  }

  #finish(key: string): void {
    if (!this.#queue.has(key)) this.log.removePendingDeletion(key);
    this.#key = undefined;
    this.#scheduleTick(1);
  }

  #postpone(key: string): void {
    this.#queue.add(key);
    this.#key = undefined;
    this.#scheduleTick(STEP_TIMEOUT_MS / 2);
  }

  #scheduleTick(ms: number): void {
    this.effects.startTimer('deletion', ms, { kind: 'deletionTimer' });
  }
}
