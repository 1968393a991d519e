/** `@synod/epaxos`: Egalitarian Paxos for Synod. */
export { EVERY_KEY, type Keys, type TouchedKeys } from './conflict-keys.js';
export type { EPaxosOptions, EPaxosSettings } from './options.js';
export { epaxos } from './protocol.js';
