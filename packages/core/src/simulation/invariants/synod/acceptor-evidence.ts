import type { RecoveredRole } from '../../../actor/actor.js';
import type { Message } from '../../../actor/envelope.js';
import { NO_BALLOT, sameBallot } from '../../../consensus/ballot.js';
import { recoverAcceptor } from '../../../consensus/synod/acceptor/acceptor-log.js';
import type { SynodMessage } from '../../../consensus/synod/messages.js';
import { entryOf, SLOT } from '../../../consensus/synod/trace-helpers.js';
import type { AcceptorEvidence, AcceptorReply, Memory } from '../ballots/acceptor-evidence.js';

/** Extracts promises and votes from the messages and stored data of the Synod's acceptors, for the invariant checkers. */
export const evidence: AcceptorEvidence = {
  acceptor: 'acceptor',
  receiverRoles: ['proposer', 'learner'],
  kinds: ['accepted', 'promise'],
  replyIn: (message: Message): AcceptorReply | undefined => {
    const typed = message as SynodMessage;
    if (typed.kind === 'promise') return { ballot: typed.ballot };
    return typed.kind === 'accepted' ? { ballot: typed.ballot, first: SLOT, count: 1 } : undefined;
  },
  began: (recovered: RecoveredRole): Memory => {
    const { promised, voted, value } = recoverAcceptor(recovered);
    const votes = sameBallot(voted, NO_BALLOT) ? [] : [{ slot: SLOT, ballot: voted, entry: entryOf(value) }];
    return { promised, votes, truncatedBelow: 0 };
  },
};
