import { expect, test } from 'vitest';
import { hasNodeHeartbeats, lastHeartbeatOf } from '../../../../../packages/core/src/consensus/multi-paxos/shared/peer-liveness.js';

const HEARTBEAT = { incarnation: 3, at: 40 };
const now = (): number => 50;

test('a context needs only lastHeartbeat to provide node heartbeats', () => {
  const context = { now, lastHeartbeat: () => HEARTBEAT };
  expect([hasNodeHeartbeats(context), lastHeartbeatOf(context, 'b')]).toEqual([true, HEARTBEAT]);
  expect([hasNodeHeartbeats({ now }), lastHeartbeatOf({ now }, 'b')]).toEqual([false, undefined]);
});
