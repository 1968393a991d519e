import { compareBallots, formatBallot } from '../../../consensus/ballot.js';
import type { PromiseEvent, VoteEvent } from '../../../consensus/trace-events.js';
import { promiseInvariant } from './promise-tracker.js';

/**
 * PromiseMonotone (Lamport, Paxos Made Simple, §2.2, P1a): an acceptor's promise never decreases, across all its incarnations; a vote is
 * also a promise. A promise that was never received may be lost in a crash. An acceptor must promise nothing if it restarts with a lower
 * promise than others have received, because its data is a stale copy, or if it lost its disk after others had received a promise or vote
 * (`RULES.md` §10).
 */
export const promiseMonotone = promiseInvariant('PromiseMonotone', (promiseTracker, report) => {
  /** For each acceptor that restarted with a lower promise than others have received, a description of its recovered state. */
  const regressions = new Map<string, string>();
  return {
    recovered: (actor, recovered) => {
      const memory = promiseTracker.onRecovered(actor, recovered);
      if (memory === undefined) return;
      regressions.delete(actor.node);
      const { reported, lost } = promiseTracker.currentPromisesOf(actor.node);
      if (lost || compareBallots(memory.promised, reported) >= 0) return;
      const description = `restarted having promised ${formatBallot(memory.promised)}`;
      regressions.set(actor.node, `${actor.node} reported ballot ${formatBallot(reported)}, but ${description}`);
    },
    traced: (node, traced) => {
      const { event, ballot } = traced as PromiseEvent | VoteEvent;
      const description = regressions.get(node);
      if (description !== undefined) report(`${description}; yet it ${event}s at ${formatBallot(ballot)}`);
      const reason = promiseTracker.refusalReason(node, ballot);
      if (event === 'promise' && reason !== undefined) report(`${node} promises ${formatBallot(ballot)}, ${reason}`);
      promiseTracker.raisePromise(node, ballot);
    },
  };
});
