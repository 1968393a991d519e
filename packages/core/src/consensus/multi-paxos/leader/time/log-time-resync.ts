import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { emitEvent } from '../../../../status/events.js';
import type { NodeInfoPoller } from '../peers/node-info-poller.js';
import type { Phase2 } from '../phase-2/proposals.js';
import type { ClusterClock } from './cluster-clock.js';
import type { LeaderLogTime } from './leader-log-time.js';

/**
 * Resyncs log time to the wall clocks at an active leader, when an operator confirms that the clocks are correct. Polls the clocks again,
 * since machines may have been suspended after their last report. Then steps log time forward and commits that to the log, so that later
 * leaders continue from there.
 */
export class LogTimeResync {
  #askedAt: number | undefined;
  /** The step in ms by which log time moved forward, and the slot after the entry that records it. */
  #pendingStep: { readonly by: number; readonly end: number } | undefined;

  /** `propose` appends an entry with the current log time, so that the jump to the wall clocks is recorded in the log. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects,
    private readonly peerTracker: { readonly nodeInfo: NodeInfoPoller; readonly clocks: ClusterClock },
    private readonly logTime: LeaderLogTime,
    private readonly phase2: Phase2,
    private readonly propose: () => void,
  ) {}

  /** True while a jump of log time to the wall clocks is waiting for the nodes' clock readings, or for its log entry to be chosen. */
  get isBusy(): boolean {
    return this.#askedAt !== undefined || this.#pendingStep !== undefined;
  }

  start(): void {
    if (this.isBusy) return;
    this.#askedAt = this.context.now();
    this.peerTracker.nodeInfo.pollClocks();
  }

  /** Advances a pending resync. Called on each heartbeat. */
  tick(): void {
    if (this.#askedAt !== undefined) this.#stepForward(this.peerTracker.clocks.timeSince(this.#askedAt));
    if (this.#pendingStep === undefined || this.phase2.commit < this.#pendingStep.end) return;
    const { by } = this.#pendingStep;
    this.#pendingStep = undefined;
    emitEvent(this.effects, { event: 'clocks believed', by });
  }

  #stepForward(wall: number | undefined): void {
    if (wall === undefined) return;
    this.#askedAt = undefined;
    const by = this.logTime.stepForwardTo(wall);
    if (by > 0) this.propose();
    this.#pendingStep = { by, end: by > 0 ? this.phase2.next : 0 };
  }
}
