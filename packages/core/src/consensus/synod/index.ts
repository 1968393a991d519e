/** `@synod/core/synod`: building blocks of the single-decree Synod, for protocols that decide one value in their own way. */

export type { AcceptorState } from './acceptor/acceptor-log.js';
export type { AcceptorHooks } from './acceptor/acceptor-rules.js';
export { DurableVoter } from './acceptor/durable-voter.js';
export { Call } from './client/call.js';
export { decreeClient } from './client/decree-client.js';
export { type DecisionSource, PendingCalls } from './client/pending-calls.js';
export { finishing, ProposerSelector } from './client/proposer-selector.js';
export { DecisionPoller } from './learner/decision-poller.js';
export type {
  Accept,
  BackOffTimer,
  CallExpiryAndRetryTimer,
  CallsExpired,
  Chosen,
  ClientMessage,
  Decided,
  LastVoteRequest,
  Learn,
  Nack,
  Prepare,
  ProbeTimer,
  PromisedBallotRequest,
  PromisedBallotResponse,
  Propose,
  ProposerRedirect,
  Request,
  RetryTimer,
  VoteQueryTimer,
  WatchDecision,
} from './messages.js';
export { checkedCodec, fitted } from './options.js';
export { BallotAllocator, type BallotMessage, type OwningBallots, owningBallots } from './proposer/ballot-allocator.js';
export { PendingRequests } from './proposer/pending-requests.js';
export { type Agent, acceptor, decisions, learner, proposer, shownValue } from './standalone-roles.js';
export { entryOf, SLOT } from './trace-helpers.js';
export { describeTraceValue, synodPhrasesWith } from './transcript-templates.js';
export { acceptorWire, learnerWire, proposerWire } from './wire.js';

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { acceptorCheckpoint, promiseRecord, recoverAcceptor, voteRecord } from './acceptor/acceptor-log.js';
/** @internal */
export { AcceptorRules, type Triple } from './acceptor/acceptor-rules.js';
/** @internal */
export { TIMES, withDefaults } from './options.js';
/** @internal */
export { StartupBallotDelay } from './proposer/startup-ballot-delay.js';
/** @internal */
export { proposalEvents } from './trace-helpers.js';

// ── Deprecated.

export * from './deprecated.js';
