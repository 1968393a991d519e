import type { Catalog, CatalogEntry, PlainChanges } from './messages.js';
import { namedIn } from './plain-changes.js';

/** One step of a plan: the membership change of one log. */
export interface Step {
  readonly group: string;
  readonly changes: PlainChanges;
  /** The nodes that can run the step, best first. */
  readonly delegates: readonly string[];
  /** A known reason why the step may take a long time. */
  readonly waitsFor: string | undefined;
  /** True if the log runs on a subset of the nodes, and a joining node has not yet reported whether it runs the log. */
  readonly isTentative: boolean;
}

export interface Obstacle {
  readonly group: string;
  readonly reason: string;
}

export type Plan =
  | { readonly kind: 'steps'; readonly steps: readonly Step[] }
  | ({ readonly kind: 'fixed' } & Obstacle)
  | ({ readonly kind: 'wait' } & Obstacle);

export const FIXED_PROTOCOL = 'its protocol keeps the members that it began with';

/** One group, merged from the catalogs of all nodes that run it. */
interface ClusterGroup {
  /** The entry with the newest configuration. */
  readonly entry: CatalogEntry;
  readonly hosts: ReadonlyMap<string, CatalogEntry>;
}

/** Decides how a membership change applies to each group of the cluster. */
export class ChangePlanner {
  readonly #groups: readonly ClusterGroup[];
  readonly #logs: readonly ClusterGroup[];
  /** The nodes that are members of at least one log. */
  readonly #members: readonly string[];

  /** `catalogs` is keyed by node. `deciders` are the members that vote or may lead. */
  constructor(
    self: string,
    private readonly catalogs: ReadonlyMap<string, Catalog>,
    private readonly deciders: readonly string[],
    private readonly changes: PlainChanges,
  ) {
    // Ignore a group that only non-members run, unless none of its members responded to confirm that.
    this.#groups = merged(catalogs).filter(
      ({ entry: { members }, hosts }) =>
        hosts.has(self) || members.some((node) => hosts.has(node)) || !members.some((node) => catalogs.has(node)),
    );
    this.#logs = this.#groups.filter(({ entry }) => entry.type === 'log');
    this.#members = [...new Set(this.#logs.flatMap(({ entry }) => entry.members))];
  }

  plan(): Plan {
    for (const group of this.#groups) {
      const reason = this.#whyFixed(group);
      if (reason !== undefined && this.#affects(group)) return { kind: 'fixed', group: group.entry.name, reason };
    }
    const obstacle = this.#unreachableGroup() ?? this.#incompleteProgram();
    if (obstacle !== undefined) return { kind: 'wait', ...obstacle };
    const steps = this.#logs.toSorted((a, b) => this.#rank(a) - this.#rank(b)).map((log) => this.#step(log));
    return { kind: 'steps', steps: steps.filter(({ changes }) => namedIn(changes).length > 0 || changes.quorums !== undefined) };
  }

  /**
   * Returns a log's position in the plan. Groups on a subset of the nodes go first, because the other groups keep a leaving node reachable.
   * A group in the middle of a rollout goes last, so that it does not delay the rest.
   */
  #rank(log: ClusterGroup): number {
    if (
      this.#lacking(
        log,
        this.deciders.filter((node) => log.entry.members.includes(node)),
      ).length > 0
    )
      return 2;
    return this.#members.every((node) => log.entry.members.includes(node)) ? 1 : 0;
  }

  #step(log: ClusterGroup): Step {
    const { entry, hosts } = log;
    const preference = (node: string): number => (entry.members.includes(node) ? 0 : 2) + (namedIn(this.changes).includes(node) ? 1 : 0);
    const delegates = [...hosts].filter(([, { acceptsCalls }]) => acceptsCalls).map(([node]) => node);
    const lacking = this.#lacking(
      log,
      this.deciders.filter((node) => entry.members.includes(node)),
    );
    return {
      group: entry.name,
      changes: this.#changesFor(log),
      delegates: delegates.sort((a, b) => preference(a) - preference(b)),
      waitsFor: lacking.length > 0 ? notInProgram(lacking) : undefined,
      // A removal is never tentative, because removals must keep the order of `#rank`.
      isTentative:
        this.changes.remove.length === 0 &&
        this.#isSubset(log) &&
        [...this.changes.add, ...this.changes.replace].some((node) => !entry.members.includes(node) && !this.catalogs.has(node)),
    };
  }

  #isSubset({ entry: { members } }: ClusterGroup): boolean {
    return this.#members.some((node) => !members.includes(node) && !this.changes.add.includes(node));
  }

  /**
   * Returns the change as it applies to one group. A group that runs on a subset of the nodes does not add a node whose program lacks it.
   */
  #changesFor(group: ClusterGroup): PlainChanges {
    const { changes } = this;
    const { members } = group.entry;
    const isSubset = this.#isSubset(group);
    const staysOut = (node: string): boolean => isSubset && !members.includes(node) && this.#lacking(group, [node]).length > 0;
    const add = changes.add.filter((node) => !staysOut(node));
    const replace = changes.replace.filter((node) => !staysOut(node));
    const roles = changes.roles.filter(
      ({ node }) => [members, add, replace].some((nodes) => nodes.includes(node)) || !(staysOut(node) || this.#members.includes(node)),
    );
    return { ...changes, add, replace, roles };
  }

  #affects(group: ClusterGroup): boolean {
    const changes = this.#changesFor(group);
    const { add, replace, quorums } = changes;
    return add.length + replace.length > 0 || quorums !== undefined || namedIn(changes).some((node) => group.entry.members.includes(node));
  }

  #whyFixed(group: ClusterGroup): string | undefined {
    const { type } = group.entry;
    if (type !== 'follower') return type === 'fixed' ? FIXED_PROTOCOL : undefined;
    const log = this.#logOf(group);
    if (log === undefined) return 'it has no log, and does not say whose members it has (membersOf)';
    if (log.entry.configuration === undefined || lists(log, group)) return undefined;
    return `it has no log, and can follow group ${log.entry.name} only from the first membership change of that group, which it missed`;
  }

  /** Returns the log that lists the follower in its configuration, or else the log that all programs assign to it. */
  #logOf(follower: ClusterGroup): ClusterGroup | undefined {
    const assigned = [...follower.hosts.values()].map(({ log }) => log);
    return this.#logs.find((log) => lists(log, follower)) ?? this.#logs.find(({ entry }) => assigned.every((log) => log === entry.name));
  }

  /**
   * Finds a group that includes a node named in the change, and none of whose members responded. If a member responds without the group,
   * the group was retired.
   */
  #unreachableGroup(): Obstacle | undefined {
    if (this.changes.force) return undefined;
    const named = namedIn(this.changes);
    const group = [...this.catalogs.values()]
      .flatMap(({ elsewhere }) => elsewhere)
      .find(
        ({ name, members }) =>
          members.some((node) => named.includes(node)) &&
          !members.some((node) => this.catalogs.has(node)) &&
          !this.#groups.some(({ entry }) => entry.name === name),
      );
    if (group === undefined) return undefined;
    return {
      group: group.name,
      reason: `it runs only on ${group.members.join(', ')}, and no such node answers. Start one, or give up the group with "force"`,
    };
  }

  /**
   * Finds a group that is missing from the program of a node that needs it. A joining node without the group cannot join it, and a leader
   * without a follower group would permanently drop it from the log's configuration.
   */
  #incompleteProgram(): Obstacle | undefined {
    for (const group of this.#groups) {
      const { add, replace } = this.#changesFor(group);
      const log = group.entry.type === 'follower' ? this.#logOf(group) : undefined;
      const leaders = this.deciders.filter((node) => log?.entry.members.includes(node));
      const lacking = this.#lacking(group, [...new Set([...add, ...replace, ...leaders])]);
      if (lacking.length > 0) return { group: group.entry.name, reason: notInProgram(lacking) };
    }
    return undefined;
  }

  /** Returns the nodes among `nodes` that responded and do not run the group. */
  #lacking({ hosts }: ClusterGroup, nodes: readonly string[]): readonly string[] {
    return nodes.filter((node) => this.catalogs.has(node) && !hosts.has(node));
  }
}

const merged = (catalogs: ReadonlyMap<string, Catalog>): readonly ClusterGroup[] => {
  const groups = new Map<string, { entry: CatalogEntry; readonly hosts: Map<string, CatalogEntry> }>();
  for (const [node, catalog] of catalogs)
    for (const entry of catalog.groups) {
      const group = groups.get(entry.name) ?? { entry, hosts: new Map() };
      if ((entry.configuration?.version ?? 0) > (group.entry.configuration?.version ?? 0)) group.entry = entry;
      groups.set(entry.name, group);
      group.hosts.set(node, entry);
    }
  return [...groups.values()];
};

const lists = (log: ClusterGroup, follower: ClusterGroup): boolean =>
  log.entry.configuration?.followers.includes(follower.entry.name) ?? false;

const notInProgram = (nodes: readonly string[]): string =>
  `this group is missing from the program of ${nodes.join(', ')}: finish the rollout, or roll it back`;
