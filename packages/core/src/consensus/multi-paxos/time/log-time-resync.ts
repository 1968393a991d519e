import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { LogTimeResynced } from '../../../wiring/protocol.js';
import type { PeerTracker } from '../leader/peer-tracker.js';
import type { Phase2 } from '../leader/phase-2/phase-2.js';
import type { LeaderTime } from './log-time.js';

/**
 * Resyncs log time to the wall clocks at an active leader, when an operator confirms that the clocks are correct. Polls the clocks again,
 * since machines may have been suspended after their last report. Then steps log time forward and commits that to the log, so that later
 * leaders continue from there.
 */
export class LogTimeResync {
  #askedAt: number | undefined;
  /** The step in ms by which log time moved forward, and the slot after the entry that records it. */
  #set: { readonly by: number; readonly end: number } | undefined;

  /** `propose` writes the current log time to the log. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects,
    private readonly known: Pick<PeerTracker, 'facts' | 'clocks'>,
    private readonly logTime: LeaderTime,
    private readonly phase2: Phase2,
    private readonly propose: () => void,
  ) {}

  /** True while a resync is waiting for other nodes. */
  get isBusy(): boolean {
    return this.#askedAt !== undefined || this.#set !== undefined;
  }

  ask(): void {
    if (this.isBusy) return;
    this.#askedAt = this.context.now();
    this.known.facts.askClocks();
  }

  /** Advances a pending resync. Called on each heartbeat. */
  look(): void {
    if (this.#askedAt !== undefined) this.#setForward(this.known.clocks.timeSince(this.#askedAt));
    if (this.#set === undefined || this.phase2.commit < this.#set.end) return;
    const { by } = this.#set;
    this.#set = undefined;
    this.effects.notify({ event: 'clocks believed', by } satisfies LogTimeResynced);
  }

  #setForward(wall: number | undefined): void {
    if (wall === undefined) return;
    this.#askedAt = undefined;
    const by = this.logTime.believe(wall);
    if (by > 0) this.propose();
    this.#set = { by, end: by > 0 ? this.phase2.next : 0 };
  }
}
