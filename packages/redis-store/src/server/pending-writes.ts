import type { BlockedClients } from '../store/blocked-clients.js';
import { keysAt } from '../store/command.js';
import type { Call, Requests } from '../store/request-types.js';
import { callsIn } from '../store/run-requests.js';

/** Notifies this node's blocked clients of in-flight writes to their keys, which may supply data as soon as they are executed. */
export const notifyPendingWrites = (requests: Requests, blockedClients: BlockedClients): void => {
  if (blockedClients.size === 0) return;
  for (const call of callsIn(requests)) if (call.command.access === 'write') for (const key of keysOf(call)) blockedClients.named(key);
};

const keysOf = ({ command, args }: Call): readonly string[] =>
  command.group === 'scripting' ? args.slice(2, 2 + Number(args[1])) : keysAt(command.keys, args);
