import type { ConnectionDiagnosis, NoVoteDiagnosis, ObstacleDiagnosis } from './diagnosis-codes.js';

/** Returns the command with which the user of a tool, such as a CLI, would add, replace or remove the members `nodes`. */
type MemberCommand = (change: 'add' | 'replace' | 'remove', nodes: readonly string[]) => string;

const NO_RESPONSE = 'nobody answers at ';

const DROP_DIAGNOSES = new Map<unknown, ConnectionDiagnosis>([
  ['unknown node', { code: 'UNKNOWN_NODE' }],
  ['not connected', { code: 'NOT_CONNECTED' }],
  ['connection lost', { code: 'CONNECTION_LOST' }],
  ['frame too large', { code: 'FRAME_TOO_LARGE' }],
]);

/** The reason given for an undecodable command. Results are replicated, so this string must never change. */
export const UNDECODABLE_COMMAND = 'the command cannot be decoded';

/** The start of the decoder's error message in earlier releases, for a query that they cannot decode. */
export const UNDECODABLE_QUERY = 'Data read, but end of buffer not reached';

/**
 * Code decides by a diagnosis (`diagnosis-codes.ts`). These patterns derive one for text that comes without it: from nodes and transports of
 * older releases, or from a replicated result. The `with…` functions only adapt a message's advice to a tool, and decide nothing.
 *
 * Released versions of `synod why` use the same patterns on the status of newer nodes, so the messages must keep these phrases.
 */
export const legacyText = {
  /** Derives a diagnosis code from the text of `GroupStatus.obstacle`, which explains why a group is unavailable. */
  obstacle(text: string): ObstacleDiagnosis['code'] {
    // Ignore the "this node refuses frames" clause of the text. It may also mention lost data, but only means that a node has just started
    // with an empty disk.
    if (text.replace(/; this node refuses frames: .*/, '').includes('because of lost data')) return 'VOTERS_LOST_DATA';
    return text.includes('the first start') ? 'AWAITING_BOOTSTRAP' : 'UNAVAILABLE';
  },

  /** Derives a diagnosis from the text of `GroupStatus.noVote`, which explains why a node may not vote. */
  noVote: (text: string): NoVoteDiagnosis | undefined => (text.includes('other data') ? { code: 'DATA_REPLACED' } : undefined),

  /** Derives a diagnosis from an entry of `NodeStatus.whyDisconnected`, which explains why a peer is disconnected. */
  disconnect(text: string): ConnectionDiagnosis | undefined {
    if (text.startsWith(NO_RESPONSE)) return { code: 'NO_RESPONSE', at: text.slice(NO_RESPONSE.length) };
    if (text.includes('of another cluster')) return { code: 'OTHER_CLUSTER' };
    if (text.includes('another program is there')) return { code: 'OTHER_PROTOCOL' };
    if (text.startsWith('no trust')) return { code: 'TLS_UNTRUSTED' };
    return text.includes('does not use TLS') ? { code: 'TLS_MISMATCH' } : undefined;
  },

  /** Returns the diagnosis of a `dropped` status. Transports that were written for 0.8 or earlier give only a reason. */
  drop: ({ reason, diagnosis }: { readonly reason?: unknown; readonly diagnosis?: ConnectionDiagnosis }): ConnectionDiagnosis | undefined =>
    diagnosis ?? DROP_DIAGNOSES.get(reason),

  /** Derives a connection diagnosis from the reason given in a warning. */
  warning(text: string): ConnectionDiagnosis | undefined {
    const [, node, at] = /node (\S+) already runs at (\S+), and goes on/.exec(text) ?? [];
    if (node !== undefined && at !== undefined) return { code: 'DUPLICATE_NODE', node, at };
    if (text.endsWith('connection lost')) return { code: 'CONNECTION_LOST' };
    return text.includes('certificate') ? { code: 'TLS_UNTRUSTED' } : DROP_DIAGNOSES.get(text);
  },

  /**
   * Extracts the name of the preempting node from the reason text of a leader's `stepped down` event. Returns undefined for any other
   * reason.
   */
  preemptedBy: (reason: string): string | undefined => /^preempted by (?:\d+:)?\d+\.(.+)$/.exec(reason)?.[1],

  /** Returns true if the reason in a command's replicated result says that the state machine threw while executing the command. */
  isCommandThrew: (reason: string): boolean => reason.startsWith('the state machine threw at '),

  /** Returns true if the reason in a call's result means that the replica could not decode the call. */
  isUndecodable: (reason: string): boolean => reason === UNDECODABLE_COMMAND || reason.startsWith(UNDECODABLE_QUERY),

  /** Returns `Transport.kind` without its encryption: "TCP" for "TCP with TLS". */
  plainTransport: (kind: string): string => kind.replace(/ with .*/, ''),

  /**
   * Extracts the address option, and the peer of `peers.NODE`, from the message of a transport's `ConfigurationError`.
   * @deprecated Use the `option` of the error's `BAD_ENDPOINT` diagnosis.
   */
  addressOption(message: string): { readonly option?: string | undefined; readonly peer?: string | undefined } {
    const [, option, peer] = /^(?:tcp|zmq)Transport: (bind|listen|door|peers\.([A-Za-z0-9_-]+))\b/.exec(message) ?? [];
    return { option, peer };
  },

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

  /** Replaces the deprecated method in `BELIEVE_CLOCKS_ADVICE` with its current name. */
  withCurrentClockAdvice: (text: string): string =>
    text.replace(legacyText.BELIEVE_CLOCKS_ADVICE, 'call node.resyncLogTime() at the leader'),

  // Message phrases that one package writes, and another package searches for or removes. Both packages use these constants.
  DEADLINE_ADVICE: '; calls with a longer { deadline } wait for that',
  BELIEVE_CLOCKS_ADVICE: 'call node.believeClocks() at the node that leads',
  NO_PROPOSER_ANSWERED: 'no proposer answered in time',
} as const;
