import { digestBytes } from '../../encoding/digest.js';
import type { Entry } from '../../replication/log/entry.js';
import { type Fields, formatValue, type Phrasebook } from '../../tracing/message-templates.js';
import { type Ballot, NO_BALLOT, sameBallot } from '../ballot.js';
import { enrolmentPhrases } from '../enrolment/transcript-templates.js';

/** Formats a value for transcripts. Values are opaque, so a digest identifies them. */
export const describeTraceValue = (value: unknown): string => `value #${(digestBytes(value as Uint8Array) >>> 0).toString(16)}`;

/**
 * Builds the templates that describe Synod messages in simulation transcripts, in the terms of the Paxos papers. `describeTraceValue`
 * formats values; `⊥` means no ballot.
 */
export const synodPhrasesWith = (describeTraceValue: (value: unknown) => string): Phrasebook => {
  const formatEntry = ({ entry, entries }: Fields): string =>
    describeTraceValue(((entry ?? (entries as readonly Entry[])[0]) as Entry).payload);
  return {
    messages: {
      prepare: 'prepare {ballot}',
      promise: ({ ballot, voted, value }) =>
        `promise ${formatValue(ballot)}: ${sameBallot(voted as Ballot, NO_BALLOT) ? 'no vote' : `voted at ${formatValue(voted)} for ${describeTraceValue(value)}`}`,
      accept: ({ ballot, value }) => `accept ${formatValue(ballot)} ${describeTraceValue(value)}`,
      accepted: ({ ballot, value }) => `accepted ${formatValue(ballot)} ${describeTraceValue(value)}`,
      nack: 'nack {ballot}: promised {promised}',
      ask: 'what did you vote for?',
      probe: 'what have you promised?',
      probed: 'promised {promised}',
      request: ({ proposes, value }) =>
        proposes === true ? `request: propose ${describeTraceValue(value)}` : 'request: finish what was voted for',
      chosen: ({ value }) => `${describeTraceValue(value)} is chosen`,
      leaderIs: '{node} has a higher ballot',
      ...enrolmentPhrases,
    },
    events: {
      request: ({ payload }) => `wants ${describeTraceValue(payload)}`,
      stand: 'begins ballot {ballot}',
      preempted: 'is preempted: {ballot} by {by}',
      lead: ({ ballot, adopted }) => `may propose at ${formatValue(ballot)}: ${adopted === 0 ? 'what it wants' : 'what was voted for'}`,
      propose: (fields) => `proposes ${formatEntry(fields)} at ${formatValue(fields.ballot)}`,
      promise: 'promises {ballot}',
      vote: (fields) => `votes at ${formatValue(fields.ballot)} for ${formatEntry(fields)}`,
      choose: (fields) => `knows that ${formatEntry(fields)} is chosen at ${formatValue(fields.ballot)}`,
      apply: (fields) => `learns ${formatEntry(fields)}`,
      ignore: 'ignores {message}: {reason}',
    },
    // Hide these events as redundant: the `accept` messages show the proposal, and `enrolled` shows which node's data an acceptor recorded.
    routine: { messages: ['ask'], events: ['propose', 'record'] },
  };
};

export const synodPhrases: Phrasebook = synodPhrasesWith(describeTraceValue);
