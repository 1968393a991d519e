import { NO_KEYS, type StoreCommand, storeCommandsOf } from './command-definition.js';
import type { Origin } from './replicated-subscriber-counts.js';

/**
 * The internal command `PEER header payload…`, which carries messages between the nodes' Redis servers through the log (`peer-channel.ts`).
 * Clients cannot send it, and only releases with behaviour version 2 (`behaviour-version.ts`) know it.
 */
export const PEER_MESSAGE: StoreCommand = {
  ...storeCommandsOf('pubsub')(
    256,
    'PEER',
    -3,
    'write',
    NO_KEYS,
    (_keys, [, header, ...payload], { subscribers }) => {
      const { type, ...origin } = JSON.parse(Buffer.from(header!, 'latin1').toString()) as Origin & { readonly type: string };
      if (type === 'subscriptions') subscribers.update({ ...origin, payload });
      else if (type === 'down') subscribers.clear(origin);
      return null;
    },
    'updates the subscriber counts of a node',
  ),
  rules: 2,
};
