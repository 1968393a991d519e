/** Exports that only Synod's own packages use. */

export { streamKeyName } from '../stream-key-name.js';
