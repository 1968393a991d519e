import { ballotField as ballot, enrolWire, fields, type WireMessages } from '@synod/core/consensus';
import { stepField as step } from '@synod/core/internal';
import * as synod from '@synod/core/synod';
import type * as M from './messages.js';

const { blob, message, u32 } = fields;
const { prepare, accept, ask, probe } = synod.acceptorWire;
const { nack, probed, request } = synod.proposerWire;
const { chosen, leaderIs } = synod.learnerWire;

const accepted = message<M.Accepted>('accepted', { ballot: step, value: blob });

/** Codecs for the messages that each role accepts from other nodes. Local messages are not listed, so no frame can contain one. */
export const acceptorWire = {
  prepare,
  accept,
  any: message<M.Any>('any', { ballot }),
  proposal: { ...message<M.Proposal>('proposal', { value: blob }), headroomBytes: 1024 },
  accepted,
  ask,
  probe,
  ...enrolWire,
} satisfies Partial<WireMessages<M.AcceptorMessage>>;

export const coordinatorWire = {
  promise: message<M.Promise1b>('promise', { ballot, nonce: u32, voted: step, value: blob }),
  accepted,
  nack,
  probed,
  request,
  enrolled: enrolWire.enrolled,
} satisfies Partial<WireMessages<M.CoordinatorMessage>>;

export const learnerWire: WireMessages<M.Accepted | synod.Chosen> = { accepted, chosen };

export const proposerWire: WireMessages<synod.ProposerRedirect> = { leaderIs };

/** The roles that may send each kind, by receiving role. */
export const senders = {
  coordinator: { '*': ['acceptor'], request: ['learner', 'proposer', 'coordinator'] },
  acceptor: {
    '*': ['coordinator'],
    proposal: ['proposer', 'coordinator'],
    accepted: ['acceptor'],
    ask: ['learner', 'coordinator'],
    enrol: ['acceptor', 'coordinator'],
    enrolled: ['acceptor'],
  },
  learner: { accepted: ['acceptor'], chosen: ['coordinator'] },
  proposer: { leaderIs: ['coordinator'] },
};
