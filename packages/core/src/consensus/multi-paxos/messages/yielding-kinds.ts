import { Kind } from './kinds.js';

/**
 * The kinds that release 0.12 added without the prefix `synod:`. Older plug-ins may have declared them, so a plug-in takes precedence
 * (`withYieldedKind`). The last two are of Fast Paxos.
 */
export const YIELDING_KINDS: readonly string[] = [
  Kind.queueStatus,
  Kind.executionReport,
  Kind.resumeExecution,
  Kind.querySliceTimer,
  'synod:fetchVotesTimer',
  'synod:persistLearnedTimer',
];

/** Returns the kind of a built-in message in a group whose plug-in has declared its usual kind. */
export const prefixed = (kind: string): string => `synod:${kind}`;
