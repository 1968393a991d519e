import type { ConnectionDiagnosis, NoVoteDiagnosis, ObstacleDiagnosis } from './diagnosis.js';

/** Renders a membership change as a command of some tool. */
type MemberCommand = (change: 'add' | 'replace' | 'remove', nodes: readonly string[]) => string;

const NO_RESPONSE = 'nobody answers at ';

/**
 * The only place that matches the text of Synod's messages. New code switches on a diagnosis (`diagnosis.ts`). These patterns are for text
 * that comes without one: from nodes of older releases, over the wire, or from a replicated result.
 *
 * Released versions of `synod why` use the same patterns on the status of newer nodes, so the messages must keep these phrases.
 */
export const legacyText = {
  /** Classifies `GroupStatus.obstacle`. */
  obstacle(text: string): ObstacleDiagnosis['code'] {
    // The part about refused frames also mentions lost data, but there it only means that a node has just started with an empty disk.
    if (text.replace(/; this node refuses frames: .*/, '').includes('because of lost data')) return 'VOTERS_LOST_DATA';
    return text.includes('the first start') ? 'AWAITING_BOOTSTRAP' : 'UNAVAILABLE';
  },

  /** Classifies `GroupStatus.noVote`. */
  noVote: (text: string): NoVoteDiagnosis | undefined => (text.includes('other data') ? { code: 'DATA_REPLACED' } : undefined),

  /** Classifies an entry of `NodeStatus.whyDisconnected`. */
  disconnect(text: string): ConnectionDiagnosis | undefined {
    if (text.startsWith(NO_RESPONSE)) return { code: 'NO_RESPONSE', at: text.slice(NO_RESPONSE.length) };
    if (text.includes('of another cluster')) return { code: 'OTHER_CLUSTER' };
    if (text.includes('another program is there')) return { code: 'OTHER_PROTOCOL' };
    if (text.startsWith('no trust')) return { code: 'TLS_UNTRUSTED' };
    return text.includes('does not use TLS') ? { code: 'TLS_MISMATCH' } : undefined;
  },

  /** Classifies the reason of a warning, or the refusal that a TCP peer sends before it closes the connection. */
  warning(text: string): ConnectionDiagnosis | undefined {
    const [, node, at] = /node (\S+) already runs at (\S+), and goes on/.exec(text) ?? [];
    if (node !== undefined && at !== undefined) return { code: 'DUPLICATE_NODE', node, at };
    if (text.endsWith('connection lost')) return { code: 'CONNECTION_LOST' };
    return text.includes('certificate') ? { code: 'TLS_UNTRUSTED' } : undefined;
  },

  /** Returns the node that the reason of a `stepped down` event names as the new candidate. */
  preemptedBy: (reason: string): string | undefined => /^preempted by (?:\d+:)?\d+\.(.+)$/.exec(reason)?.[1],

  /** True for the replicated result of a command at which the state machine threw. */
  isCommandThrew: (reason: string): boolean => reason.startsWith('the state machine threw at '),

  /** Returns `Transport.kind` without its encryption: "TCP" for "TCP with TLS". */
  plainTransport: (kind: string): string => kind.replace(/ with .*/, ''),

  /** Returns the address option that a transport's `ConfigurationError` starts with, and the peer if the option is `peers.NODE`. */
  addressOption(message: string): { readonly option?: string | undefined; readonly peer?: string | undefined } {
    const [, option, peer] = /^(?:tcp|zmq)Transport: (bind|listen|door|peers\.([A-Za-z0-9_-]+))\b/.exec(message) ?? [];
    return { option, peer };
  },

  /** Replaces each `node.members.change(…)` that a message recommends with the equivalent command. */
  withMemberCommands: (text: string, command: MemberCommand): string =>
    text.replace(
      /node\.members\.change\(\{ (add|replace|remove): \[([^\]]+)\] \}\)/g,
      (_, change: Parameters<MemberCommand>[0], nodes: string) => command(change, nodes.replaceAll("'", '').split(/, ?/)),
    ),

  /** Cuts the recommended `node.members.change(…)`, and the rest of its sentence, from `GroupStatus.noVote`. */
  withoutMemberAdvice: (text: string): string => text.replace(/: node\.members\.change.*/, ''),

  // Phrases that one package writes and another finds or removes. Both use these constants.
  DEADLINE_ADVICE: '; calls with a longer { deadline } wait for that',
  BELIEVE_CLOCKS_ADVICE: 'call node.believeClocks() at the node that leads',
  NO_PROPOSER_ANSWERED: 'no proposer answered in time',
} as const;
