import type { Address } from '../../../actor/address.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { Reply } from '../messages.js';

/**
 * The learner's calls to its own role, [`Learner`](./learner.ts). The role passes them on to its features, and a subclass
 * can intercept them.
 */
export interface LearnerHooks {
  /** Executes buffered entries, and runs the checks that follow execution, in [`PostExecutionChecks`](./post-execution-checks.ts). */
  proceed(): void;
  afterSlot(entry: Entry): void;
  /** Called after a run of entries has been executed, before waiting queries are answered. */
  afterExecution(): void;
  /** Called when a peer's snapshot has replaced the state, before the replica serves again. */
  afterInstall(): void;
  /** The replica starts to replace its state with a peer's. `isWrong` is true if that state is damaged or has diverged. */
  onRepairStart(isWrong: boolean): void;
  sendResults(proposer: Address, reply: Reply): void;
  /** Returns true while the state may turn out to be wrong, so that no snapshot of it may be written. */
  isDisputed(): boolean;
  announceVersion(): void;
}
