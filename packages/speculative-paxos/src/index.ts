export type { SpeculativePaxosOptions, SpeculativePaxosSettings } from './options.js';
export { speculativePaxos } from './protocol.js';
