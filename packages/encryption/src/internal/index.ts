/** Exports that only Synod's own packages use. */

export { decryptedIfEncrypted } from '../encrypted-stream.js';
