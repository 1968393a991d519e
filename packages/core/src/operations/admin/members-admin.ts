import { defer, EMPTY, ignoreElements, lastValueFrom, map, type Observable, type SchedulerLike } from 'rxjs';
import { inSubscriberContext } from '../../actor/async-context.js';
import type { ChangeProgress, Member, Members } from '../../api/members.js';
import type { ClosedNodeStatus } from '../../api/node-status.js';
import type { CatalogChannel } from '../../cluster/catalog/catalog-channel.js';
import { fixedMembers, GroupRefusedError } from '../../cluster/catalog/change-status.js';
import { type ChangeContext, ClusterMembershipChange } from '../../cluster/catalog/cluster-membership-change.js';
import { SURVEY_TIMEOUT_MS, type Survey, survey$ } from '../../cluster/catalog/collect-group-lists.js';
import { DelegatedMembershipChanges } from '../../cluster/catalog/delegated-membership-changes.js';
import { type ClusterDescription, describeCluster } from '../../cluster/catalog/describe-cluster.js';
import { type FormationSource, formationReportOf } from '../../cluster/catalog/formation-report.js';
import { planGroupStart } from '../../cluster/catalog/group-start.js';
import { FIXED_PROTOCOL } from '../../cluster/catalog/membership-change-planner.js';
import { fromPlainChanges, namedIn, toPlainChanges } from '../../cluster/catalog/serializable-changes.js';
import { StrandedGroupMonitor } from '../../cluster/catalog/stranded-group-monitor.js';
import { changedMembersOf } from '../../cluster/directory/group-member-index.js';
import { pendingStartOf } from '../../cluster/directory/started-groups.js';
import type { Catalog, CatalogEntry, SerializedMemberChanges, StrandedGroups } from '../../cluster/messages/catalog.js';
import type { DirectoryView } from '../../cluster/messages/directory.js';
import type { PeerTable } from '../../cluster/peers/peer-table.js';
import { callDeadline } from '../../consensus/call-options.js';
import { RefusedError } from '../../errors.js';
import type { MemberChanges, MembershipClient, SubmitOptions } from '../../replication/client-types-and-errors.js';
import { addressesOfKind } from '../../transport/dual-address.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import { isMemberOrJoining, nameOf, type ResolvedGroup, rolesOn } from '../../wiring/resolved-group.js';
import { ALL_ROLES } from '../../wiring/topology.js';

/** The view of the local node that `node.members` needs to answer membership queries. */
export interface MembersContext extends FormationSource {
  status(): Pick<ClosedNodeStatus, 'node' | 'groups' | 'peers' | 'transport'>;
  readonly components: { readonly peers: PeerTable };
}

/** Max time in ms for one attempt to start new groups. */
const START_TIMEOUT_MS = 5000;

const EMPTY_DIRECTORY_VIEW: Omit<DirectoryView, 'members' | 'hasLeft'> = { places: [], groups: [], silent: [] };

/** Implements `node.members`, and answers other nodes' requests for the list of groups that this node runs or knows of. */
export class MembersAdmin implements Members {
  /**
   * Every node that was a member when a membership change was requested on this node. They still count as known names, because a caller
   * that retries a change names nodes that may have left since.
   */
  readonly #pastMembers = new Set<string>();
  readonly #context: ChangeContext;
  readonly #strandedMonitor: StrandedGroupMonitor;

  constructor(
    private readonly groups: readonly ResolvedGroup[],
    private readonly clientOf: (group: ResolvedGroup['group']) => unknown,
    private readonly scheduler: SchedulerLike,
    private readonly node: MembersContext,
    channel: CatalogChannel,
  ) {
    const changeLocally = (group: string, changes: SerializedMemberChanges, timeoutMs: number) =>
      this.#changeLocally$(group, changes, timeoutMs);
    const view = {
      identity: () => node.identity,
      catalog: () => this.#localCatalog(),
      placedGroups: () =>
        groups.filter(({ topology }) => topology.nodes.length !== node.identity.topology.nodes.length).map(({ group }) => group.name),
      members: () => this.list(),
      hasDiscovery: () => node.components.peers.directory !== undefined,
    };
    this.#context = { channel, scheduler, view, changeLocally, remote: new DelegatedMembershipChanges(channel, scheduler, changeLocally) };
    this.#strandedMonitor = new StrandedGroupMonitor(channel, scheduler, view, (survey) => this.#startGroups(survey));
    channel
      .received$('listGroups')
      .subscribe(({ node, message: { incarnation, id } }) =>
        channel.respond(node, { kind: 'groupList', incarnation, id, ...this.#localCatalog() }),
      );
  }

  /** Cancels the membership changes that other nodes delegated to this one, because this node has stopped or failed. */
  stop(): void {
    this.#context.remote.stop();
    this.#strandedMonitor.stop();
  }

  /** The groups of this node that wait for removed nodes. Always empty on a client, which receives the reason from the members. */
  get strandedGroups(): StrandedGroups {
    return this.#strandedMonitor.groups;
  }

  /** Updates `strandedGroups`. Must be called periodically. */
  checkStrandedGroups(): void {
    const changed = this.node.components.peers.directory?.groups.length ?? 0;
    if (changed === 0 || !isMemberOrJoining(this.node.identity)) return;
    if (changed < this.groups.length || this.strandedGroups.size > 0) this.#strandedMonitor.check();
  }

  list(): readonly Member[] {
    const { node: self, groups, peers, transport } = this.node.status();
    const { topology } = this.node.identity;
    const { places, groups: changed, silent } = this.node.components.peers.directory ?? EMPTY_DIRECTORY_VIEW;
    const members = new Map<string, Set<string>>();
    for (const { group, protocol, topology: first } of this.groups) {
      const newest = changed.find((each) => each.group === group.name)?.membership.newest.members;
      for (const node of groups[group.name]?.members ?? changedMembersOf(group.name, changed) ?? first.nodes) {
        if (this.strandedGroups.get(group.name)?.removed.includes(node)) continue;
        const initialRoles = topology.nodes.includes(node) ? topology.roles(node) : [ALL_ROLES];
        const assignedRoles = newest?.find((member) => member.node === node)?.roles ?? initialRoles;
        const roles = members.get(node) ?? new Set();
        for (const { name } of protocol.roles) if (assignedRoles.includes(ALL_ROLES) || assignedRoles.includes(name)) roles.add(name);
        members.set(node, roles);
      }
    }
    return [...members].map(([node, roles]) => {
      const [at] = places.flatMap((place) => (place.node === node ? addressesOfKind(place.at, transport) : []));
      const answers = node === self || (peers[node] !== 'disconnected' && !silent.includes(node));
      return { node, roles: [...roles], ...(at !== undefined && { at }), answers };
    });
  }

  /** Asks the members for their groups. Fails with `StoppedError` if this node is not running. */
  describeCluster$(): Observable<ClusterDescription> {
    const { channel, scheduler, view } = this.#context;
    const noChanges = { add: [], remove: [], replace: [], roles: [], quorums: undefined, force: false };
    return survey$(channel, scheduler, view, noChanges, scheduler.now() + SURVEY_TIMEOUT_MS).pipe(
      map(({ catalogs }) =>
        describeCluster(
          [this.#localCatalog(), ...catalogs.values()],
          this.node.identity.topology,
          this.node.components.peers.directory ?? EMPTY_DIRECTORY_VIEW,
        ),
      ),
    );
  }

  leaving(): readonly string[] {
    const { groups } = this.node.components.peers.directory ?? EMPTY_DIRECTORY_VIEW;
    const leaving = groups.flatMap(({ membership: { newest, before, settled } }) => {
      const remaining = newest.members.map(({ node }) => node);
      return settled.era < newest.era ? (before?.members ?? []).filter(({ node }) => !remaining.includes(node)) : [];
    });
    return [...new Set(leaving.map(({ node }) => node))];
  }

  knows(node: string): boolean {
    if (this.#pastMembers.has(node) || this.node.identity.topology.nodes.includes(node)) return true;
    const { places, groups } = this.node.components.peers.directory ?? EMPTY_DIRECTORY_VIEW;
    const before = groups.flatMap(({ membership }) => membership.before?.members ?? []);
    return [...this.list(), ...places, ...before].some((known) => known.node === node);
  }

  change(changes: MemberChanges, options?: SubmitOptions): Promise<void> {
    return lastValueFrom(this.change$(changes, options).pipe(ignoreElements()), { defaultValue: undefined });
  }

  change$(changes: MemberChanges, { deadline }: SubmitOptions = {}): Observable<ChangeProgress> {
    return defer(() => {
      const members = this.list().map(({ node }) => node);
      // A group that cannot be reconfigured and runs on all members blocks any change, so refuse without asking the other nodes.
      // A stranded one may be exempt.
      const mayBeStranded = (this.node.components.peers.directory?.groups.length ?? 0) > 0;
      for (const group of this.groups)
        if (!mayBeStranded && typeOf(group) === 'fixed' && members.every((node) => group.topology.nodes.includes(node)))
          throw fixedMembers(group.group.name, FIXED_PROTOCOL);
      for (const node of members) this.#pastMembers.add(node);
      const checked = this.#validate(changes);
      const identity = this.node.identity;
      if (!isMemberOrJoining(identity) && [...checked.add, ...checked.replace].includes(nameOf(identity)))
        throw clientCannotJoinError(identity);
      return new ClusterMembershipChange(
        this.#context,
        checked,
        deadline === undefined ? undefined : callDeadline(this.scheduler.now(), deadline),
      ).run$();
    }).pipe(inSubscriberContext);
  }

  /** Asks the deciding log to start the new groups. After a refusal or a timeout, the next survey leads to another attempt. */
  #startGroups(survey: Survey): void {
    const pending = pendingStartOf(this.groups, this.node.components.peers.directory?.groups ?? []);
    const start = pending && planGroupStart(pending, survey);
    const log = this.groups.find(({ group }) => group.name === pending?.log);
    if (start === undefined || log === undefined) return;
    (this.clientOf(log.group) as MembershipClient).changeMembers$({ start }, { deadline: START_TIMEOUT_MS }).subscribe({ error: () => {} });
  }

  #validate(changes: MemberChanges): SerializedMemberChanges {
    try {
      return toPlainChanges(changes);
    } catch (error) {
      const first = this.groups.find((group) => typeOf(group) === 'log');
      throw error instanceof RefusedError && first !== undefined ? new GroupRefusedError(first.group.name, error) : error;
    }
  }

  #changeLocally$(name: string, changes: SerializedMemberChanges, deadline: number): Observable<string> {
    const log = this.groups.find((each) => each.group.name === name && typeOf(each) === 'log');
    if (log === undefined) throw new Error(`this node has no log named ${name}`);
    // A rule of another group's protocol, such as `fastMajority` for a Multi-Paxos group, leaves this group's quorums unchanged.
    const addsRule = ({ protocol }: ResolvedGroup): boolean => protocol.addedRules?.some((rule) => rule === changes.quorums?.name) === true;
    const keepsQuorums = !addsRule(log) && this.groups.some(addsRule);
    if (keepsQuorums && namedIn(changes).length === 0) return EMPTY;
    const own = keepsQuorums ? { ...changes, quorums: undefined } : changes;
    return (this.clientOf(log.group) as MembershipClient).changeMembers$(fromPlainChanges(own), { deadline });
  }

  #localCatalog(): Catalog {
    const identity = this.node.identity;
    const directory = this.node.components.peers.directory;
    const { groups: changed } = directory ?? EMPTY_DIRECTORY_VIEW;
    const advertised = this.node.components.peers.all('foreignGroups').flatMap(([, groups]) => groups);
    const foreignGroups = [...new Map(advertised.map((group) => [JSON.stringify(group), group])).values()];
    // Building the node's status is expensive, so use it as the source of memberships only if there is no peer discovery (`Directory`).
    const status = directory === undefined ? this.node.status().groups : {};
    const configurations = new Map(changed.map(({ group, membership }) => [group, membership.newest]));
    for (const {
      membership: { newest },
    } of changed)
      for (const follower of newest.followers ?? []) configurations.set(follower, newest);
    const groups = this.groups.map((resolved): CatalogEntry => {
      const { group, protocol, topology } = resolved;
      const newest = configurations.get(group.name);
      return {
        name: group.name,
        members: newest?.members.map(({ node }) => node) ?? status[group.name]?.members ?? topology.nodes,
        type: typeOf(resolved),
        acceptsCalls: rolesOn(identity, resolved).some(({ name }) => name === protocol.entry),
        log: resolved.membersOf,
        configuration: newest && { version: newest.version, followers: newest.followers ?? [] },
      };
    });
    return { groups, elsewhere: foreignGroups, formation: formationReportOf(this.groups, changed, this.node) };
  }
}

const typeOf = ({ protocol }: ResolvedGroup): CatalogEntry['type'] => {
  if (protocol.changesMembers === 'by call') return 'log';
  return protocol.follows === undefined && protocol.changesMembers === undefined ? 'fixed' : 'follower';
};

const clientCannotJoinError = ({ self, called = self }: NodeIdentity): RefusedError =>
  new RefusedError(
    'BAD_CHANGE',
    `node ${called} is a client and stores no data. To make it a member, start it with a storage and "join" or "joins: true". Nothing was sent`,
  );
