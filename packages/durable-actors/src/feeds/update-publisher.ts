import type { RuntimeContext } from '../context/runtime-context.js';
import type { ActorId } from '../encoding/actor-id.js';
import type { Commit } from '../store/commands.js';
import { boundsOf } from '../store/queries.js';
import { type ActorUpdate, type HistoryAppend, sizeOfAppend, type WatchRequest } from '../wire/packets.js';

/** The time after which a host forgets another node's watch, unless that node renews it. */
const WATCH_TTL_MS = 5000;
/** Max size of the appends in an update for another node, in values. That node reads the others. */
const MAX_APPEND_VALUES = 5;

interface Watch {
  readonly wantsState: boolean;
  readonly renewedAt: number;
  /** True if the state has not changed since it was last sent. */
  hasState: boolean;
}

/** The host's side of feeds: pushes the changes in its replica to the nodes that watch an actor, including itself. */
export class UpdatePublisher {
  readonly #watches = new Map<ActorId, Map<string, Watch>>();
  /** The watched actors that have changed since the last flush. Their entries are kept here, because a later commit may trim them. */
  readonly #changed = new Map<ActorId, HistoryAppend[]>();

  #remoteWatches = 0;

  constructor(private readonly context: RuntimeContext) {}

  get hasWatchers(): boolean {
    return this.#watches.size > 0;
  }

  get hasRemoteWatchers(): boolean {
    return this.#remoteWatches > 0;
  }

  get hasChanges(): boolean {
    return this.#changed.size > 0;
  }

  watch(node: string, { actor, wantsState, seen }: WatchRequest): void {
    const { replica, scheduler } = this.context;
    const watches = this.#watches.get(actor) ?? new Map<string, Watch>();
    if (node !== this.context.self && !watches.has(node)) this.#remoteWatches++;
    const isCurrent = seen !== undefined && replica.tables.actors.isCurrent(actor, seen);
    this.#watches.set(actor, watches.set(node, { wantsState, renewedAt: scheduler.now(), hasState: isCurrent }));
    if (!isCurrent) this.#markChanged(actor);
  }

  unwatch(node: string, actor: ActorId): void {
    const watches = this.#watches.get(actor);
    if (!watches?.delete(node)) return;
    if (node !== this.context.self) this.#remoteWatches--;
    if (watches.size === 0) this.#watches.delete(actor);
  }

  expireWatches(): void {
    const { scheduler, self } = this.context;
    for (const [actor, watches] of this.#watches)
      for (const [node, { renewedAt }] of watches)
        if (node !== self && scheduler.now() > renewedAt + WATCH_TTL_MS) this.unwatch(node, actor);
  }

  onCommit({ actor, state, deletes, histories = [] }: Commit): void {
    if (this.#watches.size === 0 || !this.#watches.has(actor)) return;
    const { tables } = this.context.replica;
    if (state !== undefined || deletes) this.#markStateChanged(actor);
    const appends = this.#markChanged(actor);
    for (const change of histories) {
      const { name, next, entries } = change;
      const appliedCommands = tables.appliedCommands + 1;
      if (entries.length > 0) appends.push({ appliedCommands, name, epoch: tables.epochOf(change), from: next - entries.length, entries });
    }
  }

  onSnapshotRestore(): void {
    for (const actor of this.#watches.keys()) this.#markStateChanged(actor);
  }

  /** Sends one update of each changed actor to each of its watchers. */
  flush(): void {
    if (this.#changed.size === 0) return;
    const { replica, self } = this.context;
    const { actors, appliedCommands } = replica.tables;
    for (const [actor, appends] of this.#changed) {
      const { writer, revision, state } = actors.get(actor);
      const common = {
        kind: 'update',
        actor,
        appliedCommands,
        token: { writer, revision },
        histories: boundsOf(replica.tables, actor),
      } as const;
      for (const [node, watch] of this.#watches.get(actor) ?? []) {
        const record = watch.wantsState && !watch.hasState ? { state } : undefined;
        watch.hasState = true;
        if (node === self) this.context.send(node, { ...common, record, appends });
        else this.#sendWithinLimit(node, { ...common, record, appends });
      }
    }
    this.#changed.clear();
  }

  /** Sends the appends that fit into a packet. The watcher finds the others from the update's `histories`. */
  #sendWithinLimit(node: string, update: ActorUpdate): void {
    let room = MAX_APPEND_VALUES * this.context.maxValueBytes;
    this.context.send(node, { ...update, appends: update.appends.filter((append) => (room -= sizeOfAppend(append)) >= 0) });
  }

  #markStateChanged(actor: ActorId): void {
    for (const watch of this.#watches.get(actor)?.values() ?? []) watch.hasState = false;
    this.#markChanged(actor);
  }

  #markChanged(actor: ActorId): HistoryAppend[] {
    const appends = this.#changed.getOrInsert(actor, []);
    this.context.scheduleFlush();
    return appends;
  }
}
