import { commandText } from './command-text.js';

/**
 * Adapts a message of Synod for a terminal: replaces API calls that change members with the equivalent command. Without an admin port, that
 * is the store's `members` command, which uses the Redis port.
 */
export const withCliCommands = (text: string, hasOperators: boolean): string =>
  text.replace(
    /node\.members\.change\(\{ (add|replace): \['([^']+)'\] \}\)/g,
    hasOperators ? '"synod members $1 $2"' : `"${commandText('members')} $1 $2"`,
  );
