import { enrolWire, fields, outcomesField, stateTransferWire, type WireMessages } from '@synod/core/consensus';
import { type SupportedFormat, supportedFormatWire } from '@synod/core/internal';
import { ORDERS } from './acceptor/log-merge.js';
import { commandField, commandsField } from './command.js';
import type * as M from './messages.js';
import { REPLY_QUORUMS } from './messages.js';

const log = { first: fields.index, before: fields.index, commands: commandsField };
const order = fields.oneOf(...ORDERS);

/**
 * Codecs for the messages that each role accepts from other nodes. Their order is part of the wire format. Other messages never leave a
 * node.
 */
export const acceptorWire = {
  request: fields.message<M.RelayRequest>('request', { command: commandField }),
  deliver: fields.message<M.DeliverCommand>('deliver', { command: commandField }),
  hello: fields.message<M.ProposerHello>('hello', {}),
  sync: fields.message<M.LogSyncPoll>('sync', { view: fields.index, length: fields.index, chosen: fields.index, hash: fields.index }),
  synced: fields.message<M.LogSyncReply>('synced', { view: fields.index, length: fields.index, hash: fields.index }),
  outdated: fields.message<M.StaleViewRejection>('outdated', { promised: fields.index }),
  lack: fields.message<M.CatchUpRequest>('lack', { view: fields.index, chosen: fields.index }),
  facts: fields.message<M.CatchUpResponse>('facts', log),
  enter: fields.message<M.StartView>('enter', { view: fields.index, order, began: fields.index, ...log }),
  follow: fields.message<M.OrderedCommand>('follow', {
    view: fields.index,
    slot: fields.index,
    before: fields.index,
    command: commandField,
  }),
  begin: fields.message<M.StartViewChange>('begin', { view: fields.index, first: fields.index }),
  reported: fields.message<M.ViewChangeReply>('reported', {
    view: fields.index,
    last: fields.index,
    order,
    began: fields.index,
    chosen: fields.index,
    before: fields.index,
    commands: commandsField,
  }),
  tooFar: fields.message<M.LogTruncated>('tooFar', { view: fields.index }),
  ...stateTransferWire,
  ...enrolWire,
} satisfies Partial<WireMessages<M.AcceptorMessage>>;

export const proposerWire: WireMessages<M.HelloReply | M.Executed> = {
  greeted: fields.message<M.HelloReply>('greeted', { view: fields.index, chosen: fields.index }),
  executed: fields.message<M.Executed>('executed', {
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
    probe: fields.message<M.BroadcastProbeRequest>('probe', { number: fields.index }),
    ...supportedFormatWire,
  } satisfies WireMessages<M.BroadcastProbeRequest | SupportedFormat>,
  proposer: {
    heard: fields.message<M.BroadcastProbeReply>('heard', { number: fields.index }),
    timeIs: fields.since(7, fields.message<M.ClockReading>('timeIs', { time: fields.index })),
  } satisfies WireMessages<M.BroadcastProbeReply | M.ClockReading>,
};

/** The roles that may send each kind, by receiving role. */
export const senders = {
  proposer: { '*': ['acceptor'] },
  acceptor: { '*': ['acceptor'], request: ['proposer'], hello: ['proposer'], probe: ['proposer'], deliver: ['proposer', 'acceptor'] },
};
