import { describeTraceValue } from '@synod/core/synod';
import { type Phrasebook, synodPhrases } from '@synod/core/tracing';

/**
 * The phrasebook for single-decree Fast Paxos transcripts, in the papers' terms. `3.a-1` is the fast step before the classic step of ballot
 * `3.a`.
 */
export const fastSynodPhrases: Phrasebook = {
  messages: {
    ...synodPhrases.messages,
    any: 'any value at {ballot}',
    proposal: (fields) => `proposal: ${describeTraceValue(fields.value)}`,
  },
  events: { ...synodPhrases.events, open: 'opens {ballot} to whatever is proposed' },
  routine: { messages: ['ask', 'seek'], events: ['propose', 'record'] },
};
