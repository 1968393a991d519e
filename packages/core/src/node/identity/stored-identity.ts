import type { Recovered } from '../../storage/storage.js';
import { NODES } from '../directory/messages.js';
import { type BootstrapSet, bootstrapSetField, decodeField } from './founding-nodes.js';
import { ANNOUNCER } from './messages.js';

/** Storage key of the role that persists the cluster id. */
export const IDENTITY_KEY = `${NODES}/${ANNOUNCER}`;

/**
 * Returns the persisted set of nodes that had met when the cluster got its id, or undefined if the data predates cluster ids. Throws
 * `MalformedError`.
 */
export const storedBootstrapSet = ({ roles }: Pick<Recovered, 'roles'>): BootstrapSet | undefined => {
  const recovered = roles.get(IDENTITY_KEY);
  const last = [...(recovered?.checkpoint ?? []), ...(recovered?.records ?? [])].at(-1);
  return last && decodeField(bootstrapSetField, last);
};
