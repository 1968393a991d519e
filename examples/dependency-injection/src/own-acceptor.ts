import type { Address } from 'synod/core/consensus';
import { type Accept, Kind, type Prepare, plugin, type RoleContext, VotingState } from 'synod/core/multi-paxos';

class OwnAcceptor {
  [Kind.prepare](message: Prepare, from: Address, { context }: RoleContext): void {
    VotingState.of(context).answerPrepare(message, from);
  }

  [Kind.accept](message: Accept, from: Address, { context, delegate }: RoleContext): void {
    const { ballot, first, entries, commit } = message;
    const voting = VotingState.of(context);
    if (voting.has('may vote', Kind.accept, ballot, from)) {
      if (voting.refuses(Kind.accept, ballot, from)) return;
      if (voting.log.compareVotes(ballot, first, entries) === 'new') voting.vote(ballot, first, entries, commit);
    }
    // The built-in acceptor confirms the vote, passes chosen entries to the learner, and truncates the log.
    delegate(message, from);
  }
}

export const ownAcceptor = plugin({ name: 'own-acceptor/1', roles: { acceptor: OwnAcceptor } });
