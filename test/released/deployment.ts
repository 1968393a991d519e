import {
  colocated,
  group,
  MemoryNetwork,
  memoryTransport,
  multiPaxos,
  type RunningNode,
  register,
  startNode,
  state,
  stateMachine,
  synod,
} from '@synod/core';
import { fastPaxos, fastSynod } from '@synod/fast-paxos';
import { type Call, KeyValueMachine, type Reply, STORE_COMMANDS } from '@synod/redis-store';
import { fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';

export const STORAGES = {
  // Segments are preallocated, so small ones keep the archives small.
  file: (directory: string) => fileStorage({ directory, segmentBytes: 65_536 }),
  level: (directory: string) => levelStorage({ directory }),
};
export type StorageName = keyof typeof STORAGES;

const IDS = ['a', 'b', 'c'] as const;
/** Small limits, so that the data contains snapshots and truncated logs. */
const LOG = { snapshot: { slots: 25 }, tail: 10 };

const counter = () =>
  state({
    initial: { total: 0 },
    apply: (value, command: { add: number }) => {
      value.total += command.add;
      return value.total;
    },
    query: (value, _query: 'total') => value.total,
  });

const store = () => stateMachine(() => new KeyValueMachine());

/** The groups of each node: one for every protocol, and the store with both log protocols. */
const groupsOf = () => ({
  log: group('log', multiPaxos(LOG), counter()),
  fastLog: group('fast-log', fastPaxos(LOG), counter()),
  store: group('store', multiPaxos(LOG), store()),
  fastStore: group('fast-store', fastPaxos(LOG), store()),
  decree: group('decree', synod<string>()),
  fastDecree: group('fast-decree', fastSynod<string>()),
  register: group('register', register<number>()),
});

/** Only a call that hangs reaches this deadline. */
const LONG_DEADLINE = { deadline: 60_000 };

const call = (name: string, ...args: readonly string[]): Call => ({ command: STORE_COMMANDS.get(name)!, args });

/** Three nodes in this process, on data below a directory. */
export class Deployment {
  private constructor(
    private readonly nodes: readonly [RunningNode, RunningNode, RunningNode],
    private readonly groups: ReturnType<typeof groupsOf>,
  ) {}

  static async open(directory: string, storage: StorageName): Promise<Deployment> {
    const groups = groupsOf();
    const network = new MemoryNetwork();
    const start = (self: string): Promise<RunningNode> =>
      startNode(
        { self, name: 'released', cluster: colocated(IDS) },
        memoryTransport(network),
        STORAGES[storage](`${directory}/${self}`),
        ...Object.values(groups),
      );
    return new Deployment(await Promise.all([start('a'), start('b'), start('c')]), groups);
  }

  /** Writes to every group. `incarnation` makes the writes of each run of the deployment distinct. */
  async write(incarnation: number): Promise<void> {
    const [a, b, c] = this.nodes;
    for (let i = 0; i < 40; i++) {
      await a.of(this.groups.log).submit({ add: i }, LONG_DEADLINE);
      await b.of(this.groups.fastLog).submit({ add: 2 * i }, LONG_DEADLINE);
      await c.of(this.groups.register).change(`k${i % 4}`, (value) => (value ?? 0) + i, undefined, LONG_DEADLINE);
      const calls = [call('SET', `key:${incarnation}:${i}`, `value ${i} ü`), call('INCRBY', `count:${i % 5}`, `${i}`)];
      const far = [call('SET', `far:${i}`, 'hello', 'PXAT', '4102444800000'), call('APPEND', 'text', `${i},`)];
      for (const stored of [this.groups.store, this.groups.fastStore])
        await a.of(stored).submit([...calls, { transaction: far }], LONG_DEADLINE);
    }
    await a.of(this.groups.decree).propose('alpha', LONG_DEADLINE);
    await b.of(this.groups.fastDecree).propose('beta', LONG_DEADLINE);
  }

  /** Reads the contents of every group. */
  async read(): Promise<object> {
    const [a, b, c] = this.nodes;
    const contentOf = async (stored: typeof this.groups.store | typeof this.groups.fastStore): Promise<object> => {
      const ask = async (asked: Call): Promise<Reply> => (await c.of(stored).query([asked], LONG_DEADLINE))[0]!;
      const [, keys] = (await ask(call('SCAN', '0', 'COUNT', '10000'))) as [string, string[]];
      const values = (await ask(call('MGET', ...keys.sort()))) as string[];
      return Object.fromEntries(keys.map((key, i) => [key, values[i]]));
    };
    return {
      log: await b.of(this.groups.log).query('total', LONG_DEADLINE),
      fastLog: await c.of(this.groups.fastLog).query('total', LONG_DEADLINE),
      decree: await c.of(this.groups.decree).learn(LONG_DEADLINE),
      fastDecree: await a.of(this.groups.fastDecree).learn(LONG_DEADLINE),
      register: await Promise.all(['k0', 'k1', 'k2', 'k3'].map((key) => a.of(this.groups.register).read(key, LONG_DEADLINE))),
      store: await contentOf(this.groups.store),
      fastStore: await contentOf(this.groups.fastStore),
    };
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.stop()));
  }
}
