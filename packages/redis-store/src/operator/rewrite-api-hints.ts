import { legacyText } from '@synod/core/text';
import { commandText } from './shell-command-hints.js';

/**
 * Adapts a message of Synod for a terminal: replaces API calls that change members with the equivalent command. Without an admin port, that
 * is the store's `members` command, which uses the Redis port.
 */
export const withCliCommands = (text: string, hasOperators: boolean): string =>
  legacyText.withMemberCommands(
    text,
    (change, nodes) => `"${hasOperators ? 'synod members' : commandText('members')} ${change} ${nodes.join(' ')}"`,
  );
