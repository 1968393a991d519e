import { type Fields, formatValue, type Phrasebook } from '../../tracing/message-templates.js';
import type { Ballot } from '../ballot.js';
import { decodeState, type RegisterState } from './state.js';

const formatState = ({ state }: Fields): string => {
  const { version, value }: RegisterState = decodeState(state as Uint8Array);
  if (version === 0) return 'nothing';
  return `version ${version}${value === undefined ? ', a tombstone' : ''}`;
};

const formatNext = ({ next }: Fields): string => ((next as Ballot).round === 0 ? '' : `, next ${formatValue(next)}`);

/** Human-readable templates for register messages and events in transcripts, using the terms of the paper. `⊥` stands for no ballot. */
export const registerPhrases: Phrasebook = {
  messages: {
    prepare: 'prepare {ballot} for {key}',
    promise: (fields) =>
      `promise ${formatValue(fields.ballot)} for ${fields.key}: voted at ${formatValue(fields.accepted)} for ${formatState(fields)}`,
    accept: (fields) => `accept ${formatValue(fields.ballot)} for ${fields.key}: ${formatState(fields)}${formatNext(fields)}`,
    accepted: (fields) => `accepted ${formatValue(fields.ballot)} for ${fields.key}${formatNext(fields)}`,
    nack: 'nack {ballot} for {key}: promised {promised}',
    outdated: 'fenced: the deletion counter is {age}',
    survey: 'which rounds are promised?',
    surveyed: 'promised up to round {round}',
    list: 'term {term} starts; list keys from {from} on',
    listed: ({ keys, from, all }) => `${(keys as readonly string[]).length} keys from ${from} on, of ${all}`,
    members: 'the members have changed',
    takeStates: 'migrate the state from the previous members',
    'synod:groupMigrationResponse': ({ waitsFor }) =>
      waitsFor === undefined ? 'the previous members are no longer needed' : `not yet: ${waitsFor}`,
    forget: 'forget {key}, whose tombstone has {ballot}',
    forgotten: 'forgot {key}; the deletion counter is {age}',
    erase: 'erase {key} if it is the tombstone of {ballot}',
    erased: ({ key, gone }) => (gone ? `erased ${key}` : `${key} was not erased`),
    request: 'request {id}: {change} of {key}',
    clockIs: 'my clock shows {clock}',
    enrol: 'record my data directory',
    enrolled: 'data directory recorded',
    reply: 'reply to {id}: {status}',
  },
  events: {
    promise: 'promises {ballot} for {key}',
    vote: (fields) => `votes at ${formatValue(fields.ballot)} for ${fields.key}: ${formatState(fields)}${formatNext(fields)}`,
    propose: (fields) => `proposes ${fields.key} at ${formatValue(fields.ballot)}: ${formatState(fields)}, made of version ${fields.from}`,
    choose: (fields) => `knows that ${fields.key} is chosen at ${formatValue(fields.ballot)}: ${formatState(fields)}`,
    erase: 'erases {key}, the tombstone of {ballot}',
    end: 'rejects ballots of terms before {term}',
    fence: 'discards its cached state of {key}, whose tombstone has {ballot}',
    ignore: 'ignores {message}: {reason}',
  },
};
