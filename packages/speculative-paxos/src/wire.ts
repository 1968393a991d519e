import {
  type DataDirectoryRecorded,
  enrolWire,
  fields,
  type NextStatePart,
  outcomesField,
  type RecordDataDirectory,
  type StatePart,
  stateTransferWire,
  type WireMessages,
} from '@synod/core/consensus';
import { type SupportedFormat, supportedFormatWire } from '@synod/core/internal';
import { ORDERS } from './acceptor/log-merge.js';
import { commandField, commandsField } from './command.js';
import {
  type BroadcastProbeReply,
  type BroadcastProbeRequest,
  type CatchUpRequest,
  type CatchUpResponse,
  type ClockReading,
  type DeliverCommand,
  type Executed,
  type HelloReply,
  type LogSyncPoll,
  type LogSyncReply,
  type LogTruncated,
  type OrderedCommand,
  type ProposerHello,
  REPLY_QUORUMS,
  type RelayRequest,
  type StaleViewRejection,
  type StartView,
  type StartViewChange,
  type ViewChangeReply,
} from './messages.js';

const log = { first: fields.index, before: fields.index, commands: commandsField };
const order = fields.oneOf(...ORDERS);

/**
 * Codecs for the messages that each role accepts from other nodes. Their order is part of the wire format. Other messages never leave a
 * node.
 */
export const acceptorWire: WireMessages<
  | RelayRequest
  | DeliverCommand
  | ProposerHello
  | LogSyncPoll
  | LogSyncReply
  | StaleViewRejection
  | CatchUpRequest
  | CatchUpResponse
  | StartView
  | OrderedCommand
  | StartViewChange
  | ViewChangeReply
  | LogTruncated
  | StatePart
  | NextStatePart
  | RecordDataDirectory
  | DataDirectoryRecorded
> = {
  request: fields.message<RelayRequest>('request', { command: commandField }),
  deliver: fields.message<DeliverCommand>('deliver', { command: commandField }),
  hello: fields.message<ProposerHello>('hello', {}),
  sync: fields.message<LogSyncPoll>('sync', { view: fields.index, length: fields.index, chosen: fields.index, hash: fields.index }),
  synced: fields.message<LogSyncReply>('synced', { view: fields.index, length: fields.index, hash: fields.index }),
  outdated: fields.message<StaleViewRejection>('outdated', { promised: fields.index }),
  lack: fields.message<CatchUpRequest>('lack', { view: fields.index, chosen: fields.index }),
  facts: fields.message<CatchUpResponse>('facts', log),
  enter: fields.message<StartView>('enter', { view: fields.index, order, began: fields.index, ...log }),
  follow: fields.message<OrderedCommand>('follow', { view: fields.index, slot: fields.index, before: fields.index, command: commandField }),
  begin: fields.message<StartViewChange>('begin', { view: fields.index, first: fields.index }),
  reported: fields.message<ViewChangeReply>('reported', {
    view: fields.index,
    last: fields.index,
    order,
    began: fields.index,
    chosen: fields.index,
    before: fields.index,
    commands: commandsField,
  }),
  tooFar: fields.message<LogTruncated>('tooFar', { view: fields.index }),
  ...stateTransferWire,
  ...enrolWire,
};

export const proposerWire: WireMessages<HelloReply | Executed> = {
  greeted: fields.message<HelloReply>('greeted', { view: fields.index, chosen: fields.index }),
  executed: fields.message<Executed>('executed', {
    incarnation: fields.index,
    number: fields.index,
    view: fields.index,
    slot: fields.index,
    hash: fields.index,
    needs: fields.oneOf(...REPLY_QUORUMS),
    outcomes: outcomesField,
  }),
};

/**
 * Message kinds that older versions do not know. Only ever append, with a version number that no release has used: `fields.since(15, …)`.
 */
export const laterWire = {
  acceptor: {
    probe: fields.message<BroadcastProbeRequest>('probe', { number: fields.index }),
    ...supportedFormatWire,
  } satisfies WireMessages<BroadcastProbeRequest | SupportedFormat>,
  proposer: {
    heard: fields.message<BroadcastProbeReply>('heard', { number: fields.index }),
    timeIs: fields.since(7, fields.message<ClockReading>('timeIs', { time: fields.index })),
  } satisfies WireMessages<BroadcastProbeReply | ClockReading>,
};

/** The roles that may send each kind, by receiving role. */
export const senders = {
  proposer: { '*': ['acceptor'] },
  acceptor: { '*': ['acceptor'], request: ['proposer'], hello: ['proposer'], probe: ['proposer'], deliver: ['proposer', 'acceptor'] },
};
