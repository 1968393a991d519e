import { logStage, type ProtocolAdapter } from '@synod/core/internal/simulation';
import { CollisionRate } from '../log/collision-rate.js';
import { fastPaxosInvariants } from '../log/invariants/index.js';
import { fastPaxos } from '../log/protocol.js';
import { fastMode } from '../log/strategies.js';
import { fastPaxosPhrases } from '../log/transcript-templates.js';
import type { FastQuorums } from '../quorums.js';

export const fastPaxosStage: ProtocolAdapter = logStage(
  { name: 'fast-paxos', title: 'Fast Paxos', place: 3, phrasebook: fastPaxosPhrases, changesMembers: true },
  // The playground shows how entries are chosen, and leaves out drafts and the confirmation of writes. Its fast path opens even without a gain.
  () => fastPaxos({ format: 11, confirm: false }),
  (topology, rule) => fastPaxosInvariants({ topology, changing: true, ...(rule && { quorums: rule as FastQuorums }) }),
  [fastMode((options) => new CollisionRate(options))],
);
