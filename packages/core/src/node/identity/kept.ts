import type { Recovered } from '../../storage/storage.js';
import { NODES } from '../directory/messages.js';
import { decoded, type Founding, foundingField } from './founding.js';
import { INTRODUCER } from './messages.js';

/** Storage key of the role that persists the cluster id. */
export const IDENTITY_KEY = `${NODES}/${INTRODUCER}`;

/** Returns the persisted founding set, or undefined if the data predates cluster ids. Throws `MalformedError`. */
export const keptIdentity = ({ roles }: Pick<Recovered, 'roles'>): Founding | undefined => {
  const kept = roles.get(IDENTITY_KEY);
  const last = [...(kept?.checkpoint ?? []), ...(kept?.records ?? [])].at(-1);
  return last && decoded(foundingField, last);
};
