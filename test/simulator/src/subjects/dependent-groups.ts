import { group, multiPaxos, type Quorums, state, type Topology } from '@synod/core';
import type { NodeParts, World } from '@synod/core/simulation';
import { changeMembers } from '../changing-members.js';
import { MembershipLogs } from '../membership-logs.js';

import { small } from './common.js';

/** The name of the membership log. */
export const LOG = 'log';

/** Returns the options for a group that follows the membership of a log, which varies between three and seven nodes. */
export const besideChangingLog = (placed: Topology, rule: Quorums) => {
  const settings = { ...small(placed), sessions: { sessions: 10, outstanding: 8 } };
  const logs = new MembershipLogs(() => group(LOG, multiPaxos(settings), state({ initial: { count: 0 }, apply: () => 0, read: () => 0 })));
  return {
    besides: (parts: NodeParts) => [logs.of(parts)],
    quorums: rule,
    newcomers: ['x', 'y', 'z'],
    operate: (world: World) => changeMembers(placed.nodes, rule)(world, (host) => logs.clientOn(host)),
    // The operator loses disks, one at a time.
    mayLose: () => false,
  };
};
