import { isPlainName } from '../../wiring/name-validation.js';
import type { GroupPlacement } from '../messages/catalog.js';
import type { AdvertisedGroups, PeerAddress } from '../messages/directory.js';
import type { PeerTable } from '../peers/peer-table.js';

/** A pseudo node name: gossip carries the sender's list of groups as this pseudo node's "address". */
const GROUPS = '@groups';

/** Encodes a list of groups as the address of a pseudo node, so that it fits into address gossip. */
export const advertisement = (groups: readonly GroupPlacement[]): PeerAddress => ({ node: GROUPS, at: encode(groups), moves: 0 });

const encode = (groups: readonly GroupPlacement[] = []): string =>
  groups.map(({ name, members }) => [name, ...members].join(' ')).join('\n');

const parse = (advertised: string): readonly GroupPlacement[] =>
  advertised
    .split('\n')
    .map((line) => line.split(' '))
    .filter((names) => names.every(isPlainName))
    .map(([name = '', ...members]) => ({ name, members }));

const groupListIn = (addresses: readonly PeerAddress[]): string | undefined => addresses.find(({ node }) => node === GROUPS)?.at;

/** Returns the groups that a client listed among its `addresses`, or undefined if it listed none. */
export const groupsOfClient = (addresses: readonly PeerAddress[]): ReadonlySet<string> | undefined => {
  const advertised = groupListIn(addresses);
  return advertised ? new Set(parse(advertised).map(({ name }) => name)) : undefined;
};

/** Returns the peers' groups in the form in which they are persisted, so that they stay known while these peers are down. */
export const storedForeignGroups = (peers: PeerTable): readonly AdvertisedGroups[] =>
  peers.all('foreignGroups').flatMap(([node, groups]) => (groups.length > 0 ? { node, groups: encode(groups) } : []));

export const restoreForeignGroups = (peers: PeerTable, { node, groups }: AdvertisedGroups): void => {
  peers.edit(node).foreignGroups = parse(groups);
};

/** Records the groups that `node` gossiped as one of its `addresses`. Returns true if they have changed, and so must be persisted. */
export const learnForeignGroups = (peers: PeerTable, node: string, addresses: readonly PeerAddress[]): boolean => {
  const advertised = groupListIn(addresses);
  const facts = peers.edit(node);
  const before = encode(facts.foreignGroups);
  if (advertised !== undefined) facts.foreignGroups = parse(advertised);
  return encode(facts.foreignGroups) !== before;
};
