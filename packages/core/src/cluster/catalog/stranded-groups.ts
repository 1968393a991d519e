import type { Catalog, CatalogEntry, StrandedGroup, StrandedGroups, UnformedGroup } from '../messages/catalog.js';

/** One node's report of a group that it runs. `unformed` is absent if the node has seen the group formed, or its release cannot report that. */
interface Host {
  readonly entry: CatalogEntry;
  readonly hasSeenFormed: boolean;
  readonly unformed: UnformedGroup | undefined;
}

type Hosts = ReadonlyMap<string, Host>;

/** The nodes in `leaving` do not count as removed while they respond, since they can still receive a new group. */
export const findStrandedGroups = (catalogs: ReadonlyMap<string, Catalog>, leaving: readonly string[] = []): StrandedGroups => {
  const stranded = new Map<string, StrandedGroup>();
  const reports = [...catalogs.values()].flatMap(({ formation }) => formation ?? []);
  const former = new Set(reports.flatMap(({ formerMembers }) => formerMembers));
  const pending = new Set(reports.flatMap(({ start }) => start?.pending ?? []));
  const prevented = new Set(reports.flatMap(({ start }) => start?.prevented ?? []));
  if (former.size === 0 && prevented.size === 0) return stranded;
  const groups = hostsByGroup(catalogs);
  const members = membersOf(groups);
  // A node that has left all reported groups may still be a member of one that no responding node runs.
  const unreported = [...catalogs.values()].flatMap(({ elsewhere }) => elsewhere).filter(({ name }) => !groups.has(name));
  const otherMembers = unreported.flatMap(({ members }) => members);
  const restricted = new Set(reports.flatMap(({ restrictedMembers }) => restrictedMembers));
  const remedy = remedyFor(members.filter((node) => !restricted.has(node)));
  const isRemoved = (node: string): boolean =>
    former.has(node) && !members.includes(node) && !(leaving.includes(node) && catalogs.has(node));
  for (const [name, hosts] of groups) {
    if (!mayBeUnformed(hosts)) continue;
    const voters = new Set([...hosts.values()].flatMap(({ unformed }) => unformed?.voters ?? []));
    const removed = [...voters].filter((node) => isRemoved(node) && !hosts.has(node)).sort();
    if (prevented.has(name)) {
      stranded.set(name, { removed, silent: [], isUnformed: true, startsByItself: true, reason: startReason(name, members, catalogs) });
      continue;
    }
    if (removed.length === 0) continue;
    // An initial voter may be a member of this group alone.
    const required = [...new Set([...members, ...[...voters].filter((node) => !removed.includes(node))])];
    const silent = [...new Set([...required, ...otherMembers])].filter((node) => !catalogs.has(node));
    const doubt = silent.length > 0 ? `no response from ${silent.join(', ')}` : doubtAbout(name, hosts, removed, required, catalogs);
    // If a doubt remains although all members run the group, only the operator can know whether it is new.
    if (pending.has(name) && (doubt === undefined || awaitedBy(name, members, catalogs).length > 0)) {
      const reason = startReason(name, members, catalogs);
      stranded.set(name, { removed, silent, isUnformed: doubt === undefined, startsByItself: true, reason });
      continue;
    }
    const cause = `waits for ${removed.join(', ')}, which ${removed.length === 1 ? 'was' : 'were'} removed from the cluster`;
    const reason =
      doubt === undefined
        ? `this group has never formed, and ${cause}. To start it on the current members, ${remedy}`
        : `this group ${cause}. It may hold data (${doubt}). Only if it is new and has never served, ${remedy}`;
    stranded.set(name, { removed, silent, isUnformed: doubt === undefined, reason });
  }
  return stranded;
};

/** Returns why the responses of all `members` do not prove that a group is unformed, or undefined if they do. */
const doubtAbout = (
  name: string,
  hosts: Hosts,
  removed: readonly string[],
  members: readonly string[],
  catalogs: ReadonlyMap<string, Catalog>,
): string | undefined => {
  const older = members.filter((node) => catalogs.get(node)?.formation === undefined);
  if (older.length > 0) return `an older version of Synod runs on ${older.join(', ')}`;
  const lists = [...hosts.values()].map(({ entry }) => entry.members.toSorted());
  if (new Set(lists.map(String)).size > 1) return 'its initial members differ between the nodes: finish the rollout';
  const mayHaveData = (node: string): boolean =>
    (members.includes(node) && lists[0]?.includes(node)) || !!catalogs.get(node)?.formation?.retiredGroups.includes(name);
  const lacking = [...catalogs.keys()].filter((node) => !hosts.has(node) && mayHaveData(node)).sort();
  if (lacking.length > 0) return `it is missing from the program of ${lacking.join(', ')}`;
  // Voters that were removed may have formed the group while the remaining ones were still waiting for a reply.
  const registered = new Set([...hosts.values()].flatMap(({ unformed }) => unformed?.registered ?? []));
  return removed.every((node) => registered.has(node)) ? `it has run on ${removed.join(', ')}` : undefined;
};

const awaitedBy = (name: string, members: readonly string[], catalogs: ReadonlyMap<string, Catalog>): readonly string[] =>
  members.filter((node) => !catalogs.get(node)?.formation?.start?.pending.includes(name));

const startReason = (name: string, members: readonly string[], catalogs: ReadonlyMap<string, Catalog>): string => {
  const awaited = awaitedBy(name, members, catalogs);
  const start = `this group has not started. It starts on the current members (${members.join(', ')})`;
  return awaited.length === 0
    ? start
    : `${start} once they all run it. Deploy it on ${awaited.join(', ')}, and start or remove any that is down`;
};

const remedyFor = (members: readonly string[]): string =>
  members.length === 0
    ? 'add members that have every role, and list them in its part initialMembers([…])'
    : `give it the part initialMembers([${members.map((node) => `'${node}'`).join(', ')}]) on every node and client. Parts follow the options, as in coordination({}, part)`;

const mayBeUnformed = (hosts: Hosts): boolean =>
  [...hosts.values()].every(({ hasSeenFormed }) => !hasSeenFormed) && [...hosts.values()].some(({ unformed }) => unformed !== undefined);

const hostsByGroup = (catalogs: ReadonlyMap<string, Catalog>): ReadonlyMap<string, Hosts> => {
  const groups = new Map<string, Map<string, Host>>();
  for (const [node, { groups: entries, formation }] of catalogs) {
    const unformedGroups = new Map(formation?.unformedGroups.map((group) => [group.name, group]));
    for (const entry of entries) {
      const unformed = unformedGroups.get(entry.name);
      const hasSeenFormed = entry.configuration !== undefined || (formation !== undefined && unformed === undefined);
      groups.getOrInsertComputed(entry.name, () => new Map()).set(node, { entry, hasSeenFormed, unformed });
    }
  }
  return groups;
};

/** Returns the members of the groups that have formed, sorted. */
const membersOf = (groups: ReadonlyMap<string, Hosts>): readonly string[] => {
  // A node that has not formed the group may run it with other initial members.
  const versionOf = ({ entry, hasSeenFormed }: Host): number => entry.configuration?.version ?? (hasSeenFormed ? 0 : -1);
  const newestOf = (hosts: Hosts): Host => [...hosts.values()].reduce((max, host) => (versionOf(host) > versionOf(max) ? host : max));
  const formed = [...groups.values()].flatMap((hosts) => (mayBeUnformed(hosts) ? [] : newestOf(hosts).entry));
  return [...new Set(formed.flatMap(({ members }) => members))].sort();
};
