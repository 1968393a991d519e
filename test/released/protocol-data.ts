import type { Call, Reply } from '@synod/redis-store';
import { expect } from 'vitest';
import { type DataSet, LONG_DEADLINE, type Nodes, type Packages, type StorageKind, withNodes } from './data-set.js';
import { legacyReader } from './legacy-reader.js';

/** Small limits, so that the data contains snapshots and truncated logs. */
const LOG = { snapshot: { slots: 25 }, tail: 10 };

/** The groups of each node: one for every protocol, and the store with both log protocols. */
const groupsOf = (packages: Packages) => {
  const { group, multiPaxos, register, state, stateMachine, synod } = packages.core;
  const { CollisionRate, fastMode, fastPaxos, fastSynod } = packages['fast-paxos'];
  const openWithoutGain = () => fastMode((options) => new CollisionRate(options));
  const counter = () =>
    state({
      initial: { total: 0 },
      apply: (value, command: { add: number }) => {
        value.total += command.add;
        return value.total;
      },
      ...legacyReader(state, (value: { readonly total: number }, _query: 'total') => value.total),
    });
  const store = () => stateMachine(() => new packages['redis-store'].KeyValueMachine());
  return {
    log: group('log', multiPaxos(LOG), counter()),
    fastLog: group('fast-log', fastPaxos(LOG), counter(), openWithoutGain()),
    store: group('store', multiPaxos(LOG), store()),
    fastStore: group('fast-store', fastPaxos(LOG), store(), openWithoutGain()),
    decree: group('decree', synod<string>()),
    fastDecree: group('fast-decree', fastSynod<string>()),
    register: group('register', register<number>()),
  };
};

/** Three running nodes with these groups. */
class Deployment {
  constructor(
    private readonly packages: Packages,
    private readonly nodes: Nodes,
    private readonly groups: ReturnType<typeof groupsOf>,
  ) {}

  /** Writes to every group. `incarnation` makes the writes of each run of the deployment distinct. */
  async write(incarnation: number): Promise<void> {
    const [a, b, c] = this.nodes;
    for (let i = 0; i < 40; i++) {
      await a.of(this.groups.log).submit({ add: i }, LONG_DEADLINE);
      await b.of(this.groups.fastLog).submit({ add: 2 * i }, LONG_DEADLINE);
      await c.of(this.groups.register).change(`k${i % 4}`, (value) => (value ?? 0) + i, undefined, LONG_DEADLINE);
      const calls = [this.#call('SET', `key:${incarnation}:${i}`, `value ${i} ü`), this.#call('INCRBY', `count:${i % 5}`, `${i}`)];
      const far = [this.#call('SET', `far:${i}`, 'hello', 'PXAT', '4102444800000'), this.#call('APPEND', 'text', `${i},`)];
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
      const [, keys] = (await ask(this.#call('SCAN', '0', 'COUNT', '10000'))) as [string, string[]];
      const values = (await ask(this.#call('MGET', ...keys.sort()))) as string[];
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

  #call(name: string, ...args: readonly string[]): Call {
    return { command: this.packages['redis-store'].STORE_COMMANDS.get(name)!, args };
  }
}

/** A group of every protocol, in one storage. */
export const protocolData = (storage: StorageKind): DataSet => {
  const withDeployment = <Result>(packages: Packages, directory: string, work: (deployment: Deployment) => Promise<Result>) => {
    const groups = groupsOf(packages);
    const options = { directory, storage, parts: Object.values(groups) };
    return withNodes(packages, options, (nodes) => work(new Deployment(packages, nodes, groups)));
  };
  return {
    needs: ['core', 'fast-paxos', 'redis-store', `storage-${storage}`],
    async write(packages, directory) {
      for (const incarnation of [1, 2]) await withDeployment(packages, directory, (deployment) => deployment.write(incarnation));
    },
    read: (packages, directory) =>
      withDeployment(packages, directory, async (deployment) => {
        const contents = await deployment.read();
        await deployment.write(3);
        expect(await deployment.read()).not.toEqual(contents);
        return contents;
      }),
  };
};
