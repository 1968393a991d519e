import type { Entry } from '../../../../replication/log/entry.js';
import type { Ballot } from '../../../ballot.js';
import type { BarrierEntryProposer } from '../phase-2/barrier-entry-proposer.js';
import type { ReconfigurationFinalizer } from './reconfiguration-finalizer.js';

/** The members of `ActiveLeader` that a reconfiguration uses. They are documented there. */
export interface ReconfiguringLeader {
  readonly ballot: Ballot;
  readonly era: number;
  readonly version: number;
  readonly since: number;
  readonly commit: number;
  readonly barrier: BarrierEntryProposer;
  readonly reconfigurationFinalizer: ReconfigurationFinalizer;
  write(entry: (time: number) => Entry): number | undefined;
  hasReplied(node: string, since: number): boolean;
}
