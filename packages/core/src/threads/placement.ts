import { Container, type ContainerModule, type ServiceIdentifier } from 'inversify';
import { isComposite } from '../api/composite-part.js';
import { SERVICE } from '../api/service.js';
import { type ModuleExports, THREADS } from '../api/thread-port.js';
import { USER_ACTOR } from '../wiring/actor-definition.js';
import type { ContainerScope } from '../wiring/container-scope.js';
import { GROUP, type Group } from '../wiring/group.js';
import { groupsIn } from '../wiring/group-like.js';
import {
  CERTIFICATES,
  EXTRA_SNAPSHOT_PAUSE,
  LOGGER,
  MEMORY,
  METRICS,
  RANDOM,
  SCHEDULER,
  STORAGE,
  SUSPENDED_TIME,
  TRACING,
  TRANSPORT,
  WALL_CLOCK,
} from '../wiring/injection-tokens.js';
import { parentAmong } from '../wiring/parent-container.js';
import { PARTITIONED } from '../wiring/partitioned.js';
import type { ResolvedGroup } from '../wiring/resolved-group.js';
import type { CloneableInjectionToken } from './messages.js';

/**
 * Tokens of components that exist only in the main thread. Workers do not load an exported part that binds one of them, unless it also
 * contains groups.
 */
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
/**
 * Dependency-injection tokens that are always available in a worker thread, which binds each to its own instance or to a proxy for the main
 * thread's.
 */
const PROVIDED_IN_WORKERS: readonly ServiceIdentifier[] = [...MAIN_THREAD_ONLY, TRACING, WALL_CLOCK, RANDOM, MEMORY, GROUP, PARTITIONED];
/** Tokens that `runNode` or a simulation binds, and that groups in a worker thread do without. */
const OPTIONAL_IN_WORKERS: readonly ServiceIdentifier[] = [EXTRA_SNAPSHOT_PAUSE, SUSPENDED_TIME];

export const isPart = (value: unknown): value is ContainerModule =>
  typeof (value as Partial<ContainerModule> | null | undefined)?.load === 'function' && !(value instanceof Container);

/** The exports of the module given to `threads(…)` that workers must load. */
export interface Selection {
  readonly exports: readonly string[];
  /** The names of the groups that workers get by loading the selected module exports. */
  readonly groups: ReadonlySet<string>;
  /** Dependency-injection tokens that are bound only in the main thread, by modules that workers do not load. */
  readonly withheld: readonly CloneableInjectionToken[];
}

/**
 * Selects the exports of the workers' module that this node was given as parts. They are matched by object identity, since a name does not
 * identify a group: the module may export several versions of it, and the program may have built its own with other arguments.
 */
const selectExports = (exported: ModuleExports, scope: ContainerScope, groups: readonly ResolvedGroup[]): Selection => {
  const unmatched = new Set<Group<unknown>>(groups.map(({ group }) => group));
  const parent = parentAmong([...scope.modules.keys()]);
  const selected = new Map<unknown, string>();
  const names = new Set<string>();
  const select = (name: string, part: ContainerModule): void => {
    const tokens = scope.modules.get(part);
    if (selected.has(part) || isComposite(part)) return;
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
  // Several exports may contain the same group. Prefer the exports that were themselves passed to this node, in the order passed.
  const nameOf = new Map(parts.map(([name, part]) => [part, name]));
  for (const part of scope.modules.keys()) if (nameOf.has(part)) select(nameOf.get(part) as string, part);
  for (const [name, part] of parts) if (!scope.modules.has(part)) select(name, part);
  const withheld = [...scope.modules].flatMap(([part, tokens]) => (selected.has(part) ? [] : tokens));
  return { exports: [...selected.values()], groups: names, withheld: [...new Set(withheld)].flatMap(plainToken) };
};

/**
 * Converts a token to cloneable form, unless workers provide it or do without it. Classes and unregistered symbols are omitted, because
 * they have no name that another thread could resolve.
 */
const plainToken = (token: ServiceIdentifier): CloneableInjectionToken[] => {
  if (PROVIDED_IN_WORKERS.includes(token) || OPTIONAL_IN_WORKERS.includes(token)) return [];
  if (typeof token === 'string') return [{ key: token, isSymbol: false }];
  const key = typeof token === 'symbol' ? Symbol.keyFor(token) : undefined;
  return key === undefined ? [] : [{ key, isSymbol: true }];
};

/**
 * Returns the groups that can run in workers, given the names of those that workers load. A group with a log and the groups that inherit
 * its membership depend on each other, so they stay in the main thread unless workers load all of them.
 */
const movableGroups = (groups: readonly ResolvedGroup[], loaded: ReadonlySet<string>): readonly ResolvedGroup[] => {
  const isLoaded = ({ group }: ResolvedGroup): boolean => loaded.has(group.name);
  const logs = groups.filter(({ protocol }) => protocol.changesMembers === 'by call');
  const followers = groups.filter(({ protocol, membersOf }) => membersOf !== undefined || protocol.changesMembers === 'with another group');
  // These groups inherit their members from another group's log without naming which, so it could be any log. They must share a thread with
  // all logs, or a log would change its membership without them.
  const unattached = groups.filter(
    ({ protocol, membersOf }) => protocol.follows !== undefined && (membersOf ?? protocol.changesMembers) === undefined,
  );
  if (unattached.length > 0) {
    const linked = new Set([...logs, ...followers, ...unattached]);
    const isComplete = [...linked].every(isLoaded);
    return groups.filter((each) => isLoaded(each) && (isComplete || !linked.has(each)));
  }
  const pinned = new Set<ResolvedGroup>();
  for (const log of followers.length === 0 ? [] : logs) {
    const linked = [log, ...followers.filter(({ membersOf }) => (membersOf ?? log.group.name) === log.group.name)];
    if (!linked.every(isLoaded)) for (const each of linked) pinned.add(each);
  }
  return groups.filter((each) => isLoaded(each) && !pinned.has(each));
};

/**
 * Decides which groups move to worker threads, and which exports of the `threads(…)` module the workers load. `exported` holds that
 * module's exports as the main thread imported them; if undefined, groups are matched by name against `exportedNames`.
 */
export const planPlacement = (
  exported: ModuleExports | undefined,
  exportedNames: ReadonlySet<string>,
  scope: ContainerScope,
  groups: readonly ResolvedGroup[],
): { readonly movable: readonly ResolvedGroup[]; readonly selection?: Selection } => {
  if (exported === undefined) return { movable: movableGroups(groups, exportedNames) };
  // If one group of a module export must stay in the main thread, workers do not load that export, so its other groups must stay too.
  // Repeat until the set of movable groups is stable.
  for (let candidates = groups; ;) {
    const selection = selectExports(exported, scope, candidates);
    const movable = movableGroups(groups, selection.groups);
    if (movable.length === selection.groups.size) return { movable, selection };
    candidates = movable;
  }
};
