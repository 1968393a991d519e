/** `@synod/core/tracing`: formats the trace events of nodes for tools that display them. */

export type { TracedEvent } from '../actor/tracer.js';
export { multiPaxosPhrases } from '../consensus/multi-paxos/messages/transcript-templates.js';
export { registerPhrases } from '../consensus/register/transcript-templates.js';
export { synodPhrases } from '../consensus/synod/transcript-templates.js';
export { traceLine } from './event-json.js';
export { type Fields, type Phrase, type Phrasebook, phrase } from './message-templates.js';
export { story, Transcript, type TranscriptOptions, transcriptOf } from './transcript.js';
