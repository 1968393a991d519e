/** Exports that only Synod's own packages use. */

export { namesNode } from '../tls.js';
