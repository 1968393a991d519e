import { defer, ignoreElements, lastValueFrom, type Observable, type SchedulerLike } from 'rxjs';
import { endOfCall } from '../consensus/call-options.js';
import { RefusedError } from '../errors.js';
import type { ChangesMembers, MemberChanges, SubmitOptions } from '../replication/client.js';
import type { NodeIdentity } from '../wiring/tokens.js';
import { ALL_ROLES } from '../wiring/topology.js';
import { type ChangeProgress, fixedMembers, GroupRefusedError } from './catalog/change-result.js';
import type { CatalogChannel } from './catalog/channel.js';
import { type ChangeContext, ClusterChange } from './catalog/cluster-change.js';
import type { Catalog, CatalogEntry, PlainChanges } from './catalog/messages.js';
import { fromPlainChanges, toPlainChanges } from './catalog/plain-changes.js';
import { FIXED_PROTOCOL } from './catalog/plan.js';
import { RemoteChanges } from './catalog/remote-changes.js';
import type { Heard } from './directory/messages.js';
import type { NodeStatus } from './node.js';
import { nameOf, type ResolvedGroup, rolesOn, takesPart } from './parts.js';

export { type ChangeProgress, GroupRefusedError };

/** A member, as far as the node that is asked knows. */
export interface Member {
  readonly node: string;
  /** What it plays, in any group. */
  readonly roles: readonly string[];
  /** Where others reach it, in the words of its transport (`reachedAt`); absent as long as that was not heard of. */
  readonly at?: string;
  /** Whether it answers the node that is asked; that it does not is noticed within half a minute, or at once by a transport that tells. */
  readonly answers: boolean;
}

/** Which nodes are the members of a deployment: of all its groups together. */
export interface Members {
  /** As far as this node knows: it hears of changes soon after they were made. */
  list(): readonly Member[];
  /** Nodes that a change leaves out which is not done yet: until then they must stay on. As far as this node knows. */
  leaving(): readonly string[];
  /**
   * Whether this node has heard of a node of that name: a member, a former one, or one that runs and may become one. `change` removes
   * others without an error, since they may have left long ago: check names that people type.
   */
  knows(node: string): boolean;
  /**
   * Changes them in every group of the cluster, including groups that this node does not run, while all serve. Resolves once no group needs
   * the nodes that were removed: they may be turned off, and their data deleted.
   * If it was ended before that, call it again: groups that are done say so.
   *
   * Rejects with `GroupRefusedError`, as `changeMembers` of that group does. If its code is `FIXED_MEMBERS`, the group can never change its
   * members, and nothing was changed in any. `deadline` is for all groups together; by default each has 10 minutes.
   */
  change(changes: MemberChanges, options?: SubmitOptions): Promise<void>;
  /** As `change`; begins when subscribed to, and tells what is waited for. */
  change$(changes: MemberChanges, options?: SubmitOptions): Observable<ChangeProgress>;
}

/** What is known on the node that is asked. */
export interface KnownOnNode {
  status(): Pick<NodeStatus, 'node' | 'groups' | 'peers'>;
  /** Who it is, and what the cluster began with. */
  identity(): NodeIdentity;
  /** What it has heard of others; undefined if its transport reaches only those that it was given. */
  heard(): Heard | undefined;
}

const NOTHING_HEARD: Heard = { places: [], groups: [], silent: [], foreignGroups: [], legacyNodes: [] };

/** Implements `node.members`, and serves this node's catalog of groups to other nodes. */
export class DeploymentMembers implements Members {
  /** The members whenever a change was asked for here: whoever asks again for the same still names those that have left. */
  readonly #seen = new Set<string>();
  readonly #context: ChangeContext;

  constructor(
    private readonly groups: readonly ResolvedGroup[],
    private readonly clientOf: (group: ResolvedGroup['group']) => unknown,
    private readonly scheduler: SchedulerLike,
    private readonly node: KnownOnNode,
    channel: CatalogChannel,
  ) {
    const changeLocally = (group: string, changes: PlainChanges, timeoutMs: number) => this.#changeLocally$(group, changes, timeoutMs);
    const view = {
      identity: () => node.identity(),
      catalog: () => this.#catalog(),
      members: () => this.list(),
      legacyNodes: () => {
        const heard = node.heard();
        return heard?.legacyNodes.filter((name) => !heard.silent.includes(name));
      },
    };
    this.#context = { channel, scheduler, view, changeLocally, remote: new RemoteChanges(channel, scheduler, changeLocally) };
    channel
      .received$('listGroups')
      .subscribe(({ node, message: { life, id } }) => channel.respond(node, { kind: 'groupList', life, id, ...this.#catalog() }));
  }

  /** The node has stopped or failed. */
  end(): void {
    this.#context.remote.stop();
  }

  list(): readonly Member[] {
    const { node: self, groups, peers } = this.node.status();
    const { topology } = this.node.identity();
    const { places, groups: changed, silent } = this.node.heard() ?? NOTHING_HEARD;
    const members = new Map<string, Set<string>>();
    for (const { group, protocol, topology: first } of this.groups) {
      const newest = changed.find((each) => each.group === group.name)?.membership.newest.members;
      for (const node of groups[group.name]?.members ?? first.nodes) {
        const began = topology.nodes.includes(node) ? topology.roles(node) : [ALL_ROLES];
        const given = newest?.find((member) => member.node === node)?.roles ?? began;
        const roles = members.get(node) ?? new Set();
        for (const { name } of protocol.roles) if (given.includes(ALL_ROLES) || given.includes(name)) roles.add(name);
        members.set(node, roles);
      }
    }
    return [...members].map(([node, roles]) => {
      const at = places.find((place) => place.node === node)?.at;
      const answers = node === self || (peers[node] !== 'disconnected' && !silent.includes(node));
      return { node, roles: [...roles], ...(at !== undefined && { at }), answers };
    });
  }

  leaving(): readonly string[] {
    const { groups } = this.node.heard() ?? NOTHING_HEARD;
    const leaving = groups.flatMap(({ membership: { newest, before, settled } }) => {
      const stay = newest.members.map(({ node }) => node);
      return settled.era < newest.era ? (before?.members ?? []).filter(({ node }) => !stay.includes(node)) : [];
    });
    return [...new Set(leaving.map(({ node }) => node))];
  }

  knows(node: string): boolean {
    if (this.#seen.has(node) || this.node.identity().topology.nodes.includes(node)) return true;
    const { places, groups } = this.node.heard() ?? NOTHING_HEARD;
    const before = groups.flatMap(({ membership }) => membership.before?.members ?? []);
    return [...this.list(), ...places, ...before].some((known) => known.node === node);
  }

  change(changes: MemberChanges, options?: SubmitOptions): Promise<void> {
    return lastValueFrom(this.change$(changes, options).pipe(ignoreElements()), { defaultValue: undefined });
  }

  change$(changes: MemberChanges, { deadline }: SubmitOptions = {}): Observable<ChangeProgress> {
    return defer(() => {
      const members = this.list().map(({ node }) => node);
      // No survey is needed to refuse for a fixed group that runs on all members.
      for (const group of this.groups)
        if (typeOf(group) === 'fixed' && members.every((node) => group.topology.nodes.includes(node)))
          throw fixedMembers(group.group.name, FIXED_PROTOCOL);
      for (const node of members) this.#seen.add(node);
      const checked = this.#checked(changes);
      const identity = this.node.identity();
      if (!takesPart(identity) && [...checked.add, ...checked.replace].includes(nameOf(identity))) throw isClient(identity);
      return new ClusterChange(
        this.#context,
        checked,
        deadline === undefined ? undefined : endOfCall(this.scheduler.now(), deadline),
      ).run$();
    });
  }

  #checked(changes: MemberChanges): PlainChanges {
    try {
      return toPlainChanges(changes);
    } catch (error) {
      const first = this.groups.find((group) => typeOf(group) === 'log');
      throw error instanceof RefusedError && first !== undefined ? new GroupRefusedError(first.group.name, error) : error;
    }
  }

  #changeLocally$(name: string, changes: PlainChanges, deadline: number): Observable<string> {
    const log = this.groups.find((each) => each.group.name === name && typeOf(each) === 'log');
    if (log === undefined) throw new Error(`this node has no log named ${name}`);
    return (this.clientOf(log.group) as ChangesMembers).changeMembers$(fromPlainChanges(changes), { deadline });
  }

  #catalog(): Catalog {
    const identity = this.node.identity();
    const heard = this.node.heard();
    const { groups: changed, foreignGroups } = heard ?? NOTHING_HEARD;
    // The status is expensive, and needed only without a directory.
    const status = heard === undefined ? this.node.status().groups : {};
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
        acceptsCalls: rolesOn(identity, protocol).some(({ name }) => name === protocol.entry),
        log: protocol.follows?.group,
        configuration: newest && { version: newest.version, followers: newest.followers ?? [] },
      };
    });
    return { groups, elsewhere: foreignGroups };
  }
}

const typeOf = ({ protocol }: ResolvedGroup): CatalogEntry['type'] => {
  if (protocol.changesMembers === 'by call') return 'log';
  return protocol.follows === undefined && protocol.changesMembers === undefined ? 'fixed' : 'follower';
};

const isClient = ({ self, called = self }: NodeIdentity): RefusedError =>
  new RefusedError(
    'BAD_CHANGE',
    `node ${called} is a client, and keeps nothing; to become a member, it is started with a storage, and "join" or "joins: true". Nothing was sent`,
  );
