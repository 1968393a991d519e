import { defer, filter, map, merge, type Observable, of, type SchedulerLike, take, tap, timer } from 'rxjs';
import type { NodeIdentity } from '../../wiring/tokens.js';
import { isMemberOrJoining } from '../startup/parts.js';
import type { CatalogChannel } from './channel.js';
import type { Catalog, PlainChanges } from './messages.js';
import { namedIn } from './plain-changes.js';

const RETRY_INTERVAL_MS = 200;

/** The information that the surveying node has locally. */
export interface LocalView {
  identity(): NodeIdentity;
  catalog(): Catalog;
  members(): readonly { readonly node: string; readonly roles: readonly string[] }[];
  /**
   * Returns the responsive nodes of earlier releases, which have no catalog. Without a directory it returns undefined, and such nodes look
   * like failed ones.
   */
  legacyNodes(): readonly string[] | undefined;
}

export interface Survey {
  /** The catalogs received, by node. A client's own catalog is excluded, because its program is no evidence of the cluster's groups. */
  readonly catalogs: ReadonlyMap<string, Catalog>;
  /** True if enough nodes have responded for the catalogs to be reliable. */
  readonly hasQuorum: boolean;
  /** The members that have not responded. */
  readonly silent: readonly string[];
}

/**
 * Collects the catalogs of the members, and of the nodes that the change names. Emits once: when all have responded, when a quorum has
 * responded and the rest missed one retry interval, or at the time `end`.
 *
 * The quorum is a majority of the voters, or of the voters that remain after the change. A membership change needs such a majority anyway.
 * Without a directory, one member's catalog is enough, because nodes of earlier releases would otherwise block the change.
 */
export const survey$ = (
  channel: CatalogChannel,
  scheduler: SchedulerLike,
  view: LocalView,
  changes: PlainChanges,
  end: number,
): Observable<Survey> =>
  defer(() => {
    const id = channel.nextId();
    const start = scheduler.now();
    const identity = view.identity();
    const members = view.members();
    const own = view.catalog();
    const logMembers = new Set(own.groups.flatMap(({ type, members }) => (type === 'log' ? members : [])));
    const voters = members
      .filter(({ node, roles }) => roles.includes('acceptor') && (logMembers.size === 0 || logMembers.has(node)))
      .map(({ node }) => node);
    const staying = voters.filter((node) => !changes.remove.includes(node) && !changes.replace.includes(node));
    const catalogs = new Map<string, Catalog>(isMemberOrJoining(identity) ? [[identity.self, own]] : []);
    const targets = new Set([...members.map(({ node }) => node), ...namedIn(changes)]);
    const hasResponded = (node: string): boolean => catalogs.has(node) || (view.legacyNodes()?.includes(node) ?? false);
    // A node that restarts with a new release notifies the members, but not the clients.
    const isPending = (node: string): boolean => (isMemberOrJoining(identity) ? !hasResponded(node) : !catalogs.has(node));
    const pending = (): readonly string[] => [...targets].filter((node) => node !== identity.self && isPending(node));
    const isMajority = (nodes: readonly string[]): boolean => 2 * nodes.filter(hasResponded).length > nodes.length;
    const hasQuorum = (): boolean =>
      voters.length === 0 || view.legacyNodes() === undefined
        ? isMemberOrJoining(identity) || members.some(({ node }) => catalogs.has(node))
        : isMajority(voters) || isMajority(staying);
    const ask = (nodes: readonly string[]): void => {
      for (const node of nodes) channel.request(node, { kind: 'listGroups', id });
    };
    /** Adds the members of a catalog's groups to the survey, since they may share no group with this node. */
    const addTargets = ({ groups, elsewhere }: Catalog): void => {
      for (const { members } of [...groups, ...elsewhere]) for (const node of members) targets.add(node);
    };
    const responses$ = channel.received$('groupList').pipe(
      filter(({ message }) => message.id === id),
      tap(({ node, message }) => {
        const known = new Set(targets);
        catalogs.set(node, message);
        addTargets(message);
        ask(pending().filter((target) => !known.has(target)));
      }),
    );
    for (const catalog of catalogs.values()) addTargets(catalog);
    const retries$ = merge(of(0), timer(RETRY_INTERVAL_MS, RETRY_INTERVAL_MS, scheduler)).pipe(tap(() => ask(pending())));
    return merge(responses$, retries$).pipe(
      filter(() => scheduler.now() >= end || (hasQuorum() && (pending().length === 0 || scheduler.now() - start >= RETRY_INTERVAL_MS))),
      take(1),
      map(() => ({ catalogs, hasQuorum: hasQuorum(), silent: members.map(({ node }) => node).filter((node) => !hasResponded(node)) })),
    );
  });
