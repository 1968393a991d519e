import {
  autoJoin,
  backupCopy,
  colocated,
  initialMembers,
  MemoryStorage,
  memoryStorage,
  type NodeOptions,
  replicated,
  restoreNode,
} from '@synod/core';
import { from, lastValueFrom, type Observable, toArray } from 'rxjs';
import { type StartOptions, VirtualCluster } from '../support/virtual-cluster.js';

export const GROUPS = ['orders', 'stock', 'users'] as const;
export type GroupName = (typeof GROUPS)[number];
/** The only key of each group in the backup that `restore` uses. */
export const BACKUP_KEY = 'from the backup';

const keyList = (name: string, members?: readonly string[]) =>
  replicated(
    {
      name,
      initial: { keys: [] as string[] },
      commands: {
        put: (value, key: string) => {
          value.keys.push(key);
          return [...value.keys];
        },
      },
    },
    ...(members === undefined ? [] : [initialMembers(members)]),
  );
const LISTS = { orders: keyList('orders'), stock: keyList('stock'), users: keyList('users') };

let backup: Promise<Uint8Array[]> | undefined;

const takeBackup = (): Promise<Uint8Array[]> => {
  const source = new OperatedCluster(['a'], undefined, 999).startAll(['a'], { name: 'source' });
  for (const group of GROUPS) source.put('a', BACKUP_KEY, group);
  return source.settle(lastValueFrom(from(source.node('a').backup()).pipe(toArray())));
};

/** A cluster with several groups and automatic joining, whose nodes all have the same settings, as under the Helm chart. */
export class OperatedCluster extends VirtualCluster {
  /** The option `seeds` of the initial nodes, and further `join` addresses of the others. */
  seeds: readonly string[] = [];
  /** Returns the delay in ms of the frames on a link. */
  delayOf: (from: string, to: string) => number = () => 0;
  /** The groups that later deployments have added, each with its `initialMembers`. A node has those of its latest start. */
  readonly addedGroups = new Map<string, readonly string[] | undefined>();
  readonly #addedLists = new Map<string, Record<string, ReturnType<typeof keyList>>>();
  #restores = 0;

  constructor(
    initial: readonly string[],
    public foundWith: NodeOptions['foundWith'],
    seed = 1,
  ) {
    super({ topology: colocated(initial), parts: () => [...Object.values(LISTS), autoJoin()], mayFail: true, seed });
    this.#applyDelays();
  }

  /** Starts nodes with the current settings. */
  launch(...ids: readonly string[]): this {
    const { foundWith, seeds, topology } = this;
    for (const id of ids) {
      const place: StartOptions = topology.nodes.includes(id) ? { seeds } : { join: [...topology.nodes, ...seeds] };
      const added = Object.fromEntries([...this.addedGroups].map(([name, members]) => [name, keyList(name, members)]));
      this.#addedLists.set(id, added);
      this.start(id, { ...place, ...(foundWith && { foundWith }), parts: [...Object.values({ ...LISTS, ...added }), autoJoin()] });
    }
    return this;
  }

  /** Appends a key, and emits all keys of the group. */
  put$(at: string, key: string, group: string): Observable<readonly string[]> {
    const list = this.#addedLists.get(at)?.[group] ?? LISTS[group as GroupName];
    return this.node(at).of(list).submit$(['put', key]) as Observable<readonly string[]>;
  }

  put(at: string, key: string, group: GroupName = 'orders'): unknown {
    return this.outcome(this.put$(at, key, group));
  }

  /** Gives a stopped node a new volume with a restored backup. */
  async restore(self: string): Promise<void> {
    const bytes = await (backup ??= takeBackup());
    const storage = new MemoryStorage();
    // A restore would draw the generation from the system, and the history would not be repeatable.
    const newGeneration = String(++this.#restores)
      .padStart(16, '0')
      .repeat(2);
    await lastValueFrom(from(storage.open({ node: self, cluster: 'synod', newGeneration })));
    await lastValueFrom(from(storage.close()), { defaultValue: undefined });
    const options = { self, name: 'synod', cluster: this.topology };
    await restoreNode(options, [backupCopy('backup', () => bytes)], memoryStorage(storage), ...Object.values(LISTS));
    this.storages.set(self, storage);
  }

  #applyDelays(): void {
    const join = this.memoryNetwork.join.bind(this.memoryNetwork);
    this.memoryNetwork.join = (address, transport) => {
      const receive = transport.receive.bind(transport);
      transport.receive = (frame, sender) => {
        const delayMs = this.delayOf(sender.reachedAt, address);
        if (delayMs === 0) return receive(frame, sender);
        this.scheduler.schedule(() => void receive(frame, sender), delayMs);
        return true;
      };
      join(address, transport);
    };
  }
}
