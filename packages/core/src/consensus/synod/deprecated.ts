/** The former names of exports and of their members. They keep released programs working. Only `index.ts` imports this file. */

import { aliasMembers } from '../../member-aliases.js';
import { InheritedMembership } from '../membership/inherited-membership.js';
import { AcceptorRules } from './acceptor/acceptor-rules.js';
import { DurableVoter } from './acceptor/durable-voter.js';
import { PendingCalls } from './client/pending-calls.js';
import { ProposerSelector } from './client/proposer-selector.js';
import { DecisionPoller } from './learner/decision-poller.js';
import { BallotAllocator } from './proposer/ballot-allocator.js';
import { PendingRequests } from './proposer/pending-requests.js';
import { StartupBallotDelay } from './proposer/startup-ballot-delay.js';

export type {
  /** @deprecated Use `AcceptorHooks`. */
  AcceptorHooks as Licence,
} from './acceptor/acceptor-rules.js';
export {
  /** @deprecated Use `DurableVoter`. */
  DurableVoter as Voter,
} from './acceptor/durable-voter.js';
export type {
  /** @deprecated Use `DecisionSource`. */
  DecisionSource as Recourse,
} from './client/pending-calls.js';
export {
  /** @deprecated Use `PendingCalls`. */
  PendingCalls as Callers,
} from './client/pending-calls.js';
export {
  /** @deprecated Use `ProposerSelector`. */
  ProposerSelector as ProposerBelief,
} from './client/proposer-selector.js';
export {
  /** @deprecated Use `DecisionPoller`. */
  DecisionPoller as Inquiry,
} from './learner/decision-poller.js';
export type {
  /** @deprecated Use `CallExpiryAndRetryTimer`. */
  CallExpiryAndRetryTimer as LookTimer,
  /** @deprecated Use `CallsExpired`. */
  CallsExpired as Expired,
  /** @deprecated Use `LastVoteRequest`. */
  LastVoteRequest as Ask,
  /** @deprecated Use `PromisedBallotRequest`. */
  PromisedBallotRequest as Probe,
  /** @deprecated Use `PromisedBallotResponse`. */
  PromisedBallotResponse as Probed,
  /** @deprecated Use `ProposerRedirect`. */
  ProposerRedirect as LeaderIs,
  /** @deprecated Use `VoteQueryTimer`. */
  VoteQueryTimer as AskTimer,
  /** @deprecated Use `WatchDecision`. */
  WatchDecision as Watch,
} from './messages.js';
export {
  /** @deprecated Use `BallotAllocator`. */
  BallotAllocator as OwnBallots,
} from './proposer/ballot-allocator.js';
export {
  /** @deprecated Use `PendingRequests`. */
  PendingRequests as Requests,
} from './proposer/pending-requests.js';
export {
  /** @deprecated Use `StartupBallotDelay`. */
  StartupBallotDelay as FirstBallot,
} from './proposer/startup-ballot-delay.js';
export {
  /** @deprecated Use `describeTraceValue`. */
  describeTraceValue as tellValue,
} from './transcript-templates.js';

declare module './acceptor/acceptor-rules.js' {
  interface AcceptorRules {
    /** @deprecated */ ask: this['reportLastVote'];
    /** @deprecated */ probe: this['reportPromise'];
    /** @deprecated */ show: this['updateGauges'];
  }
}
aliasMembers(AcceptorRules, { ask: 'reportLastVote', probe: 'reportPromise', show: 'updateGauges' });

declare module './proposer/ballot-allocator.js' {
  interface BallotAllocator {
    /** @deprecated */ begun: this['observeRound'];
  }
}
aliasMembers(BallotAllocator, { begun: 'observeRound' });

declare module './learner/decision-poller.js' {
  interface DecisionPoller {
    /** @deprecated */ askTimer: this['queryAcceptors'];
    /** @deprecated */ begin: this['start'];
    /** @deprecated */ hasten: this['queryNow'];
    /** @deprecated */ show: this['updateGauges'];
  }
}
aliasMembers(DecisionPoller, { askTimer: 'queryAcceptors', begin: 'start', hasten: 'queryNow', show: 'updateGauges' });

declare module './acceptor/durable-voter.js' {
  interface DurableVoter {
    /** @deprecated */ ask: this['reportLastVote'];
    /** @deprecated */ probe: this['reportPromise'];
    /** @deprecated */ show: this['updateGauges'];
  }
}
aliasMembers(DurableVoter, { ask: 'reportLastVote', probe: 'reportPromise', show: 'updateGauges' });

declare module '../membership/inherited-membership.js' {
  interface InheritedMembership {
    /** @deprecated */ asked: this['acceptorsToQuery'];
  }
}
aliasMembers(InheritedMembership, { asked: 'acceptorsToQuery' });

declare module './client/pending-calls.js' {
  interface PendingCalls {
    /** @deprecated */ leaderIs: this['onRedirect'];
    /** @deprecated */ lookTimer: this['expireAndRetry'];
    /** @deprecated */ tell: this['notifyClient'];
    /** @deprecated */ show: this['updateGauges'];
  }
}
aliasMembers(PendingCalls, { leaderIs: 'onRedirect', lookTimer: 'expireAndRetry', tell: 'notifyClient', show: 'updateGauges' });

declare module './proposer/pending-requests.js' {
  interface PendingRequests {
    /** @deprecated */ own: this['proposedValue'];
  }
}
aliasMembers(PendingRequests, { own: 'proposedValue' });

declare module './client/proposer-selector.js' {
  interface ProposerSelector {
    /** @deprecated */ told: this['setHint'];
  }
}
aliasMembers(ProposerSelector, { told: 'setHint' });

declare module './proposer/startup-ballot-delay.js' {
  interface StartupBallotDelay {
    /** @deprecated */ ask: this['sendProbes'];
  }
}
aliasMembers(StartupBallotDelay, { ask: 'sendProbes' });
