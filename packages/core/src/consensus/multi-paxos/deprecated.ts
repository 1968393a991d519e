/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export {
  /** @deprecated Use `JointQuorum`. */
  JointQuorum as Electorate,
} from '../membership/joint-quorum.js';
export {
  /** @deprecated Use `AcceptorLogDump`. */
  type AcceptorLogDump as LeftLog,
  /** @deprecated Use `readAcceptorLog`. */
  readAcceptorLog as readLeftLog,
} from './acceptor/acceptor-log-dump.js';
export type {
  /** @deprecated Use `Phase2Context`. */
  Phase2Context as Reigning,
} from './leader/phase-2/phase-2-context.js';
export {
  /** @deprecated Use `defineStrategy`. */
  defineStrategy as way,
  /** @deprecated Use `LeaderStrategies`. */
  type LeaderStrategies as LeaderWays,
} from './leader/strategies.js';
export type {
  /** @deprecated Use `HeartbeatAck`. */
  HeartbeatAck as Heard,
  /** @deprecated Use `LeaderClock`. */
  LeaderClock as ReignIs,
  /** @deprecated Use `NodeInfoResponse`. */
  NodeInfoResponse as TellNode,
  /** @deprecated Use `PreVote`. */
  PreVote as Probe,
  /** @deprecated Use `PreVoteAnswer`. */
  PreVoteAnswer as Probed,
} from './messages.js';
export type {
  /** @deprecated Use `RoleExtension`. */
  RoleExtension as Besides,
} from './protocol-variant.js';
