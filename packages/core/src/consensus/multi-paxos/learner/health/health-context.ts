import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Replica } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import { differenceReporter, type ReportDifference } from '../../shared/difference-reporter.js';
import type { MembershipView } from '../../shared/membership-view.js';

/** The objects that all detectors of one learner share, and their connection to the other learners. */
export class HealthContext {
  readonly self: string;
  readonly reportDifference: ReportDifference;
  /** When each other learner last failed to answer a poll in time. */
  readonly timedOutAt = new Map<string, number>();

  constructor(
    readonly context: ActorContext,
    readonly effects: Effects<MultiPaxosMessage>,
    readonly membershipView: MembershipView,
    /** The interval in ms at which unanswered messages are resent. */
    readonly retryMs: number,
    readonly replica: Replica,
    /** Returns true if the disk is so full that a record might never become durable. */
    readonly isDiskLow: () => boolean,
  ) {
    this.self = context.self.node;
    this.reportDifference = differenceReporter(context, effects);
  }

  /** The other learners. */
  get peers(): readonly string[] {
    return this.membershipView.learners.filter((node) => node !== this.self);
  }

  /** True if this node's acceptor is a cluster member, and so delivers chosen entries to this learner. */
  get hasAcceptor(): boolean {
    return this.membershipView.acceptors.includes(this.self);
  }

  sendToLearners(message: MultiPaxosMessage, nodes = this.peers): void {
    for (const node of nodes) this.effects.send(this.context.address('learner', node), message);
  }

  sendToLeaders(message: MultiPaxosMessage): void {
    for (const node of this.membershipView.mayLead) this.effects.send(this.context.address('leader', node), message);
  }

  /** Makes the learner try to execute again in a later turn. */
  wake(): void {
    this.effects.send(this.context.self, { kind: Kind.continueExecution });
  }
}
