import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { NodeHeartbeatTimeout, NodeReturned } from '../../../../wiring/protocol.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage, ProgressReport } from '../../messages.js';
import type { Leadership } from '../leadership.js';

/** Handles the events that end a group's quiescence, the idle period in which node heartbeats replace the leader's heartbeats. */
export class QuiescenceHandler {
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly leader: Pick<Leadership, 'activeLeader' | 'follower'>,
  ) {}

  /** Ends quiescence, because another role doubts that there is a leader. */
  onEndQuiescence(): void {
    (this.leader.activeLeader ?? this.leader.follower)?.endQuiescence();
  }

  onNodeReturned(message: NodeReturned): void {
    this.leader.activeLeader?.heartbeats.onNodeReturned(message);
  }

  onProgressReport({ applied }: ProgressReport, { node }: Address): void {
    this.leader.activeLeader?.heartbeats.onProgressReport(node, applied);
  }

  /** Ends quiescence if the silent node is the leader, or if the leader has no quorum without it. */
  onNodeHeartbeatTimeout({ node, at }: NodeHeartbeatTimeout): void {
    const { activeLeader, follower } = this.leader;
    if (activeLeader !== undefined) activeLeader.heartbeats.endQuiescenceIfQuorumLost();
    // Wake the quiesced leader: if only its node heartbeats are late, it responds before any node campaigns.
    else if (follower?.nodeSilent(node, at)) this.effects.send(this.context.address('leader', node), { kind: Kind.endQuiescence });
  }
}
