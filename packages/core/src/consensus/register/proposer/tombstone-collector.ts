import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { type Ballot, sameBallot } from '../../ballot.js';
import { isJointPhase } from '../../membership/config-phase.js';
import type { ConfigPhase } from '../../membership/phase-members.js';
import type { Closures } from '../client/calls.js';
import type { EraseResponse, ForgetResponse, RegisterMessage } from '../messages.js';
import { reject } from '../operation.js';
import type { ProposerLog } from './proposer-log.js';

/** Timeout in ms for one step of a deletion, after which the key is postponed in favour of the next. */
const STEP_TIMEOUT_MS = 2000;

/** The operation that rewrites a tombstone unchanged. */
export const SWEEP: Closures = {
  change: (value) => (value === undefined ? undefined : reject('the key is in use')),
  query: () => undefined,
};

/** Makes the proposer rewrite the tombstone unchanged, so that every acceptor votes for it. */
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
  /** The keys waiting for removal. Includes the current key if it is deleted again in the meantime. */
  readonly #queue: Set<string>;
  #key: string | undefined;
  #deletionStep: DeletionStep = { step: 'sweep' };
  /** The term in which the current removal was started. */
  #configPhase: ConfigPhase | undefined;
  #until = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    private readonly term: () => ConfigPhase | undefined,
    private readonly retry: number,
    private readonly log: ProposerLog,
    private readonly sweep: Sweep,
  ) {
    this.#queue = new Set(log.deleting);
  }

  /**
   * Starts removing the next key, unless a removal is in progress. Called when a tombstone is chosen, and at startup for unfinished
   * removals.
   */
  begin(): void {
    this.#next();
  }

  /** Restarts the current removal after a term change, because all the new proposers and acceptors must take part from the first step. */
  beginAnew(): void {
    if (this.#key !== undefined) this.#putOff(this.#key);
  }

  /**
   * Durably schedules the removal of a tombstone that is about to be written for `key`. If the removal starts before the tombstone is
   * chosen, its sweep waits for that, as for any earlier operation on the key.
   */
  expect(key: string): void {
    this.log.toDelete(key);
    this.#queue.add(key);
  }

  forgotten(node: string, { key, ballot, age }: ForgetResponse): void {
    const step = this.#deletionStep;
    if (key !== this.#key || step.step !== 'forget' || !sameBallot(step.ballot, ballot)) return;
    step.ages.set(node, age);
    if (!this.#configPhase?.proposers.every((proposer) => step.ages.has(proposer))) return;
    this.#take({ step: 'erase', ballot, ages: step.ages, gone: new Map() });
  }

  erased(node: string, { key, ballot, gone }: EraseResponse): void {
    const step = this.#deletionStep;
    if (key !== this.#key || step.step !== 'erase' || !sameBallot(step.ballot, ballot)) return;
    step.gone.set(node, gone);
    if (!this.#configPhase?.quorum.members.every((acceptor) => step.gone.has(acceptor))) return;
    // If an acceptor did not erase the key, it was read or written in the meantime. The next sweep finds out which.
    if ([...step.gone.values()].every(Boolean)) this.#done(key);
    else this.#putOff(key);
  }

  /** Called by the timer. Starts the next removal, resends the current step, or postpones a key that has timed out. */
  tick(): void {
    if (this.#key === undefined) return this.#next();
    if (this.context.now() >= this.#until) this.#putOff(this.#key);
    else {
      this.#ask();
      this.#tickIn(this.retry);
    }
  }

  #next(): void {
    const [key] = this.#queue;
    if (this.#key !== undefined || key === undefined) return;
    const term = this.term();
    // Wait during a key migration: an acceptor that still counts may hold an older state, but no longer votes.
    if (term === undefined || isJointPhase(term.number)) return this.#tickIn(STEP_TIMEOUT_MS / 2);
    this.#queue.delete(key);
    this.#key = key;
    this.#configPhase = term;
    this.#take({ step: 'sweep' });
    this.sweep(key, this.#until, (result) => {
      if (key !== this.#key || this.#deletionStep.step !== 'sweep') return;
      if (result === 'in use') this.#done(key);
      else if (result === 'not yet') this.#putOff(key);
      else this.#take({ step: 'forget', ballot: result.ballot, ages: new Map() });
    });
  }

  #take(step: DeletionStep): void {
    this.#deletionStep = step;
    this.#until = this.context.now() + STEP_TIMEOUT_MS;
    this.#ask();
    this.#tickIn(this.retry);
  }

  #ask(): void {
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

  #done(key: string): void {
    if (!this.#queue.has(key)) this.log.deleted(key);
    this.#key = undefined;
    this.#tickIn(1);
  }

  #putOff(key: string): void {
    this.#queue.add(key);
    this.#key = undefined;
    this.#tickIn(STEP_TIMEOUT_MS / 2);
  }

  #tickIn(ms: number): void {
    this.effects.startTimer('deletion', ms, { kind: 'deletionTimer' });
  }
}
