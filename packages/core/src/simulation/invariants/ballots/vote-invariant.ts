import type { QuorumSystem } from '../../../consensus/quorum.js';
import { type Invariant, type Observer, overrideObserver, type Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import type { AcceptorEvidence } from './acceptor-evidence.js';
import { type ChangingMembers, voteCountingObserver } from './membership-tracker.js';
import { VoteHistory } from './vote-history.js';

/** Defines an invariant over the acceptors' votes and replies. Each checker fills its own `VoteHistory`, which is truncated here. */
export const voteInvariant =
  (
    name: string,
    createChecker: (
      history: VoteHistory,
      evidence: AcceptorEvidence,
      report: Report,
    ) => Observer & Pick<Required<Observer>, 'traces' | 'traced'>,
  ) =>
  (quorum: QuorumSystem, evidence: AcceptorEvidence, changes?: ChangingMembers): Invariant => ({
    name,
    overhears: evidence.receiverRoles,
    recalls: [evidence.acceptor],
    watch: (report) =>
      voteCountingObserver(quorum, changes, (acceptors) => {
        const history = new VoteHistory(acceptors);
        const checker = createChecker(history, evidence, report);
        return overrideObserver(checker, {
          traces: [...checker.traces, 'truncate'],
          messageKinds: evidence.kinds,
          traced: (node, traced) => {
            const event = traced as ConsensusEvent;
            if (event.event === 'truncate') history.truncated(node, event.below);
            else checker.traced(node, event);
          },
        });
      }),
  });
