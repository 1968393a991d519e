import { enrolWire, fields, outcomesField, stateTransferWire, type WireMessages } from '@synod/core/consensus';
import { classesField, commandField } from './command.js';
import type * as M from './messages.js';
import { STATUSES } from './messages.js';

const instanceAndBallot = { instance: fields.index, ballot: fields.index };
export const prefixesField = fields.list(fields.index, 8);
const decision = { instance: fields.index, command: commandField, dependencies: prefixesField };
const reads = { incarnation: fields.index, call: fields.index };
const carry = { incarnation: fields.index, forwarderId: fields.index, floor: fields.index, command: commandField };
/** No-ops and upgrades come only from a member's acceptor. The headroom is for key classes and dependencies. */
const carryChecks = {
  isValidFrom: (_: string, { command }: Pick<M.ForwardCommand, 'kind' | 'command'>): boolean =>
    command.type !== 'no-op' && command.type !== 'upgrade',
  headroomBytes: 4096,
};
const proposal = { ...instanceAndBallot, command: commandField, dependencies: prefixesField };

/**
 * Codecs for the messages that each role accepts from other nodes. Their order is part of the wire format. Other messages never leave a
 * node.
 */
export const acceptorWire = {
  preAccept: fields.message<M.PreAccept>('preAccept', proposal),
  accept: fields.message<M.Accept>('accept', proposal),
  commit: fields.message<M.Commit>('commit', decision),
  prepare: fields.message<M.Prepare>('prepare', instanceAndBallot),
  survey: fields.message<M.DependencyQuery>('survey', { ...reads, classes: classesField }),
  progress: fields.message<M.ProgressGossip>('progress', { committed: prefixesField, saved: prefixesField }),
  more: fields.message<M.MoreDecisions>('more', {}),
  ...enrolWire,
} satisfies Partial<WireMessages<M.AcceptorMessage>>;

export const leaderWire = {
  preAccepted: fields.message<M.PreAccepted>('preAccepted', { ...instanceAndBallot, dependencies: prefixesField, unchanged: fields.flag }),
  accepted: fields.message<M.Accepted>('accepted', instanceAndBallot),
  promised: fields.message<M.Promised>('promised', {
    ...proposal,
    voted: fields.index,
    status: fields.oneOf(...STATUSES),
    unchanged: fields.flag,
  }),
  refused: fields.message<M.BallotRefused>('refused', { instance: fields.index, promised: fields.index }),
  surveyed: fields.message<M.DependencyReply>('surveyed', { ...reads, dependencies: prefixesField }),
  greet: fields.message<M.ForwardHello>('greet', {}),
  greeted: fields.message<M.ForwardHelloReply>('greeted', { incarnation: fields.index, forwarderId: fields.index }),
  carry: { ...fields.message<Omit<M.ForwardCommand, 'until'>>('carry', carry), ...carryChecks },
  carried: fields.message<M.ForwardResult>('carried', {
    incarnation: fields.index,
    forwarderId: fields.index,
    call: fields.index,
    outcomes: outcomesField,
  }),
  notCarried: fields.message<M.ForwardRefused>('notCarried', {
    incarnation: fields.index,
    forwarderId: fields.index,
    call: fields.index,
    isLost: fields.flag,
  }),
} satisfies Partial<WireMessages<M.LeaderMessage>>;

/**
 * Codecs for the leader's message kinds that older versions do not know. Only ever append, with a version number that no release has used:
 * `fields.since(15, …)`.
 */
export const laterLeaderWire = {
  clockIs: fields.since(7, fields.message<M.ClockReading>('clockIs', { incarnation: fields.index, clock: fields.index })),
  carry: fields.since(
    7,
    fields.newForm<M.ForwardCommand>(
      { ...fields.message<M.ForwardCommand>('carry', { ...carry, until: fields.orNone(fields.index) }), ...carryChecks },
      'until',
    ),
  ),
} satisfies WireMessages<M.ClockReading | M.ForwardCommand>;

export const learnerWire = stateTransferWire;

/** The roles that may send each kind, by receiving role. */
export const senders = {
  leader: {
    '*': ['leader'],
    preAccepted: ['acceptor'],
    accepted: ['acceptor'],
    promised: ['acceptor'],
    refused: ['acceptor'],
    surveyed: ['acceptor'],
  },
  acceptor: { '*': ['acceptor'], preAccept: ['leader'], accept: ['leader'], prepare: ['leader'], survey: ['leader'] },
  learner: { '*': ['learner'] },
};
