/** `@synod/core/synod`: building blocks of the single-decree Synod, for protocols that decide one value in their own way. */

export type { AcceptorState } from './acceptor/acceptor-log.js';
export type { AcceptorHooks } from './acceptor/acceptor-rules.js';
export { DurableVoter } from './acceptor/durable-voter.js';
export { Call } from './client/call.js';
export { decreeClient } from './client/decree-client.js';
export { type DecisionSource, PendingCalls } from './client/pending-calls.js';
export { ProposerSelector } from './client/proposer-selector.js';
export { DecisionPoller } from './learner/decision-poller.js';
export type {
  Accept,
  CallExpiryAndRetryTimer,
  CallsExpired,
  Chosen,
  Decided,
  LastVoteRequest,
  Nack,
  Prepare,
  ProbeTimer,
  PromisedBallotRequest,
  PromisedBallotResponse,
  ProposerRedirect,
  Request,
  VoteQueryTimer,
} from './messages.js';
export { BallotAllocator, type BallotMessage } from './proposer/ballot-allocator.js';
export { PendingRequests } from './proposer/pending-requests.js';
export { type Agent, acceptor, decisions, learner, proposer, shownValue } from './standalone-roles.js';
export { SLOT } from './trace-helpers.js';
export { synodPhrasesWith } from './transcript-templates.js';
export { acceptorWire, learnerWire, proposerWire } from './wire.js';
