import { keysAt, NO_KEYS } from './command-definition.js';
import type { Call, Requests } from './request-types.js';
import { callsIn } from './run-requests.js';
import { WATCH_KEYS } from './watch-commands.js';

/**
 * Returns the conflict keys of requests, for a protocol that orders only commands that touch the same key; undefined if they may touch any
 * key. Keys are not qualified by database, because MOVE and COPY cross databases.
 */
export const keysTouched = (requests: Requests): readonly string[] | undefined => {
  const calls = callsIn(requests);
  return calls.some(touchesAny) ? undefined : [...new Set(calls.flatMap(({ command, args }) => keysAt(command.keys, args)))];
};

/**
 * True if a call must be ordered against all other commands, whatever their keys. A command without fixed keys may visit all keys or shared
 * state: scripts may call anything, and WATCH can evict other clients' watches.
 */
const touchesAny = ({ command }: Call): boolean =>
  command.keys === NO_KEYS || command.flags.includes('movablekeys') || command === WATCH_KEYS;
