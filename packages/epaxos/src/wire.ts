import {
  type DataDirectoryRecorded,
  enrolWire,
  fields,
  outcomesField,
  type RecordDataDirectory,
  stateTransferWire,
  type WireMessages,
} from '@synod/core/consensus';
import { classesField, commandField } from './command.js';
import {
  type Accept,
  type Accepted,
  type BallotRefused,
  type ClockReading,
  type Commit,
  type DependencyQuery,
  type DependencyReply,
  type ForwardCommand,
  type ForwardHello,
  type ForwardHelloReply,
  type ForwardRefused,
  type ForwardResult,
  type MoreDecisions,
  type PreAccept,
  type PreAccepted,
  type Prepare,
  type ProgressGossip,
  type Promised,
  STATUSES,
} from './messages.js';

const instanceAndBallot = { instance: fields.index, ballot: fields.index };
export const prefixesField = fields.list(fields.index, 8);
const decision = { instance: fields.index, command: commandField, dependencies: prefixesField };
const reads = { incarnation: fields.index, call: fields.index };
const carry = { incarnation: fields.index, forwarderId: fields.index, floor: fields.index, command: commandField };
/** No-ops and upgrades come only from a member's acceptor. The headroom is for key classes and dependencies. */
const carryChecks = {
  isValidFrom: (_: string, { command }: Pick<ForwardCommand, 'command'>): boolean => command.type !== 'no-op' && command.type !== 'upgrade',
  headroomBytes: 4096,
};
const proposal = { ...instanceAndBallot, command: commandField, dependencies: prefixesField };

/**
 * Codecs for the messages that each role accepts from other nodes. Their order is part of the wire format. Other messages never leave a
 * node.
 */
export const acceptorWire: WireMessages<
  PreAccept | Accept | Commit | Prepare | DependencyQuery | ProgressGossip | MoreDecisions | RecordDataDirectory | DataDirectoryRecorded
> = {
  preAccept: fields.message<PreAccept>('preAccept', proposal),
  accept: fields.message<Accept>('accept', proposal),
  commit: fields.message<Commit>('commit', decision),
  prepare: fields.message<Prepare>('prepare', instanceAndBallot),
  survey: fields.message<DependencyQuery>('survey', { ...reads, classes: classesField }),
  progress: fields.message<ProgressGossip>('progress', { committed: prefixesField, saved: prefixesField }),
  more: fields.message<MoreDecisions>('more', {}),
  ...enrolWire,
};

export const leaderWire: WireMessages<
  | PreAccepted
  | Accepted
  | Promised
  | BallotRefused
  | DependencyReply
  | ForwardHello
  | ForwardHelloReply
  | ForwardCommand
  | ForwardResult
  | ForwardRefused
> = {
  preAccepted: fields.message<PreAccepted>('preAccepted', { ...instanceAndBallot, dependencies: prefixesField, unchanged: fields.flag }),
  accepted: fields.message<Accepted>('accepted', instanceAndBallot),
  promised: fields.message<Promised>('promised', {
    ...proposal,
    voted: fields.index,
    status: fields.oneOf(...STATUSES),
    unchanged: fields.flag,
  }),
  refused: fields.message<BallotRefused>('refused', { instance: fields.index, promised: fields.index }),
  surveyed: fields.message<DependencyReply>('surveyed', { ...reads, dependencies: prefixesField }),
  greet: fields.message<ForwardHello>('greet', {}),
  greeted: fields.message<ForwardHelloReply>('greeted', { incarnation: fields.index, forwarderId: fields.index }),
  carry: { ...fields.message<Omit<ForwardCommand, 'until'>>('carry', carry), ...carryChecks },
  carried: fields.message<ForwardResult>('carried', {
    incarnation: fields.index,
    forwarderId: fields.index,
    call: fields.index,
    outcomes: outcomesField,
  }),
  notCarried: fields.message<ForwardRefused>('notCarried', {
    incarnation: fields.index,
    forwarderId: fields.index,
    call: fields.index,
    isLost: fields.flag,
  }),
};

/**
 * Codecs for the leader's message kinds that older versions do not know. Only ever append, with a version number that no release has used:
 * `fields.since(15, …)`.
 */
export const laterLeaderWire = {
  clockIs: fields.since(7, fields.message<ClockReading>('clockIs', { incarnation: fields.index, clock: fields.index })),
  carry: fields.since(
    7,
    fields.newForm<ForwardCommand>(
      { ...fields.message<ForwardCommand>('carry', { ...carry, until: fields.orNone(fields.index) }), ...carryChecks },
      'until',
    ),
  ),
} satisfies WireMessages<ClockReading | ForwardCommand>;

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
