import {
  type Enrol,
  type Enrolled,
  enrolWire,
  fields,
  type NextStatePart,
  outcomesField,
  type StatePart,
  type SupportedFormat,
  stateTransferWire,
  supportedFormatWire,
  type WireMessages,
} from '@synod/core/consensus';
import { ORDERS } from './acceptor/pick.js';
import { commandField, commandsField } from './command.js';
import {
  type Begin,
  type Deliver,
  type Enter,
  type Executed,
  type Facts,
  type Follow,
  type Greeted,
  type Heard,
  type Hello,
  type Lack,
  NEEDS,
  type Outdated,
  type Probe,
  type Reported,
  type Request,
  type Sync,
  type Synced,
  type TimeIs,
  type TooFar,
} from './messages.js';

const log = { first: fields.index, before: fields.index, commands: commandsField };
const order = fields.oneOf(...ORDERS);

/**
 * Codecs for the messages that each role accepts from other nodes. Their order is part of the wire format. Other messages never leave a
 * node.
 */
export const acceptorWire: WireMessages<
  | Request
  | Deliver
  | Hello
  | Sync
  | Synced
  | Outdated
  | Lack
  | Facts
  | Enter
  | Follow
  | Begin
  | Reported
  | TooFar
  | StatePart
  | NextStatePart
  | Enrol
  | Enrolled
> = {
  request: fields.message<Request>('request', { command: commandField }),
  deliver: fields.message<Deliver>('deliver', { command: commandField }),
  hello: fields.message<Hello>('hello', {}),
  sync: fields.message<Sync>('sync', { view: fields.index, length: fields.index, chosen: fields.index, hash: fields.index }),
  synced: fields.message<Synced>('synced', { view: fields.index, length: fields.index, hash: fields.index }),
  outdated: fields.message<Outdated>('outdated', { promised: fields.index }),
  lack: fields.message<Lack>('lack', { view: fields.index, chosen: fields.index }),
  facts: fields.message<Facts>('facts', log),
  enter: fields.message<Enter>('enter', { view: fields.index, order, began: fields.index, ...log }),
  follow: fields.message<Follow>('follow', { view: fields.index, slot: fields.index, before: fields.index, command: commandField }),
  begin: fields.message<Begin>('begin', { view: fields.index, first: fields.index }),
  reported: fields.message<Reported>('reported', {
    view: fields.index,
    last: fields.index,
    order,
    began: fields.index,
    chosen: fields.index,
    before: fields.index,
    commands: commandsField,
  }),
  tooFar: fields.message<TooFar>('tooFar', { view: fields.index }),
  ...stateTransferWire,
  ...enrolWire,
};

export const proposerWire: WireMessages<Greeted | Executed> = {
  greeted: fields.message<Greeted>('greeted', { view: fields.index, chosen: fields.index }),
  executed: fields.message<Executed>('executed', {
    life: fields.index,
    number: fields.index,
    view: fields.index,
    slot: fields.index,
    hash: fields.index,
    needs: fields.oneOf(...NEEDS),
    outcomes: outcomesField,
  }),
};

/**
 * Message kinds that older versions do not know. Only ever append, with a version number that no release has used: `fields.since(7, …)`.
 */
export const laterWire = {
  acceptor: { probe: fields.message<Probe>('probe', { number: fields.index }), ...supportedFormatWire } satisfies WireMessages<
    Probe | SupportedFormat
  >,
  proposer: {
    heard: fields.message<Heard>('heard', { number: fields.index }),
    timeIs: fields.since(7, fields.message<TimeIs>('timeIs', { time: fields.index })),
  } satisfies WireMessages<Heard | TimeIs>,
};
