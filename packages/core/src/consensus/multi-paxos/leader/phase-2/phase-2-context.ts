import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Entry } from '../../../../replication/log/entry.js';
import type { Ballot } from '../../../ballot.js';
import type { MultiPaxosMessage, Request } from '../../messages.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import type { Placement } from '../../shared/role-placement.js';
import type { LogTruncationPolicy } from '../log-truncation-policy.js';

// `ActiveLeader.#phase2Context` in ../active-leader.ts implements it.
/** The active leader's interface that phase 2 needs. */
export interface Phase2Context {
  readonly context: ActorContext;
  readonly effects: Effects<MultiPaxosMessage>;
  readonly placement: Placement;
  readonly options: MultiPaxosOptions;
  readonly truncation: LogTruncationPolicy;
  readonly ballot: Ballot;
  /** The first slot that this leader proposes in. All lower slots are chosen. */
  readonly first: number;
  /**
   * Reports that `entries`, from slot `first` on, and all lower slots are chosen. If `answer` is true, the default, this node's learner
   * must reply to the proposers.
   */
  chosen(first: number, entries: readonly Entry[], answer?: boolean): void;
  /** Passes a proposer's request to the leader, which handles it as if it had just arrived from the network. */
  request(request: Request): void;
  /** Returns the timestamp for a new entry: the current log time. */
  stamp(): number;
  /**
   * Creates a tick, an entry that only advances log time. Always provided by a real leader; optional so that tests can build a partial
   * context.
   */
  tick?(time: number): Entry;
  /** Returns the log format in which this leader proposes. Optional for the same reason. */
  format?(): number;
  /** @internal Returns true while the leader refuses commands because of a full witness, so that none may bypass it. */
  isWitnessFull?(): boolean;
  /** @internal Returns true while commands wait at the leader, so that proposers should not be invited to bypass it. */
  isBacklogged?(): boolean;
  /** @internal Returns true if a batch takes effect only with a draft. */
  usesDrafts?(): boolean;
  /** @internal Returns true while a write needs the next slots, so that they must not be opened to other nodes. */
  isReserved?(): boolean;
}
