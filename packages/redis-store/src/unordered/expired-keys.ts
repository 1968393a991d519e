import type { RunningNode } from '@synod/core';
import type { StoreClient } from '../server/backend.js';
import { STORE_COMMANDS } from '../store/commands.js';
import type { TimestampedMachine } from '../store/timestamped-machine.js';

/** Interval in ms between two checks for expired keys. */
const CHECK_INTERVAL_MS = 500;
/** Delay in ms by which each node defers to the one before it. While the first node is up, the others find nothing to remove. */
const NODE_STAGGER_MS = 5_000;
/** Max number of keys per command. */
const MAX_KEYS_PER_COMMAND = 256;

/**
 * Starts active expiry for a store without a log. While the node runs, it removes expired keys that no client accesses, by submitting
 * commands that touch them.
 */
export const removeExpired = (node: RunningNode, machine: TimestampedMachine, client: StoreClient): void => {
  const members = node.members.list().map((member) => member.node);
  if (!members.includes(node.id)) return;
  const patience = NODE_STAGGER_MS * members.sort().indexOf(node.id);
  const command = STORE_COMMANDS.get('TOUCH')!;
  const look = async (): Promise<void> => {
    for (let found = MAX_KEYS_PER_COMMAND; found === MAX_KEYS_PER_COMMAND; ) {
      const due = machine.due(patience, MAX_KEYS_PER_COMMAND);
      found = due.reduce((sum, { keys }) => sum + keys.length, 0);
      if (found > 0) await client.submit(due.map(({ database, keys }) => ({ command, args: keys, database })));
    }
  };
  const again = (): void => {
    if (/^(starting|running)$/.test(node.status().state))
      setTimeout(
        () =>
          void look()
            .catch(() => {})
            .then(again),
        CHECK_INTERVAL_MS,
      ).unref();
  };
  again();
};
