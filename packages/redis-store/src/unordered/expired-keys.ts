import type { RunningNode } from '@synod/core';
import type { StoreClient } from '../server/backend-interface.js';
import { STORE_COMMANDS } from '../store/commands.js';
import type { TimestampedMachine } from '../store/timestamped-machine.js';

/** Interval in ms between two checks for expired keys. */
const CHECK_INTERVAL_MS = 500;
/**
 * Delay in ms by which the nodes, in name order, stagger their removal of expired keys. While the first node is up, the others then find
 * nothing to remove.
 */
const NODE_STAGGER_MS = 5_000;
const MAX_KEYS_PER_COMMAND = 256;

/**
 * Starts active expiry for a store whose protocol has no totally ordered log. While the node runs, it removes expired keys that no client
 * accesses, by submitting TOUCH commands for them.
 */
export const removeExpired = (node: RunningNode, machine: TimestampedMachine, client: StoreClient): void => {
  const members = node.members.list().map((member) => member.node);
  if (!members.includes(node.id)) return;
  const staggerMs = NODE_STAGGER_MS * members.sort().indexOf(node.id);
  const command = STORE_COMMANDS.get('TOUCH')!;
  const sweep = async (): Promise<void> => {
    for (let found = MAX_KEYS_PER_COMMAND; found === MAX_KEYS_PER_COMMAND;) {
      const due = machine.due(staggerMs, MAX_KEYS_PER_COMMAND);
      found = due.reduce((sum, { keys }) => sum + keys.length, 0);
      if (found > 0) await client.submit(due.map(({ database, keys }) => ({ command, args: keys, database })));
    }
  };
  const scheduleSweep = (): void => {
    if (/^(starting|running)$/.test(node.status().state))
      setTimeout(
        () =>
          void sweep()
            .catch(() => {})
            .then(scheduleSweep),
        CHECK_INTERVAL_MS,
      ).unref();
  };
  scheduleSweep();
};
