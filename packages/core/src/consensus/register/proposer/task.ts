import type { Ballot } from '../../ballot.js';
import type { Settlement } from '../messages.js';
import type { Operation } from '../operation.js';

export interface Task {
  readonly operation: Operation;
  /** The task's deadline, on this node's clock. */
  readonly deadline: number;
  /** True if every acceptor must vote for the operation, not just a quorum. */
  readonly unanimous: boolean;
  /** Delivers the outcome. `ballot` is the ballot at which the state was chosen, if it was. */
  readonly settle: (settlement: Settlement, ballot?: Ballot) => void;
}
