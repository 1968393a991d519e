import { Container, type ContainerModule, type ServiceIdentifier } from 'inversify';
import { GROUP, type Group } from '../../wiring/group.js';
import { groupsIn } from '../../wiring/group-like.js';
import { parentAmong } from '../../wiring/parent-container.js';
import { PARTITIONED } from '../../wiring/partitioned.js';
import type { Scope } from '../../wiring/scope.js';
import { CERTIFICATES, LOGGER, MEMORY, METRICS, RANDOM, SCHEDULER, STORAGE, TRACING, TRANSPORT, WALL_CLOCK } from '../../wiring/tokens.js';
import { SERVICE } from '../service.js';
import type { ResolvedGroup } from '../startup/parts.js';
import { USER_ACTOR } from '../user-actors/actor-part.js';
import type { PlainToken } from './messages.js';
import { type ModuleExports, THREADS } from './port.js';

/** A part without groups that binds one of these belongs to the main thread, even if the module exports it. */
const MAIN_THREAD_ONLY: readonly ServiceIdentifier[] = [
  TRANSPORT,
  STORAGE,
  THREADS,
  SERVICE,
  CERTIFICATES,
  SCHEDULER,
  LOGGER,
  METRICS,
  USER_ACTOR,
];
/** Tokens for which a worker has its own equivalent, or relays to the main thread. */
const PROVIDED_IN_WORKERS: readonly ServiceIdentifier[] = [...MAIN_THREAD_ONLY, TRACING, WALL_CLOCK, RANDOM, MEMORY, GROUP, PARTITIONED];

export const isPart = (found: unknown): found is ContainerModule =>
  typeof (found as Partial<ContainerModule> | null | undefined)?.load === 'function' && !(found instanceof Container);

/** The exports that workers load. */
export interface Selection {
  readonly exports: readonly string[];
  /** The names of the groups in the selected exports. */
  readonly groups: ReadonlySet<string>;
  /** Tokens that are bound by parts of the node which workers do not load. */
  readonly withheld: readonly PlainToken[];
}

/**
 * Selects the exports that are parts of this node. They are compared by identity, since a name does not identify a group: the module may export several
 * versions of it, and the program may have built its own with other arguments.
 */
const selectExports = (exported: ModuleExports, scope: Scope, groups: readonly ResolvedGroup[]): Selection => {
  const unmatched = new Set<Group<unknown>>(groups.map(({ group }) => group));
  const parent = parentAmong([...scope.modules.keys()]);
  const selected = new Map<unknown, string>();
  const names = new Set<string>();
  const select = (name: string, part: ContainerModule): void => {
    const tokens = scope.modules.get(part);
    if (selected.has(part)) return;
    const contained = tokens === undefined || tokens.includes(GROUP) ? groupsIn(part) : [];
    if (contained.length === 0 && tokens?.some((token) => MAIN_THREAD_ONLY.includes(token))) return;
    if (!contained.every((group) => unmatched.has(group))) return;
    if (contained.length === 0 && tokens === undefined && (parent === undefined || parentAmong([part]) !== parent)) return;
    selected.set(part, name);
    for (const group of contained) {
      unmatched.delete(group);
      names.add(group.name);
    }
  };
  const parts = [...exported].filter((entry): entry is [string, ContainerModule] => isPart(entry[1]));
  // The node's own parts come first, and in its order: other exports may contain the same groups.
  const nameOf = new Map(parts.map(([name, part]) => [part, name]));
  for (const part of scope.modules.keys()) if (nameOf.has(part)) select(nameOf.get(part) as string, part);
  for (const [name, part] of parts) if (!scope.modules.has(part)) select(name, part);
  const withheld = [...scope.modules].flatMap(([part, tokens]) => (selected.has(part) ? [] : tokens));
  return { exports: [...selected.values()], groups: names, withheld: [...new Set(withheld)].flatMap(plainToken) };
};

/**
 * Converts a token to cloneable form, unless workers provide it. Classes and unregistered symbols are omitted, because they have no name
 * that another thread could resolve.
 */
const plainToken = (token: ServiceIdentifier): PlainToken[] => {
  if (PROVIDED_IN_WORKERS.includes(token)) return [];
  if (typeof token === 'string') return [{ key: token, isSymbol: false }];
  const key = typeof token === 'symbol' ? Symbol.keyFor(token) : undefined;
  return key === undefined ? [] : [{ key, isSymbol: true }];
};

/**
 * Returns the groups that can run in workers. A log and the groups that follow its membership are wired together, so workers must load all
 * of them or run none.
 */
const movableGroups = (groups: readonly ResolvedGroup[], loaded: ReadonlySet<string>): readonly ResolvedGroup[] => {
  const isLoaded = ({ group }: ResolvedGroup): boolean => loaded.has(group.name);
  const logs = groups.filter(({ protocol }) => protocol.changesMembers === 'by call');
  const followers = groups.filter(({ protocol }) => protocol.changesMembers === 'with another group');
  // These groups name no log, so any log's configuration may list them. A log that is wired without its follower would reconfigure without
  // it.
  const unattached = groups.filter(({ protocol }) => protocol.follows !== undefined && protocol.changesMembers === undefined);
  if (unattached.length > 0) {
    const linked = new Set([...logs, ...followers, ...unattached]);
    const isComplete = [...linked].every(isLoaded);
    return groups.filter((each) => isLoaded(each) && (isComplete || !linked.has(each)));
  }
  const pinned = new Set<ResolvedGroup>();
  for (const log of followers.length === 0 ? [] : logs) {
    const linked = [log, ...followers.filter(({ protocol }) => (protocol.follows?.group ?? log.group.name) === log.group.name)];
    if (!linked.every(isLoaded)) for (const each of linked) pinned.add(each);
  }
  return groups.filter((each) => isLoaded(each) && !pinned.has(each));
};

/**
 * Decides which groups move to workers, and which exports the workers load. Without `exported`, groups are matched by the names in `known`.
 */
export const planPlacement = (
  exported: ModuleExports | undefined,
  known: ReadonlySet<string>,
  scope: Scope,
  groups: readonly ResolvedGroup[],
): { readonly movable: readonly ResolvedGroup[]; readonly selection?: Selection } => {
  if (exported === undefined) return { movable: movableGroups(groups, known) };
  // An export that contains a group of the main thread is not loaded, which can keep further groups there. Iterate until the result is
  // stable.
  for (let candidates = groups; ; ) {
    const selection = selectExports(exported, scope, candidates);
    const movable = movableGroups(groups, selection.groups);
    if (movable.length === selection.groups.size) return { movable, selection };
    candidates = movable;
  }
};
