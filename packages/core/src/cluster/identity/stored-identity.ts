import { decodeField, encodeField } from '../../encoding/field-bytes.js';
import type { Recovered } from '../../storage/storage.js';
import { lastRecordOf } from '../../storage/with-last-records.js';
import { ANNOUNCER } from '../messages/announcer.js';
import { NODES } from '../messages/directory.js';
import { type BootstrapSet, bootstrapSetField } from './founding-nodes.js';
import { RESTORE_ROLE, restoreManifestIn } from './restore-mark.js';

/** Storage key of the role that persists the cluster id. */
export const IDENTITY_KEY = `${NODES}/${ANNOUNCER}`;

/** Storage key of the groups that the node must not found. No actor owns it, and releases up to 0.10 keep it without reading it. */
export const LOST_GROUPS_KEY = `${NODES}/lost-groups`;

/** Encodes the founding nodes. Releases 0.8 to 0.14 may have appended the addresses of another cluster, which readers ignore. */
export const encodeIdentityRecord = (bootstrapSet: BootstrapSet): Uint8Array => encodeField(bootstrapSetField, bootstrapSet);

/** Undefined if the data predates cluster ids. Throws `MalformedError`. */
export const storedBootstrapSet = (recovered: Pick<Recovered, 'roles'>): BootstrapSet | undefined => {
  const last = lastRecordOf(recovered.roles.get(IDENTITY_KEY));
  return last && decodeField(bootstrapSetField, last);
};

/** Returns the kind of data on which no node has run yet, or undefined if one has. */
export const dataAtFirstStart = ({ roles }: Pick<Recovered, 'roles'>): 'nothing' | 'restored' | undefined => {
  const keys = [...roles.keys()].filter((key) => key !== LOST_GROUPS_KEY);
  if (roles.has(RESTORE_ROLE)) return keys.some((key) => key.startsWith(`${NODES}/`)) ? undefined : 'restored';
  return keys.some((key) => key.includes('/')) ? undefined : 'nothing';
};

/**
 * Returns the generation of each node that was restored with this data, or undefined if it was not restored. Early releases recorded none, and
 * their data may have served for long without a cluster id, so it counts as restored only at its first start.
 */
export const restoredGenerations = (recovered: Pick<Recovered, 'roles'>): ReadonlyMap<string, string> | undefined => {
  const manifest = restoreManifestIn(recovered);
  return manifest !== undefined || dataAtFirstStart(recovered) === 'restored' ? new Map(manifest?.generations) : undefined;
};
