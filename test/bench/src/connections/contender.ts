import { mkdirSync } from 'node:fs';
import type { Load } from '../closed-loop.js';
import type { StoreParts } from '../contender.js';
import { type Row, rowOf } from '../report.js';
import { WorkerProcess } from '../worker-process.js';
import type { Language } from './clients.js';
import { startEtcd } from './etcd.js';
import { startJetStream } from './jetstream.js';
import { startRedis } from './redis-process.js';
import type { Rival } from './rivals.js';
import type { Served, Server } from './server.js';
import { startStore } from './store.js';

type Words = Pick<Row, 'protocol' | 'transport' | 'storage'>;

/** A server as its clients see it: a separate process measures it over connections to the leader. */
export class ServedContender {
  private constructor(
    readonly name: string,
    readonly parts: Words,
    private readonly servers: readonly Server[],
    private readonly clients: WorkerProcess,
  ) {}

  /** Three nodes as `npm start` runs them. */
  static async synod(parts: StoreParts, directory: string, bytes: number): Promise<ServedContender> {
    return ServedContender.#of('synod', parts, 'redis', await startStore(parts, directory), bytes);
  }

  /** Starts a rival, which syncs every write unless its `storage` shows otherwise. Rejects with `NotInstalledError` if it is not installed. */
  static async rival(name: Rival, directory: string, bytes: number): Promise<ServedContender> {
    mkdirSync(directory, { recursive: true });
    if (name === 'etcd') return ServedContender.#of(name, { transport: 'grpc', storage: 'wal' }, name, await startEtcd(directory), bytes);
    if (name === 'redis')
      return ServedContender.#of(name, { transport: 'alone', storage: 'aof' }, name, await startRedis(directory), bytes);
    const { syncs, ...served } = await startJetStream(directory);
    return ServedContender.#of(name, { transport: 'nats', storage: syncs ? 'file' : 'unsynced' }, name, served, bytes);
  }

  static async #of(name: string, parts: Words, language: Language, { servers, port }: Served, bytes: number): Promise<ServedContender> {
    return new ServedContender(name, parts, servers, await WorkerProcess.start({ role: 'connections', language, port, bytes }));
  }

  async run(load: Load): Promise<Row> {
    const before = await this.#cpu();
    const measured = await this.clients.run(load).catch((error: Error) => {
      throw new Error(`${this.name} does not answer all of its clients, so nothing more was measured. ${error.message}`);
    });
    return rowOf(this, load, measured, (await this.#cpu()) - before);
  }

  async stop(): Promise<void> {
    await Promise.all([this.clients, ...this.servers].map((each) => each.stop()));
  }

  /** Returns the CPU time of the servers, without their clients. */
  async #cpu(): Promise<number> {
    const used = await Promise.all(this.servers.map((server) => server.cpu()));
    return used.reduce((sum, each) => sum + each, 0);
  }
}
