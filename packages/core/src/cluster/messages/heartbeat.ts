import { flag, index, message, oneOf, u32, withLater } from '../../encoding/field-codecs.js';
import type { GroupWire } from '../../transport/frame-codec.js';

/** Name of the built-in group of the nodes' failure detectors. No program's group can have this name. */
export const HEARTBEAT_GROUP = '@pulses';
/** Name of the failure detector's role. */
export const FAILURE_DETECTOR = 'heart';

/** Which node has work, as far as the sender knows. While any node does, failures must be detected quickly. */
export type BusyState = 'nobody' | 'another node' | 'this node';

/** A node heartbeat, sent to the other nodes. */
export interface HeartbeatMessage {
  readonly kind: 'nodeHeartbeat';
  /** The sender's incarnation: a random number chosen at each start. */
  readonly incarnation: number;
  /** Max time in ms until the sender's next heartbeat. */
  readonly pause: number;
  readonly busy: BusyState;
  /** The time in ms that the sender's disk needs for a sync, counting a pending one. Absent if the disk is healthy. */
  readonly slowSyncMs?: number | undefined;
  /** The newest log format that the sender reads. Releases up to 0.13 do not send it. */
  readonly format?: number | undefined;
  /** Absent unless the sender is drained. */
  readonly isDrained?: boolean | undefined;
}

/** Local timer: send the next heartbeats, and check for silent peers. */
export interface HeartbeatTimer {
  readonly kind: 'nodeHeartbeatTimer';
}

type LaterField = 'slowSyncMs' | 'format' | 'isDrained';

const nodeHeartbeat = withLater<Omit<HeartbeatMessage, LaterField>, Pick<HeartbeatMessage, LaterField>>(
  message('nodeHeartbeat', { incarnation: u32, pause: u32, busy: oneOf<BusyState>('nobody', 'another node', 'this node') }),
  { slowSyncMs: index, format: u32, isDrained: flag },
);

/** Wire definition of the heartbeat group. */
export const HEARTBEAT_WIRE: GroupWire = {
  name: HEARTBEAT_GROUP,
  fingerprint: 'pulses/2',
  roles: [{ name: FAILURE_DETECTOR, kinds: Object.entries({ nodeHeartbeat }) }],
};
