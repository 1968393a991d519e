import { formatBallot } from '../../../consensus/ballot.js';
import type { PromiseEvent, VoteEvent } from '../../../consensus/trace-events.js';
import { promiseInvariant } from './promise-tracker.js';

/**
 * VoteGuard (Lamport, Paxos Made Simple, §2.2, P1a): an acceptor never votes below a ballot that it has promised. A promise from before a
 * restart counts only if another role received it. An acceptor that loses its disk after such a promise never votes again (`RULES.md` §10).
 */
export const voteGuard = promiseInvariant('VoteGuard', (promiseTracker, report) => ({
  traced: (node, traced) => {
    const { event, ballot } = traced as PromiseEvent | VoteEvent;
    const reason = promiseTracker.refusalReason(node, ballot);
    if (event === 'vote' && reason !== undefined) report(`${node} votes at ${formatBallot(ballot)}, ${reason}`);
    promiseTracker.raisePromise(node, ballot);
  },
}));
