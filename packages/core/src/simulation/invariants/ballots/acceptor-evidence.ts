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
  /** `hearers` are the roles that receive the acceptor's promises and votes, and `kinds` are the kinds of these messages. */
  readonly hearers: readonly string[];
  readonly kinds: readonly string[];
  /** Returns the promise and votes that an acceptor reports in this message, or undefined if there are none. */
  told(message: Message): Told | undefined;
  /** Returns the state that an acceptor recovers from this data. */
  began(recovered: RecoveredRole): Memory;
}

/** An acceptor's report that it has promised `ballot` and, if `first` and `count` are given, voted at it in `count` consecutive slots. */
export interface Told {
  readonly ballot: Step;
  readonly first?: number;
  readonly count?: number;
  /** In a group with reconfiguration, the generation under which the acceptor is a member, or '' for a founding member. */
  readonly by?: string;
}

/** The state that an acceptor recovers at the start of an incarnation. */
export interface Memory {
  readonly promised: Ballot;
  /** The last vote of each slot from `truncatedBelow` on. */
  readonly votes: Iterable<{ readonly slot: number; readonly ballot: Step; readonly entry: Entry }>;
  readonly truncatedBelow: number;
  /** The acceptor knows that every slot below this one is chosen, even if it did not vote there. */
  readonly settledBelow?: number;
  /** The recorded offset in ms by which log time is ahead of the machine's wall clock, if any. */
  readonly ahead?: number | undefined;
}
