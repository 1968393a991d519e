/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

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
