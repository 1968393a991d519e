import type { ActorContext } from '../../../actor/actor.js';
import { exposeGauges } from '../../../actor/expose-computed-gauges.js';
import { formatBallot } from '../../ballot.js';
import type { LeaderState } from './leader-state.js';
import type { PeerTracker } from './peer-tracker.js';

/** Exposes the leader role's gauges in the node's status, whether or not it is the active leader. */
export const exposeLeaderGauges = (
  { gauges, self }: ActorContext,
  state: LeaderState,
  { truncation, learners, changes }: PeerTracker,
): void =>
  exposeGauges(gauges, {
    phase: () => state.now.phase,
    leader: () => (state.leading ? self.node : state.following?.leader),
    ballot: () => formatBallot(state.leading?.ballot ?? state.following?.ballot ?? state.ballots.highest),
    chosen: () => state.commit,
    open: () => state.leading?.phase2.openSlots ?? 0,
    waiting: () => state.leading?.backlog.requests ?? state.forwarding.waiting,
    unforgettableBytes: () => truncation.bytes,
    lease: () => state.leading?.lease,
    logTimeAhead: () => state.leading?.logTime.ahead,
    executed: () => state.leading && learners.progress,
    mayLead: () => changes.mayLead,
    change: () => state.leading && changes.waitsFor(state.leading),
    whyStays: () => state.whyStays,
  });
