import { formatBallot } from '../../../consensus/ballot.js';
import type { Invariant } from '../../../consensus/observer.js';
import type { PromiseEvent, VoteEvent } from '../../../consensus/trace-events.js';
import type { AcceptorEvidence } from './acceptor-evidence.js';
import { type ChangingMembers, promiseOwnerObserver } from './changing-members.js';
import { PromiseTracker } from './promise-tracker.js';

/**
 * VoteGuard (Lamport, Paxos Made Simple, §2.2, P1a): an acceptor never votes below a promise of its current incarnation, or below a
 * received promise of an earlier one. An acceptor that loses its disk after a promise was received never votes again (`RULES.md` §10).
 */
export const voteGuard = (evidence: AcceptorEvidence, changes?: ChangingMembers): Invariant => ({
  name: 'VoteGuard',
  overhears: evidence.hearers,
  recalls: [evidence.acceptor],
  watch: (report) =>
    promiseOwnerObserver(changes, (owners) => {
      const promiseTracker = new PromiseTracker(evidence, owners);
      return {
        ...promiseTracker.observer,
        traces: ['promise', 'vote'],
        traced: (node, traced) => {
          const { event, ballot } = traced as PromiseEvent | VoteEvent;
          const reason = promiseTracker.against(node, ballot);
          if (event === 'vote' && reason !== undefined) report(`${node} votes at ${formatBallot(ballot)}, ${reason}`);
          promiseTracker.raise(node, ballot);
        },
      };
    }),
});
