export type { SpeculativePaxosOptions, SpeculativePaxosSettings } from './options.js';
export { speculativePaxos } from './protocol.js';
export { speculativePaxosPhrases } from './transcript-templates.js';
