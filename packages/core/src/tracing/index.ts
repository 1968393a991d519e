/** `@synod/core/tracing`: formats the trace events of nodes for tools that display them. */

export type { TracedEvent } from '../actor/tracer.js';
export { multiPaxosPhrases } from '../consensus/multi-paxos/messages/transcript-templates.js';
export { traceLine } from './event-json.js';
export type { Fields, Phrase, Phrasebook } from './message-templates.js';
export { Transcript, type TranscriptOptions } from './transcript.js';
