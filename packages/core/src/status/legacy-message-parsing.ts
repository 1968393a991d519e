/** Returns the command with which the user of a tool, such as a CLI, would add, replace or remove the members `nodes`. */
type MemberCommand = (change: 'add' | 'replace' | 'remove', nodes: readonly string[]) => string;

/** The reason given for an undecodable command. Results are replicated, so this string must never change. */
export const UNDECODABLE_COMMAND = 'the command cannot be decoded';

/**
 * Code decides by a diagnosis (`diagnosis-codes.ts`). These patterns serve replicated results, which have none. The `with…` functions only
 * adapt a message's advice to a tool, and decide nothing.
 */
export const legacyText = {
  /** Returns true if the reason in a command's replicated result says that the state machine threw while executing the command. */
  isCommandThrew: (reason: string): boolean => reason.startsWith('the state machine threw at '),

  /** Returns `Transport.kind` without its encryption: "TCP" for "TCP with TLS". */
  plainTransport: (kind: string): string => kind.replace(/ with .*/, ''),

  /** Replaces the names of the `tls` options in a message with those of their environment variables. */
  withTlsVariables: (text: string): string =>
    text.replace(/\btls\.(key|cert|ca|wildcard)\b/g, (_, field: string) => `SYNOD_TLS_${field.toUpperCase()}`),

  /**
   * Rewrites the advice in a message for users of a tool: replaces each recommended `node.members.change(…)` call with that tool's
   * equivalent command.
   */
  withMemberCommands: (text: string, command: MemberCommand): string =>
    text.replace(
      /node\.members\.change\(\{ (add|replace|remove): \[([^\]]+)\] \}\)/g,
      (_, change: Parameters<MemberCommand>[0], nodes: string) => command(change, nodes.replaceAll("'", '').split(/, ?/)),
    ),

  /**
   * Removes the advice to call `node.members.change(…)`, and everything after it, from the text that explains why a node may not vote
   * (`GroupStatus.noVote`).
   */
  withoutMemberAdvice: (text: string): string => text.replace(/: node\.members\.change.*/, ''),

  // Message phrases that one package writes, and another package searches for or removes. Both packages use these constants.
  DEADLINE_ADVICE: '; calls with a longer { deadline } wait for that',
  RESYNC_ADVICE: 'call node.resyncLogTime() at the leader',
  NO_PROPOSER_ANSWERED: 'no proposer answered in time',
} as const;
