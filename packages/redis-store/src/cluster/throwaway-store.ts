import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ListenAddress } from '@synod/run/internal/settings';
import type { ConsensusSettings, StorageName, TransportName } from '../config.js';
import { NO_SECURITY_ENV } from '../environment-security.js';
import { changeMembers } from '../operator/change-members.js';
import { NatsServer } from './nats-server.js';
import { NodeProcess } from './node-process.js';
import { fetchInfo, withClient } from './redis-info-client.js';
import { freePorts } from './reserve-ports.js';
import { threeNodes } from './three-node-config.js';

const IDS = ['a', 'b', 'c'];

export interface ThrowawayStoreOptions extends ConsensusSettings {
  readonly transport: TransportName;
  readonly storage: StorageName;
  /** The parent of the store's directory. Default: the system's temporary directory. */
  readonly within?: string;
}

/** A throwaway store for fault injection: three node processes on free ports, with their own directory. */
export class ThrowawayStore {
  readonly #processes = new Map<string, NodeProcess>();

  private constructor(
    readonly directory: string,
    readonly redisAddresses: ReadonlyMap<string, ListenAddress>,
    private readonly configFile: string,
    private readonly nats: NatsServer | undefined,
    private readonly onLine: (line: string) => void,
  ) {}

  static async create(
    { protocol, reads, transport, storage, within = tmpdir() }: ThrowawayStoreOptions,
    onLine: (line: string) => void,
  ): Promise<ThrowawayStore> {
    const nats = transport === 'nats' ? await NatsServer.start() : undefined;
    const directory = mkdtempSync(join(within, 'synod-'));
    const ports = await freePorts(6);
    const redisAddresses = new Map(IDS.map((id, i) => [id, { host: '127.0.0.1', port: ports[i]! }]));
    const nodes = threeNodes(transport, { redis: ports.slice(0, 3), peers: ports.slice(3) });
    const configFile = join(directory, 'config.json');
    const config = { cluster: 'trial', protocol, reads, transport, ...(nats && { servers: [nats.url] }), storage, data: 'data', nodes };
    writeFileSync(configFile, JSON.stringify(config, null, 2));
    return new ThrowawayStore(directory, redisAddresses, configFile, nats, onLine);
  }

  async start(...ids: readonly string[]): Promise<void> {
    const starting = ids.map(
      (id) => new NodeProcess({ id, configFile: this.configFile, onLine: this.onLine, environment: NO_SECURITY_ENV }),
    );
    for (const each of starting) this.#processes.set(each.id, each);
    await Promise.all(starting.map(({ listening }) => listening));
  }

  /** Kills the nodes with SIGKILL, and resolves when their processes have exited. */
  async kill(...ids: readonly string[]): Promise<void> {
    await Promise.all(ids.map((id) => this.#processes.get(id)!.kill('SIGKILL')));
  }

  /** Freezes a node for `ms`. Its connections stay open and its peers get no notice, as in a network partition. Windows cannot do this. */
  async suspend(id: string, ms: number): Promise<void> {
    const node = this.#processes.get(id)!;
    void node.kill('SIGSTOP');
    await sleep(ms);
    void node.kill('SIGCONT');
  }

  /** Kills a node and deletes its data. */
  async wipe(id: string): Promise<void> {
    await this.kill(id);
    rmSync(join(this.directory, 'data', id), { recursive: true, force: true });
  }

  /** Readmits a node that has lost its data, as an operator would. The request goes to another node, `through`. */
  async replace(id: string, through: string): Promise<void> {
    await withClient(this.redisAddresses.get(through)!, (redis) => changeMembers(redis, 'replace', [id]));
  }

  /** Polls the running nodes until one reports a running leader, and returns that leader. */
  async leader(): Promise<string> {
    for (;;) {
      for (const [id, address] of this.redisAddresses) {
        if (!this.#processes.get(id)?.running) continue;
        const info = await fetchInfo(address);
        if (info !== undefined && this.#processes.get(info.leader)?.running) return info.leader;
      }
      await sleep(20);
    }
  }

  /** Returns each node's last output line, and whether it is still running. */
  lastOutput(): string[] {
    return [...this.#processes.values()].map(({ id, running, lastLine }) => `node ${id} (${running ? 'running' : 'ended'}): ${lastLine}`);
  }

  async destroy(): Promise<void> {
    await Promise.all([...this.#processes.values()].filter(({ running }) => running).map((each) => each.kill('SIGKILL')));
    await this.nats?.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
