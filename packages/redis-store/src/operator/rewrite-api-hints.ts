import { legacyText } from '@synod/core/internal/text';
import { commandText } from './shell-command-hints.js';

/**
 * Adapts a message of Synod for a terminal: replaces API calls that change members with the equivalent command. Without an admin port, that
 * is the store's `members` command, which uses the Redis port.
 */
export const withCliCommands = (text: string, hasOperators: boolean): string =>
  legacyText.withMemberCommands(
    withConfigKeys(text),
    (change, nodes) => `"${hasOperators ? 'synod members' : commandText('members')} ${change} ${nodes.join(' ')}"`,
  );

/** Rewrites the library's advice about a protocol switch in terms of the configuration file. */
export const withConfigKeys = (text: string): string =>
  text
    .replace(/fastPaxos\(\{ startedAs: '(multi|fast)Paxos' \}\)(, with initialQuorums .*inheritParts: false)?/, '"startedAs": "$1-paxos"')
    .replace('fastPaxos({ startedAs })', '"startedAs"')
    .replace(/add quorums\(\w+\), and then remove that and startedAs/, 'set "protocol" to that value, and then remove "startedAs"');
