import { describeTraceValue, synodPhrases } from '@synod/core/internal';
import type { Phrasebook } from '@synod/core/tracing';

/**
 * The templates for rendering single-decree Fast Paxos messages and events in transcripts, in the papers' terms. `3.a-1` denotes the fast
 * round that precedes the classic round of ballot `3.a`.
 */
export const fastSynodPhrases: Phrasebook = {
  messages: {
    ...synodPhrases.messages,
    any: 'any value at {ballot}',
    proposal: (fields) => `proposal: ${describeTraceValue(fields.value)}`,
  },
  events: { ...synodPhrases.events, open: 'opens {ballot} to any proposed value' },
  routine: { messages: ['ask', 'seek'], events: ['propose', 'record'] },
};
