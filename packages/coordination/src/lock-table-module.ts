import { localReplica, NODE_IDENTITY, SCHEDULER, StateMachinePart, stateMachine } from '@synod/core';
import { type ClientPort, PROTOCOL } from '@synod/core/consensus';
import { wrapProtocol } from '@synod/core/internal';
import { LeaseExpirer, type MonitorClient } from './lease-expirer.js';
import { LockTableV1 } from './legacy/lock-table-v1.js';
import { LockTableV2 } from './legacy/lock-table-v2.js';
import type { Held, QueueCommand, QueueResult } from './lock-commands.js';
import { LockTable } from './lock-table.js';

/**
 * Creates the lock state machine for a group: `group('locks', multiPaxos(), lockTable())`. The newest version activates once all nodes
 * support it, so this part can replace `stateMachine(() => new LockTable())` in a rolling upgrade. Each member that can submit commands
 * also runs a `LeaseExpirer`.
 */
export const lockTable = (): StateMachinePart<QueueCommand, QueueResult, string, Held | null> => {
  const v2 = stateMachine(() => new LockTableV2(), {
    version: 2,
    before: stateMachine(() => new LockTableV1()),
    migrate: (before, now) => now.migrate(before as LockTableV1),
  });
  const v3 = stateMachine(() => new LockTable(), {
    version: 3,
    before: v2,
    migrate: (before, now) => now.migrate(before as LockTableV2),
  });
  return new StateMachinePart((options) => {
    options.onActivation(PROTOCOL, (context, protocol) => {
      const { self, topology, joins } = context.get(NODE_IDENTITY);
      const submits = (node: string): boolean => topology.plays(node, protocol.entry);
      // Members that accept commands expire leases (`LeaseExpirer`). If the group could serve while all such members are down, client nodes
      // outside the topology must expire leases too.
      const membersSuffice = topology.nodes.some(submits) && topology.playing('leader').every(submits);
      const runsMonitor = topology.nodes.includes(self) ? submits(self) : joins === true || !membersSuffice;
      // The scheduler is optional, because there is none while a backup is being restored. No client is created then, so no leases need to
      // be timed.
      const scheduler = context.get(SCHEDULER, { optional: true });
      if (!runsMonitor || scheduler === undefined) return protocol;
      const client = (port: ClientPort): unknown => {
        const created = protocol.client(port);
        const monitor = new LeaseExpirer(created as MonitorClient, scheduler);
        port.replies$.subscribe({ complete: () => monitor.stop() });
        port.onStart?.(() => monitor.start());
        return created;
      };
      return wrapProtocol(protocol, { client });
    });
    localReplica(false).load(options);
    return v3.load(options);
  });
};
