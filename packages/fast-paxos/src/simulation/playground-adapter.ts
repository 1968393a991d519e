import { logStage, type ProtocolAdapter } from '@synod/core/internal/simulation';
import { fastPaxosInvariants } from '../log/invariants/index.js';
import { fastPaxos } from '../log/protocol.js';
import { fastPaxosPhrases } from '../log/transcript-templates.js';
import type { FastQuorums } from '../quorums.js';

export const fastPaxosStage: ProtocolAdapter = logStage(
  { name: 'fast-paxos', title: 'Fast Paxos', place: 3, phrasebook: fastPaxosPhrases, changesMembers: true },
  // The playground shows how entries are chosen, and leaves out drafts and the confirmation of writes. Its fast path opens even without a gain.
  () => fastPaxos({ format: 11, confirm: false, fast: { collisions: 0.25 } }),
  (topology, rule) => fastPaxosInvariants({ topology, changing: true, ...(rule && { quorums: rule as FastQuorums }) }),
);
