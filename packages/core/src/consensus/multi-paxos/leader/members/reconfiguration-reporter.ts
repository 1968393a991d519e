import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { emitEvent } from '../../../../status/events.js';

/** Time in ms that a reconfiguration must wait for the same condition before an event is emitted. Most steps take less. */
const SLOW_RECONFIGURATION_MS = 1000;

/** Reports to operators the condition that a slow reconfiguration is waiting for. */
export class ReconfigurationReporter {
  #waits: { readonly what: string; readonly since: number; isReported: boolean } | undefined;

  constructor(
    private readonly context: Pick<ActorContext, 'now'>,
    private readonly effects: Effects,
  ) {}

  /** Called with each heartbeat. `waitsFor` is undefined if no change is in progress. */
  reportIfStalled(waitsFor: string | undefined): void {
    // Strip the numbers from the reason for waiting, so that a changing count of missing slots does not look like a new reason.
    const what = waitsFor?.replace(/\d+/g, '');
    const now = this.context.now();
    if (this.#waits?.what !== what) this.#waits = what === undefined ? undefined : { what, since: now, isReported: false };
    if (waitsFor === undefined || this.#waits?.isReported !== false || now - this.#waits.since < SLOW_RECONFIGURATION_MS) return;
    this.#waits.isReported = true;
    emitEvent(this.effects, { event: 'change waits', reason: waitsFor });
  }
}
