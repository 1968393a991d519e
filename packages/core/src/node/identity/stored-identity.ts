import type { Recovered } from '../../storage/storage.js';
import { NODES } from '../directory/messages.js';
import { type BootstrapSet, bootstrapSetField, decodeField } from './bootstrap-set.js';
import { ANNOUNCER } from './messages.js';

/** Storage key of the role that persists the cluster id. */
export const IDENTITY_KEY = `${NODES}/${ANNOUNCER}`;

/** Returns the persisted founding set, or undefined if the data predates cluster ids. Throws `MalformedError`. */
export const storedBootstrapSet = ({ roles }: Pick<Recovered, 'roles'>): BootstrapSet | undefined => {
  const kept = roles.get(IDENTITY_KEY);
  const last = [...(kept?.checkpoint ?? []), ...(kept?.records ?? [])].at(-1);
  return last && decodeField(bootstrapSetField, last);
};
