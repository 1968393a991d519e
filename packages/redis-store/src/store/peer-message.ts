import { NO_KEYS, type StoreCommand, storeCommandsOf } from './command-definition.js';
import type { DataSize } from './memory/memory-limits.js';
import type { Origin } from './replicated-subscriber-counts.js';
import type { Call, Request } from './request-types.js';

const [LIMIT, FULL] = ['LIMIT', 'FULL'];

/**
 * The internal command `PEER`, which carries messages from the nodes' Redis servers through the log. Clients cannot send it. Its
 * forms are:
 * - `PEER PEER header payload…`: a message to the other servers (`peer-channel.ts`).
 * - `PEER LIMIT totalBytes heapBytes node member…`: records a node's memory limit.
 * - `PEER FULL ""`: the memory of the node that submitted this batch is full.
 */
export const PEER_MESSAGE: StoreCommand = {
  ...storeCommandsOf('pubsub')(
    256,
    'PEER',
    -3,
    'write',
    NO_KEYS,
    (_keys, [form, ...args], { subscribers, memoryLimits }) => {
      if (form === LIMIT) {
        const [totalBytes, heapBytes, node, ...members] = args;
        memoryLimits.record(node!, { totalBytes: Number(totalBytes), heapBytes: Number(heapBytes) }, members);
      } else if (form !== FULL) {
        const [header, ...payload] = args;
        const { type, ...origin } = JSON.parse(Buffer.from(header!, 'latin1').toString()) as Origin & { readonly type: string };
        if (type === 'subscriptions') subscribers.update({ ...origin, payload });
        else if (type === 'down') subscribers.clear(origin);
      }
      return null;
    },
    'updates the subscriber counts or the memory limit of a node',
  ),
  rules: 2,
};

/** Returns the call that records the memory limit of `node`, and drops the limits of nodes that are not among `members`. */
export const memoryLimitCall = (node: string, { totalBytes, heapBytes }: DataSize, members: readonly string[]): Call => ({
  command: PEER_MESSAGE,
  args: [LIMIT, String(totalBytes), String(heapBytes), node, ...members],
});

export const MEMORY_FULL_MARK: Call = { command: PEER_MESSAGE, args: [FULL, ''] };

export const isMemoryFullMark = (request: Request | undefined): boolean =>
  request !== undefined && 'command' in request && request.command === PEER_MESSAGE && request.args[0] === FULL;
