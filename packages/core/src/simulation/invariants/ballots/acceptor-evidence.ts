import type { RecoveredRole } from '../../../actor/actor.js';
import type { Message } from '../../../actor/envelope.js';
import type { Ballot, Step } from '../../../consensus/ballot.js';
import type { Entry } from '../../../replication/log/entry.js';

/**
 * Interprets the messages and persisted data of a protocol's acceptors, for checkers that need to know an acceptor's commitments: the
 * promises and votes that others have received, which are irrevocable, and the ones that it recovers at a restart.
 */
export interface AcceptorEvidence {
  /** The role that promises and votes. */
  readonly acceptor: string;
  /**
   * The names of the roles to which acceptors send their promises and votes. The checkers observe the messages that these roles receive.
   */
  readonly receiverRoles: readonly string[];
  /** The kinds of the messages that carry the acceptor's promises and votes. */
  readonly kinds: readonly string[];
  /** Returns the promise and votes that an acceptor reports in this message, or undefined if there are none. */
  replyIn(message: Message): AcceptorReply | undefined;
  /** Returns the state that an acceptor recovers from this data. */
  began(recovered: RecoveredRole): Memory;
}

/**
 * The content of an acceptor's reply: it has promised `ballot` and, if `first` and `count` are given, voted at that ballot in `count`
 * consecutive slots starting at `first`.
 */
export interface AcceptorReply {
  readonly ballot: Step;
  readonly first?: number;
  readonly count?: number;
  /**
   * In a group with reconfiguration, the generation (data directory ID) with which the acceptor is listed as a member, or '' for a founding
   * member.
   */
  readonly by?: string;
}

/** The state that an acceptor recovers at the start of an incarnation. */
export interface Memory {
  readonly promised: Ballot;
  /** The last vote of each slot from `truncatedBelow` on. */
  readonly votes: Iterable<{ readonly slot: number; readonly ballot: Step; readonly entry: Entry }>;
  /** @internal The entries that the acceptor has recorded as chosen, by slot. */
  readonly learned?: ReadonlyMap<number, Entry>;
  readonly truncatedBelow: number;
  /** According to the acceptor's recovered data, every slot below this one is chosen, even if the acceptor did not vote there. */
  readonly settledBelow?: number;
  /**
   * The offset in ms that the acceptor has persisted, if any, by which log time (the timestamps in log entries) is ahead of its wall clock.
   */
  readonly ahead?: number | undefined;
}
