/** `@synod/core/synod`: building blocks of the single-decree Synod, for protocols that decide one value in their own way. */

export {
  type AcceptorState,
  acceptorCheckpoint,
  promiseRecord,
  recoverAcceptor,
  voteRecord,
} from './acceptor/acceptor-log.js';
export {
  type AcceptorHooks,
  /** @deprecated Use `AcceptorHooks`. */
  type AcceptorHooks as Licence,
  AcceptorRules,
  type Triple,
} from './acceptor/rules.js';
export { Voter } from './acceptor/voter.js';
export { type Agent, acceptor, decisions, learner, proposer, shownValue } from './agents.js';
export { finishing, ProposerBelief } from './client/belief.js';
export {
  Callers,
  type DecisionSource,
  /** @deprecated Use `DecisionSource`. */
  type DecisionSource as Recourse,
} from './client/callers.js';
export { Call } from './client/calls.js';
export { decreeClient } from './client/client.js';
export { Inquiry } from './learner/inquiry.js';
export type {
  Accept,
  Ask,
  AskTimer,
  BackOffTimer,
  Chosen,
  ClientMessage,
  Decided,
  Expired,
  LeaderIs,
  Learn,
  LookTimer,
  Nack,
  Prepare,
  Probe,
  Probed,
  ProbeTimer,
  Propose,
  Request,
  RetryTimer,
  Watch,
} from './messages.js';
export { checkedCodec, fitted, TIMES, withDefaults } from './options.js';
export {
  describeTraceValue,
  /** @deprecated Use `describeTraceValue`. */
  describeTraceValue as tellValue,
  synodPhrasesWith,
} from './phrases.js';
export { FirstBallot } from './proposer/first-ballot.js';
export { type BallotMessage, OwnBallots, type OwningBallots, owningBallots } from './proposer/own-ballots.js';
export { Requests } from './proposer/requests.js';
export { entryOf, proposalEvents, SLOT } from './value-entry.js';
export { acceptorWire, learnerWire, proposerWire } from './wire.js';
