import { hasLegacyRules } from './behaviour-version.js';
import { NO_KEYS, type StoreCommand, storeCommandsOf } from './command-definition.js';
import { GlobMatcher } from './glob-matcher.js';

/**
 * The PUBLISH command. It changes no state: each replica delivers the message to the subscribers at its node. Outside scripts, the node's
 * Redis server replaces the reply with its own count of the receivers.
 */
export const PUBLISH: StoreCommand = storeCommandsOf('pubsub')(
  190,
  'PUBLISH',
  3,
  'write',
  NO_KEYS,
  (_keys, [channel, message], databases) => {
    databases.publish(channel!, message!);
    return hasLegacyRules() ? 0 : databases.subscribers.receivers(channel!, new GlobMatcher());
  },
  'publishes a message to the subscribers of a channel',
  ['fast'],
);
