import type { NodeHeartbeat } from '../../actor/actor.js';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { AddressBook } from '../../actor/address.js';
import type { LegacyLogWait, NodeStatus } from '../../api/node-status.js';
import type { StrandedGroups } from '../../cluster/messages/catalog.js';
import type { FrameRouter } from '../../cluster/network/frame-router.js';
import type { PeerTable } from '../../cluster/peers/peer-table.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';

export interface GroupStatusInputs {
  readonly identity: NodeIdentity;
  readonly addresses: AddressBook;
  readonly system: ActorSystem | undefined;
  readonly traffic: FrameRouter;
  readonly peers: PeerTable;
  readonly stranded: StrandedGroups | undefined;
  readonly legacyLogWait?: LegacyLogWait | undefined;
  readonly state: NodeStatus['state'];
  now(): number;
  lastHeartbeatOf(node: string): NodeHeartbeat | undefined;
  isMemoryFull(): boolean;
  /** Returns the full replicas for which clients of the group are refused. */
  clientsRefusedBy(group: string): readonly string[];
  /** Returns `slot` if it has been the group's first unexecuted or unchosen one for several seconds. */
  ifStalled(wait: 'unexecuted' | 'unchosen', group: string, slot: number | undefined): number | undefined;
}
