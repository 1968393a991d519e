/** `@synod/core/tracing`: formats the trace events of nodes for tools that display them. */

export type { TracedEvent } from '../actor/tracer.js';
export { multiPaxosPhrases } from '../consensus/multi-paxos/messages/phrases.js';
export { registerPhrases } from '../consensus/register/phrases.js';
export { synodPhrases } from '../consensus/synod/phrases.js';
export { type Fields, type Phrase, type Phrasebook, phrase } from './phrases.js';
export { traceLine } from './trace-line.js';
export { story, Transcript, type TranscriptOptions, transcriptOf } from './transcript.js';
