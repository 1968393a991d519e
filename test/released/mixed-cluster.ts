import { setTimeout as sleep } from 'node:timers/promises';
import { fetchInfo } from '../../packages/redis-store/src/cluster/redis-info-client.js';
import type { StorageName } from '../../packages/redis-store/src/config.js';
import {
  type CheckResult,
  checkConvergence,
  checkNoDuplicateWrites,
  checkNoLostWrites,
} from '../../packages/redis-store/src/demo/checks.js';
import { Journal } from '../../packages/redis-store/src/demo/write-history.js';
import { DemoWriter } from '../../packages/redis-store/src/demo/writer.js';
import type { ProtocolName } from '../../packages/redis-store/src/protocol-name.js';
import type { ListenAddress } from '../../packages/redis-store/src/server/listen-address.js';
import { built, type Program, Workshop } from '../redis-store/support/program.js';

export const IDS = ['a', 'b', 'c'] as const;
export type Id = (typeof IDS)[number];

const WRITERS = 3;
/** Writes that must succeed before and after a change. */
const LOAD = 100;
/** ms that replicas may take to come to the same state. */
const PATIENCE = 60_000;

export interface Setting {
  readonly protocol: ProtocolName;
  readonly storage: StorageName;
  /** Of NATS; over ZeroMQ unless given. */
  readonly servers?: readonly string[];
  /** In the file of nodes that run this version: others know no such key. */
  readonly reads?: 'lease';
}

/** Three nodes of the store, each of which runs the program that it was last started with. */
export class MixedCluster {
  readonly #nodes = new Map<Id, Program>();
  readonly #journal = new Journal();
  readonly #doors: readonly ListenAddress[];
  #loads = 0;

  private constructor(
    private readonly workshop: Workshop,
    private readonly configFile: string,
    private readonly ownConfigFile: string,
  ) {
    this.#doors = IDS.map((_, i) => ({ host: '127.0.0.1', port: workshop.ports[i]! }));
  }

  static async open({ protocol, storage, servers, reads }: Setting): Promise<MixedCluster> {
    const workshop = await Workshop.open();
    const nodes = IDS.map((id, i) => ({
      id,
      redis: `127.0.0.1:${workshop.ports[i]}`,
      ...(servers === undefined && { address: `tcp://127.0.0.1:${workshop.ports[i + 3]}` }),
    }));
    const transport = servers === undefined ? { transport: 'zmq' } : { transport: 'nats', servers };
    const config = { protocol, storage, ...transport, nodes };
    const file = workshop.write('mixed.json', config);
    return new MixedCluster(workshop, file, reads === undefined ? file : workshop.write('own.json', { ...config, reads }));
  }

  close(): Promise<void> {
    return this.workshop.close();
  }

  /** Starts these nodes at once, stopped cleanly first if they run, and resolves when they serve. */
  async run(main: string, ...ids: readonly Id[]): Promise<void> {
    await Promise.all(ids.map((id) => this.#stop(id)));
    const file = main === built('main.js') ? this.ownConfigFile : this.configFile;
    for (const id of ids) this.#nodes.set(id, this.workshop.program(main, '--config', file, '--node', id));
    await Promise.all(ids.map((id) => this.#nodes.get(id)!.prints('Redis on')));
  }

  /** The node that leads, as all that answer say. */
  async leader(): Promise<Id> {
    for (;;) {
      const infos = await Promise.all(this.#doors.map(fetchInfo));
      const leaders = new Set(infos.map((info) => info?.leader));
      const [leader] = leaders;
      if (leaders.size === 1 && leader) return leader as Id;
      await sleep(50);
    }
  }

  /** What a node answers to a command of Redis, as `cli.js` prints it. */
  ask(id: Id, ...words: readonly string[]): Promise<string> {
    return this.workshop.cli(this.workshop.ports[IDS.indexOf(id)]!, ...words);
  }

  /** Writes through all nodes while `change` happens and until enough was acknowledged after it; what was found then. */
  async under(change: () => Promise<void>): Promise<readonly CheckResult[]> {
    const load = this.#loads++;
    const writers = Array.from({ length: WRITERS }, (_, i) => new DemoWriter(`load${load}-${i}`, this.#doors, this.#journal, i));
    await this.#acknowledges(LOAD);
    await change();
    await this.#acknowledges(LOAD);
    await Promise.all(writers.map((writer) => writer.stop()));
    const checks = [await checkConvergence(this.#doors, PATIENCE)];
    for (const door of this.#doors)
      checks.push(await checkNoLostWrites(this.#journal, door), await checkNoDuplicateWrites(this.#journal, door));
    return checks;
  }

  async #acknowledges(count: number): Promise<void> {
    const enough = this.#journal.keys.length + count;
    while (this.#journal.keys.length < enough) await this.#journal.recovery();
  }

  async #stop(id: Id): Promise<void> {
    const node = this.#nodes.get(id);
    if (node === undefined) return;
    node.child.kill('SIGTERM');
    const [code, output] = await node.ending();
    if (code !== 0) throw new Error(`node ${id} ended with ${code}:\n${output}`);
  }
}
