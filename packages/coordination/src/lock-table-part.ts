import { NODE_IDENTITY, SCHEDULER, StateMachinePart, stateMachine } from '@synod/core';
import { type ClientPort, PROTOCOL } from '@synod/core/consensus';
import { FirstLockTable } from './first-lock-table.js';
import { LeaseMonitor, type MonitorClient } from './lease-monitor.js';
import type { Held, QueueCommand, QueueResult } from './lock-commands.js';
import { LockTable } from './lock-table.js';
import { LockTableV2 } from './lock-table-v2.js';

/**
 * Creates the lock state machine for a group: `group('locks', multiPaxos(), lockTable())`. The newest version activates once all nodes
 * support it, so this part can replace `stateMachine(() => new LockTable())` in a rolling upgrade. Each member that can submit commands
 * also runs a `LeaseMonitor`.
 */
export const lockTable = (): StateMachinePart<QueueCommand, QueueResult, string, Held | null> => {
  const second = stateMachine(() => new LockTableV2(), {
    version: 2,
    before: stateMachine(() => new FirstLockTable()),
    migrate: (before, now) => now.follow(before as FirstLockTable),
  });
  const third = stateMachine(() => new LockTable(), {
    version: 3,
    before: second,
    migrate: (before, now) => now.migrate(before as LockTableV2),
  });
  return new StateMachinePart((options) => {
    options.onActivation(PROTOCOL, (context, protocol) => {
      const { self, topology, joins } = context.get(NODE_IDENTITY);
      const submits = (node: string): boolean => topology.plays(node, protocol.entry);
      // If the group can serve clients while no member that submits commands is up, the clients must monitor leases too.
      const membersSuffice = topology.nodes.some(submits) && topology.playing('leader').every(submits);
      const measures = topology.nodes.includes(self) ? submits(self) : joins === true || !membersSuffice;
      // A restore resolves the protocol without a scheduler, and creates no client.
      const scheduler = context.get(SCHEDULER, { optional: true });
      if (!measures || scheduler === undefined) return protocol;
      const client = (port: ClientPort): unknown => {
        const created = protocol.client(port);
        const monitor = new LeaseMonitor(created as MonitorClient, scheduler);
        port.replies$.subscribe({ complete: () => monitor.stop() });
        port.onStart?.(() => monitor.start());
        return created;
      };
      return Object.create(protocol, { client: { value: client, enumerable: true } });
    });
    return third.load(options);
  });
};
