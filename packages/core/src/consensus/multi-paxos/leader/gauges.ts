import type { ActorContext } from '../../../actor/actor.js';
import { exposeGauges } from '../../../actor/expose-computed-gauges.js';
import { formatBallot } from '../../ballot.js';
import type { LeaderState } from './leader-state.js';
import type { PeerTracker } from './peers/peer-tracker.js';

/** Exposes the leader role's gauges in the node's status, whether or not it is the active leader. */
export const exposeLeaderGauges = (
  { gauges, self }: ActorContext,
  state: LeaderState,
  { truncation, learners, changes }: PeerTracker,
): void =>
  exposeGauges(gauges, {
    phase: () => state.now.phase,
    leader: () => (state.activeLeader ? self.node : state.follower?.leader),
    ballot: () => formatBallot(state.activeLeader?.ballot ?? state.follower?.ballot ?? state.ballots.highest),
    chosen: () => state.commit,
    open: () => state.activeLeader?.phase2.openSlots ?? 0,
    waiting: () => state.activeLeader?.backlog.requests ?? state.forwarding.waiting,
    unforgettableBytes: () => truncation.bytes,
    lease: () => state.activeLeader?.lease,
    logTimeAhead: () => state.activeLeader?.logTime.wallClockOffsetMs,
    executed: () => state.activeLeader && learners.progress,
    mayLead: () => changes.mayLead,
    change: () => state.activeLeader && changes.waitReason(state.activeLeader),
    whyStays: () => state.transferBlockedReason,
  });
