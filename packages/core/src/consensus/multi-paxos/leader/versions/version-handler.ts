import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import { Kind } from '../../messages/kinds.js';
import type { InitialStateRequest, MultiPaxosMessage, NodeInfoResponse, SwitchFormat, VersionSupported } from '../../messages.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import type { LeaderHooks, Leadership } from '../leadership.js';
import type { PeerTracker } from '../peer-tracker.js';

/** Handles the leader role's messages about the log's format, and about the state machine's version and initial state. */
export class VersionHandler {
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly options: Pick<MultiPaxosOptions, 'format'>,
    private readonly leader: Leadership,
    private readonly peers: PeerTracker,
    private readonly hooks: Pick<LeaderHooks, 'membershipView'>,
  ) {}

  onNodeInfoResponse(response: NodeInfoResponse, { node }: Address): void {
    const { nodeInfo, clocks, versions } = this.peers;
    nodeInfo.onNodeInfo(node, response);
    clocks.onClockReport(node);
    this.leader.activeLeader?.barrier.chooseFormat(versions);
  }

  onVersionSupported(program: VersionSupported, { node }: Address): void {
    const { versions, executors } = this.peers;
    versions.record(node, program);
    executors.migrationMs = Math.max(executors.migrationMs, program.trialMs ?? 0);
    if (!versions.waitsForOperator) this.leader.activeLeader?.activateVersion();
  }

  /** Proposes a learner's new fields, or else this node's initial state, unless its own learner may have moved on from it. */
  onInitialStateRequest({ fields }: InitialStateRequest, { node }: Address): void {
    const own = this.context.self.node;
    if (fields === undefined && node !== own && this.hooks.membershipView().runsRole(own, 'learner')) return;
    this.leader.activeLeader?.endQuiescence();
    if (fields === undefined) this.leader.activeLeader?.barrier.proposeInitialState();
    else this.leader.activeLeader?.barrier.proposeFields(fields);
  }

  /** Handles a request to upgrade the log's format. Replies immediately; the proposer retries until the log has the format. */
  onSwitchFormat(request: SwitchFormat): void {
    const { activeLeader, forwarding } = this.leader;
    if (activeLeader === undefined) return request.isFormatOnly ? undefined : void forwarding.tryForward(request);
    const { nodeInfo, learners } = this.peers;
    const missing = nodeInfo.nodesWithoutFormat(nodeInfo.nodes, this.options.format);
    // A new log must start with its initial state, and not with the barrier of an upgrade.
    const maySwitch = missing.length === 0 && !activeLeader.barrier.isWaiting;
    if (maySwitch) activeLeader.switchFormatTo(this.options.format);
    if (request.isFormatOnly) return;
    if (maySwitch) activeLeader.activateVersion();
    this.effects.send(this.context.address('proposer', request.origin), { kind: Kind.formatStatus, format: learners.format, missing });
  }
}
