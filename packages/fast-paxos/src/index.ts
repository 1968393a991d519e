export { CollisionRate } from './log/collision-rate.js';
export { DefaultFastMode } from './log/default-fast-mode.js';
export type { FastModeContext } from './log/fast-mode-context.js';
export { FastPhase2 } from './log/fast-phase-2.js';
export { type FastAccepted, FastKind, type FastPropose } from './log/messages.js';
export type { FastOptions, FastSettings } from './log/options.js';
export { type FastPaxosSettings, fastPaxos, fastPaxosLog } from './log/protocol.js';
export {
  type Collision,
  type Coordinator,
  type CoordinatorContext,
  coordinator,
  type DecodableCollision,
  type FastMode,
  fastMode,
  mostVotes,
  type RecoveryRule,
  recovery,
} from './log/strategies.js';
export type { SwitchSettings } from './log/switching.js';
export {
  type FastCounts,
  type FastQuorumSystem,
  type FastQuorums,
  type FastSets,
  fastCounts,
  fastMajority,
  fastSets,
  twoThirds,
} from './quorums.js';
export type { VotesFor } from './safe-value-selection.js';
export type { FastSynodOptions, FastSynodSettings, Recovery } from './synod/options.js';
export { fastSynod } from './synod/protocol.js';
