import { ascii, blob, flag, index, message, newForm, orNone, u32 } from '../../encoding/field-codecs.js';
import type { WireMessages } from '../../encoding/message-codec.js';
import { membershipField } from '../../replication/log/membership.js';
import { ballotField as ballot } from '../ballot.js';
import { type DataDirectoryRecorded, enrolWire, type RecordDataDirectory, settledWire } from '../enrolment/messages.js';
import type { MembershipUpdate } from '../membership/dependent-groups.js';
import type * as M from './messages.js';

const accepted = message<M.Accepted>('accepted', { ballot, value: blob });

const promise = { ballot, nonce: u32, voted: ballot, value: blob };
const probed = { nonce: u32, promised: ballot };
const by = orNone(ascii);

/** Codecs of the messages that an acceptor receives from other nodes. Local messages are omitted, so no frame can deliver one. */
export const acceptorWire: WireMessages<
  M.Prepare | M.Accept | M.LastVoteRequest | M.PromisedBallotRequest | RecordDataDirectory | DataDirectoryRecorded
> = {
  prepare: message<M.Prepare>('prepare', { ballot, nonce: u32 }),
  accept: message<M.Accept>('accept', { ballot, value: blob }),
  ask: message<M.LastVoteRequest>('ask', {}),
  probe: message<Omit<M.PromisedBallotRequest, 'term'>>('probe', { nonce: u32 }),
  ...enrolWire,
};

/** Codecs of the messages that a proposer receives from other nodes. */
export const proposerWire: WireMessages<M.Promise1b | M.Accepted | M.Nack | M.PromisedBallotResponse | M.Request | DataDirectoryRecorded> =
  {
    promise: message<Omit<M.Promise1b, 'by'>>('promise', promise),
    accepted,
    nack: message<M.Nack>('nack', { ballot, promised: ballot }),
    probed: message<Omit<M.PromisedBallotResponse, 'by'>>('probed', probed),
    request: { ...message<M.Request>('request', { origin: ascii, proposes: flag, value: blob }), headroomBytes: 2048 },
    enrolled: enrolWire.enrolled,
  };

/** Codecs of the messages that a learner receives from other nodes. */
export const learnerWire: WireMessages<M.Accepted | M.Chosen | M.ProposerRedirect> = {
  accepted,
  chosen: message<M.Chosen>('chosen', { value: blob }),
  leaderIs: message<M.ProposerRedirect>('leaderIs', { node: ascii }),
};

/** Codecs, by receiving role, of the Synod messages added after the first release. Nodes send them only once the membership has changed. */
export const laterWire = {
  acceptor: {
    ...settledWire,
    probe: newForm(message<M.PromisedBallotRequest>('probe', { nonce: u32, term: orNone(index) }), 'term'),
  },
  proposer: {
    ...settledWire,
    promise: newForm(message<M.Promise1b>('promise', { ...promise, by }), 'by'),
    probed: newForm(message<M.PromisedBallotResponse>('probed', { ...probed, by }), 'by'),
    members: message<MembershipUpdate>('members', { membership: membershipField }),
  },
};

/** The roles that may send each kind, by receiving role. */
export const senders = {
  proposer: { '*': ['acceptor'], request: ['learner', 'proposer'], members: ['acceptor', 'proposer'] },
  acceptor: { '*': ['proposer'], ask: ['learner', 'proposer'], enrol: ['acceptor', 'proposer'], enrolled: ['acceptor'] },
  learner: { '*': ['proposer'], accepted: ['acceptor'] },
  /** With distinguished learners, which pass the decision on. */
  relayingLearner: { '*': ['proposer'], accepted: ['acceptor'], chosen: ['learner', 'proposer'] },
};
