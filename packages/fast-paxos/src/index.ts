export { CollisionRate } from './log/collision-rate.js';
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
  type FastStrategies,
  fastMode,
  mostVotes,
  type RecoveryRule,
  recovery,
} from './log/strategies.js';
export type { SwitchSettings } from './log/switching.js';
export { fastPaxosPhrases } from './log/transcript-templates.js';
export {
  type CrashesTolerated,
  crashesTolerated,
  type FastCounts,
  type FastQuorumSystem,
  type FastQuorums,
  type FastSets,
  fastCounts,
  fastMajority,
  fastQuorumsOf,
  fastSets,
  twoThirds,
} from './quorums.js';
export type { VotesFor } from './safe-value-selection.js';
export type { FastSynodOptions, FastSynodSettings, Recovery } from './synod/options.js';
export { fastSynod } from './synod/protocol.js';
export { fastSynodPhrases } from './synod/transcript-templates.js';

// ── Deprecated.

export * from './deprecated.js';
