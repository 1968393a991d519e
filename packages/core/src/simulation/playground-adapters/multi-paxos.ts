/** Separate from `log-protocol-adapter.ts`, so that the playground bundles of other protocols do not contain Multi-Paxos and its invariants. */
import { multiPaxosPhrases } from '../../consensus/multi-paxos/messages/transcript-templates.js';
import { multiPaxos } from '../../consensus/multi-paxos/protocol.js';
import { multiPaxosInvariants } from '../invariants/multi-paxos/index.js';
import { logStage } from './log-protocol-adapter.js';
import type { ProtocolAdapter } from './protocol-adapter.js';

export const multiPaxosStage: ProtocolAdapter = logStage(
  { name: 'multi-paxos', title: 'Multi-Paxos', place: 2, phrasebook: multiPaxosPhrases, changesMembers: true },
  // The playground shows how entries are chosen, and leaves out the confirmation of their writes.
  () => multiPaxos({ confirm: false }),
  (topology, rule) => multiPaxosInvariants({ topology, changing: true, ...(rule && { quorums: rule }) }),
);
