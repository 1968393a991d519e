import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { MemberChanges } from '../members/member-changes.js';
import type { Roster } from '../members/roster.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { MultiPaxosOptions } from '../options.js';
import { Truncation } from '../snapshots/truncation.js';
import { ClusterClock } from '../time/cluster-clock.js';
import { VersionTracker } from '../versions/version-tracker.js';
import { LearnerTracker } from './learner-tracker.js';
import { NodeInfoPoller } from './node-info-poller.js';
import { Peers } from './peers.js';

/** Everything that the leader role tracks about other nodes, whether or not it is the active leader. */
export class PeerTracker {
  readonly learners: LearnerTracker;
  readonly truncation: Truncation;
  readonly facts: NodeInfoPoller;
  readonly clocks: ClusterClock;
  readonly programs: VersionTracker;
  readonly changes: MemberChanges;

  constructor(
    context: ActorContext,
    effects: Effects<MultiPaxosMessage>,
    readonly roster: Roster,
    options: MultiPaxosOptions,
  ) {
    const { learners, needed } = roster.snapshots;
    const peers = new Peers();
    this.learners = new LearnerTracker(context, effects, roster, peers);
    this.truncation = new Truncation(learners, needed, options.tail, options.logBytes);
    this.facts = new NodeInfoPoller(context, effects, roster, peers);
    this.clocks = new ClusterClock(context, effects, roster, peers);
    this.programs = new VersionTracker(context, roster, peers);
    this.changes = new MemberChanges(context, effects, roster, this.learners, this.facts, options, peers);
  }
}
