import { lastDirectoryRecord } from '../../cluster/directory/directory-record.js';
import { storedBootstrapSet } from '../../cluster/identity/stored-identity.js';
import { DIRECTORY, NODES } from '../../cluster/messages/directory.js';
import { hasRole } from '../../consensus/membership/configuration-helpers.js';
import type { BackupMember } from '../../encoding/backup-writer.js';
import { ConfigurationError } from '../../errors.js';
import type { PersistedData } from '../../storage/offline-reader-interface.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';

/**
 * Throws `ConfigurationError` (`NOT_CONFIRMED`) if `cluster` still lists the founders of a cluster that has gained voters since. Any other
 * list is the operator's choice, such as a single node for a trial.
 */
export const refuseFewerVoters = (cluster: Topology, copy: Pick<PersistedData, 'roles' | 'members'>): void => {
  const voters = cluster.playing('acceptor');
  const founders = storedBootstrapSet(copy);
  if (founders?.size !== voters.length || !voters.every((node) => founders.has(node))) return;
  const members = copy.members ?? membersInDirectory(copy);
  const current = members.filter((member) => hasRole(member, 'acceptor')).map(({ node }) => node);
  if (current.length <= voters.length) return;
  // A transport with a broker has a node's name as its address, and ZeroMQ appends the endpoint for clients.
  const peers = members.map(({ node, at = 'HOST:PORT' }) => (at === node ? node : `${node}=${at.replace(/^tcp:\/\/| .*/g, '')}`));
  const roles = members.flatMap(({ node, roles }) => (roles.includes(ALL_ROLES) ? [] : `${node}=${roles.join('+')}`));
  throw new ConfigurationError(
    'NOT_CONFIRMED',
    `the cluster has grown to the voters ${current.join(', ')}, but the restored one would have only ${voters.join(', ')}. List its members on all nodes, in "cluster" or as SYNOD_PEERS=${peers.join()}${roles.length > 0 ? ` and SYNOD_ROLES=${roles.join()}` : ''} with their new addresses, if any. To restore fewer voters on purpose, set SYNOD_RESTORE_CONFIRM to the new cluster's name, or "confirmFewerVoters". Nothing was written`,
  );
};

const membersInDirectory = ({ roles }: Pick<PersistedData, 'roles'>): readonly BackupMember[] => {
  const { places = [], groups = [] } = lastDirectoryRecord(roles.get(`${NODES}/${DIRECTORY}`)) ?? {};
  const members = new Map(groups.flatMap(({ membership }) => membership.newest.members).map((member) => [member.node, member.roles]));
  return Array.from(members, ([node, roles]) => ({ node, roles, at: places.find((place) => place.node === node)?.at }));
};
