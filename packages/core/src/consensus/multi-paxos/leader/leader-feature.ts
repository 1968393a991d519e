import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { MultiPaxosMessage, Request } from '../messages.js';
import type { MembershipView } from '../shared/membership-view.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import type { Placement } from '../shared/role-placement.js';
import type { LogTruncationPolicy } from './log-truncation-policy.js';

/*
 * The interface between an active leader and its features. The leader knows no specific feature: it calls the hooks below on its
 * features, in the order in which `leader/leader-components.ts` lists them. Messages to a feature are routed directly to it.
 */

/** The services that an active leader provides to its features (`LeaderFeature`), such as disk backpressure. */
export interface LeaderContext {
  readonly context: ActorContext;
  readonly effects: Effects<MultiPaxosMessage>;
  readonly options: MultiPaxosOptions;
  /** The role assignment under the leader's ballot. */
  readonly placement: Placement;
  readonly membershipView: MembershipView;
  readonly truncation: LogTruncationPolicy;
  /** The commit index: all slots below it are chosen. */
  readonly commit: number;
  /** Proposes an internal entry, one that no client requested. Returns its slot, or undefined if the leader may not write yet. */
  write(entry: (time: number, firstBallot: string | undefined) => Entry): number | undefined;
}

/**
 * A feature of an active leader, such as disk backpressure. A new instance is created for each ballot, so no state needs
 * resetting. All hooks are optional, because some features only handle messages.
 */
export type LeaderFeature = object & {
  /** If it returns false, the proposer gets a `busy` reply, and retries shortly. */
  acceptsRequest?(request: Request): boolean;
  /** Called before each heartbeat is sent. `alive` holds the acceptors that responded recently. */
  onHeartbeat?(alive: ReadonlySet<string>): void;
  /**
   * True if the feature has work to do on each heartbeat, which keeps the leader from stopping its heartbeats while the group is idle.
   */
  readonly isBusy?: boolean;
};

export type LeaderFeatureClass<Feature extends LeaderFeature = LeaderFeature> = new (leader: LeaderContext) => Feature;
