import type { BlockedClients } from '../store/blocked-clients.js';
import { keysAt } from '../store/command-definition.js';
import type { Call, Requests } from '../store/request-types.js';
import { callsIn } from '../store/run-requests.js';

/**
 * Notifies this node's blocked clients, such as those in BLPOP, that a write to their keys has been submitted. They can then retry right
 * behind that write, without waiting for it to commit.
 */
export const notifyPendingWrites = (requests: Requests, blockedClients: BlockedClients): void => {
  if (blockedClients.size === 0) return;
  for (const call of callsIn(requests))
    if (call.command.access === 'write') for (const key of keysOf(call)) blockedClients.notifyPendingWrite(key);
};

const keysOf = ({ command, args }: Call): readonly string[] =>
  command.group === 'scripting' ? args.slice(2, 2 + Number(args[1])) : keysAt(command.keys, args);
