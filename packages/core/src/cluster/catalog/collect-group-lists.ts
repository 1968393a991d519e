import { defer, filter, map, merge, type Observable, of, type SchedulerLike, take, tap, timer } from 'rxjs';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import { isMemberOrJoining } from '../../wiring/resolved-group.js';
import type { Catalog, SerializedMemberChanges, StrandedGroups } from '../messages/catalog.js';
import type { CatalogChannel } from './catalog-channel.js';
import { namedIn } from './serializable-changes.js';
import { findStrandedGroups } from './stranded-groups.js';

/** Max time in ms to wait for the members to list their groups. */
export const SURVEY_TIMEOUT_MS = 2000;
const RETRY_INTERVAL_MS = 200;

/** Local knowledge of the cluster, from which a node starts when it asks the other members which groups they run. */
export interface LocalView {
  identity(): NodeIdentity;
  catalog(): Catalog;
  /** Returns the local groups that began with more or fewer nodes than the cluster did. */
  placedGroups(): readonly string[];
  members(): readonly { readonly node: string; readonly roles: readonly string[] }[];
  hasDiscovery(): boolean;
}

export interface Survey {
  /** By node. A client's own catalog is excluded, because its program is no evidence of the cluster's groups. */
  readonly catalogs: ReadonlyMap<string, Catalog>;
  /** True if a quorum of the nodes has reported which groups they run, which is enough to plan a membership change. */
  readonly hasQuorum: boolean;
  readonly silent: readonly string[];
  readonly stranded: StrandedGroups;
}

/**
 * Asks the members, and the nodes that the change names, for their lists of groups (catalogs). Emits once: when all have responded, when a
 * quorum has responded and the rest missed one retry interval, or at the time `deadline`. A member whose response could prove a
 * stranded group unformed is awaited until `deadline`.
 *
 * The quorum is a majority of the voters, or of the voters that remain after the change. A membership change needs such a majority anyway.
 * Without peer discovery, one member's answer is enough.
 */
export const survey$ = (
  channel: CatalogChannel,
  scheduler: SchedulerLike,
  view: LocalView,
  changes: SerializedMemberChanges,
  deadline: number,
): Observable<Survey> =>
  defer(() => {
    const id = channel.nextId();
    const start = scheduler.now();
    const identity = view.identity();
    const members = view.members();
    const localCatalog = view.catalog();
    const logMembers = new Set(localCatalog.groups.flatMap(({ type, members }) => (type === 'log' ? members : [])));
    const voters = members
      .filter(({ node, roles }) => roles.includes('acceptor') && (logMembers.size === 0 || logMembers.has(node)))
      .map(({ node }) => node);
    const staying = voters.filter((node) => !changes.remove.includes(node) && !changes.replace.includes(node));
    const catalogs = new Map<string, Catalog>(isMemberOrJoining(identity) ? [[identity.self, localCatalog]] : []);
    const targets = new Set([...members.map(({ node }) => node), ...namedIn(changes)]);
    const hasResponded = (node: string): boolean => catalogs.has(node);
    const pending = (): readonly string[] => [...targets].filter((node) => node !== identity.self && !hasResponded(node));
    let stranded = findStrandedGroups(catalogs, changes.remove);
    /** The nodes that only stranded groups list are not members. */
    const withoutRemoved = (nodes: readonly string[]): readonly string[] =>
      nodes.filter((node) => ![...stranded.values()].some(({ removed }) => removed.includes(node)));
    const isMajority = (nodes: readonly string[]): boolean => 2 * nodes.filter(hasResponded).length > nodes.length;
    const mayStopWaiting = (): boolean =>
      scheduler.now() - start >= RETRY_INTERVAL_MS && [...stranded.values()].every(({ silent }) => silent.length === 0);
    const hasQuorum = (): boolean =>
      voters.length === 0 || !view.hasDiscovery()
        ? isMemberOrJoining(identity) || members.some(({ node }) => catalogs.has(node))
        : isMajority(withoutRemoved(voters)) || isMajority(withoutRemoved(staying));
    const requestCatalogs = (nodes: readonly string[]): void => {
      for (const node of nodes) channel.request(node, { kind: 'listGroups', id });
    };
    /** Adds the members of all groups in one node's answer to the nodes to ask, since they may share no group with this node. */
    const addTargets = ({ groups, elsewhere }: Catalog): void => {
      for (const { members } of [...groups, ...elsewhere]) for (const node of members) targets.add(node);
    };
    const responses$ = channel.received$('groupList').pipe(
      filter(({ message }) => message.id === id),
      tap(({ node, message }) => {
        const previousTargets = new Set(targets);
        catalogs.set(node, message);
        stranded = findStrandedGroups(catalogs, changes.remove);
        addTargets(message);
        requestCatalogs(pending().filter((target) => !previousTargets.has(target)));
      }),
    );
    for (const catalog of catalogs.values()) addTargets(catalog);
    const retries$ = merge(of(0), timer(RETRY_INTERVAL_MS, RETRY_INTERVAL_MS, scheduler)).pipe(tap(() => requestCatalogs(pending())));
    return merge(responses$, retries$).pipe(
      filter(() => scheduler.now() >= deadline || (hasQuorum() && (pending().length === 0 || mayStopWaiting()))),
      take(1),
      map(() => {
        const silent = withoutRemoved(members.map(({ node }) => node)).filter((node) => !hasResponded(node));
        return { catalogs, hasQuorum: hasQuorum(), silent, stranded };
      }),
    );
  });
