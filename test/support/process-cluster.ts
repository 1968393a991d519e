/** The builder of clusters of real processes. For a cluster in virtual time, see `virtual-cluster.ts`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ListenAddress } from '@synod/run/internal/settings';
import { onTestFailed, onTestFinished, type TestContext, vi } from 'vitest';
import { fetchInfo, oneShotClient } from '../../packages/redis-store/src/cluster/redis-info-client.js';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { Program, programCalled } from './program.js';

const HOST = '127.0.0.1';
/** Nodes that have ports, but are not in the initial configuration. */
const SPARE_IDS = ['d', 'e'];
/** How much of each program's output a failed test prints. */
const FAILURE_OUTPUT_CHARS = 2_000;
/** Only a hang reaches this timeout. */
const TIMEOUT_MS = 120_000;

/** How to start the process of a node. */
export interface Launch {
  readonly command: readonly string[];
  /** The line that the process prints when it is ready. */
  readonly ready: string | RegExp;
}

export interface ProcessClusterOptions {
  /** The initial nodes. Default: a, b and c. */
  readonly ids?: readonly string[];
  /** Further keys of the store's configuration file, such as `protocol`. */
  readonly config?: object;
  /** Runs another program than the store. `args` are those of `start`. */
  readonly launch?: (id: string, cluster: ProcessCluster, args: readonly string[]) => Launch;
  /** A concurrent test must pass its context, because the global hooks may refer to another test. */
  readonly context?: Pick<TestContext, 'onTestFailed' | 'onTestFinished'>;
}

/**
 * Nodes in processes of their own, on free loopback ports, with a temporary directory. They are nodes of the Redis store unless `launch` is
 * given. The end of the test kills every process and removes the directory; a failed test prints their last output.
 */
export class ProcessCluster {
  readonly directory = mkdtempSync(join(tmpdir(), 'synod-processes-'));
  /** The store's configuration. It puts the data of each node into `dataOf(id)`. */
  readonly configFile: string;
  /** The client ports of the initial nodes, then their peer ports. */
  readonly ports: readonly number[];
  readonly #nodes = new Map<string, Program>();
  readonly #programs: Program[] = [];

  private constructor(
    readonly ids: readonly string[],
    private readonly portsById: ReadonlyMap<string, readonly [client: number, peer: number]>,
    private readonly options: ProcessClusterOptions,
  ) {
    this.ports = [...ids.map((id) => this.clientPort(id)), ...ids.map((id) => this.peerPort(id))];
    this.configFile = this.writeConfig('kv.json');
  }

  /** Reserves the ports and writes the configuration, but starts no node. */
  static async open(options: ProcessClusterOptions = {}): Promise<ProcessCluster> {
    const { ids = ['a', 'b', 'c'], context = { onTestFailed, onTestFinished } } = options;
    const all = [...new Set([...ids, ...SPARE_IDS])];
    const ports = await freePorts(2 * all.length);
    const cluster = new ProcessCluster(ids, new Map(all.map((id, i) => [id, [ports[2 * i]!, ports[2 * i + 1]!]])), options);
    context.onTestFinished(() => cluster.close());
    context.onTestFailed(() => {
      for (const { child, output } of cluster.#programs)
        console.error(`${child.spawnargs.slice(1).join(' ')}\n${output.slice(-FAILURE_OUTPUT_CHARS)}`);
    });
    return cluster;
  }

  /** Opens a cluster, and resolves when all its initial nodes serve. */
  static async start(options: ProcessClusterOptions = {}): Promise<ProcessCluster> {
    const cluster = await ProcessCluster.open(options);
    await Promise.all(cluster.ids.map((id) => cluster.start(id)));
    return cluster;
  }

  // Addresses and files

  clientPort(id: string): number {
    return this.portsById.get(id)![0];
  }

  peerPort(id: string): number {
    return this.portsById.get(id)![1];
  }

  clientAddress(id: string): ListenAddress {
    return { host: HOST, port: this.clientPort(id) };
  }

  peerUrl(id: string): string {
    return `tcp://${HOST}:${this.peerPort(id)}`;
  }

  dataOf(id: string): string {
    return join(this.directory, 'data', id);
  }

  /** Writes a store configuration that has only `keys`, a cluster name and a data directory. Returns its path. */
  write(name: string, keys: object): string {
    const file = join(this.directory, name);
    writeFileSync(file, JSON.stringify({ cluster: 'test', data: 'data', ...keys }));
    return file;
  }

  /** Writes the configuration of this cluster with `changes`, for the nodes `ids`. Returns its path. */
  writeConfig(name: string, changes: object = {}, ids = this.ids): string {
    const keys = { ...this.options.config, ...changes };
    const usesNats = 'servers' in keys;
    const nodes = ids.map((id) => ({ id, ...(!usesNats && { address: this.peerUrl(id) }), redis: `${HOST}:${this.clientPort(id)}` }));
    return this.write(name, { nodes, ...keys });
  }

  // Nodes

  /** Starts a node, and resolves when it serves. For the store, a `--config` among `args` overrides `configFile`. */
  start(id: string, ...args: readonly string[]): Promise<Program> {
    return this.startWith(id, this.options.launch?.(id, this, args) ?? this.storeLaunch(id, 'main.js', ...args));
  }

  /** Starts a node with a given command, and resolves when it serves. */
  async startWith(id: string, { command, ready }: Launch): Promise<Program> {
    const node = this.spawn(command);
    this.#nodes.set(id, node);
    await node.prints(ready);
    return node;
  }

  /** Describes a node of the store that runs the program `main`, which may be that of an earlier release. */
  storeLaunch(id: string, main: string, ...args: readonly string[]): Launch {
    return { command: programCalled(main, '--config', this.configFile, '--node', id, ...args), ready: 'Redis on' };
  }

  /** Returns the latest process of a node. */
  node(id: string): Program {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`node ${id} was never started`);
    return node;
  }

  /** Stops a node with SIGTERM. Rejects unless it exits with 0. */
  async stop(id: string): Promise<void> {
    const code = await this.node(id).kill('SIGTERM');
    if (code !== 0) throw new Error(`node ${id} exited with ${code}:\n${this.node(id).output}`);
  }

  async kill(id: string): Promise<void> {
    await this.node(id).kill();
  }

  /** Kills a node, and deletes its data. */
  async destroy(id: string): Promise<void> {
    await this.kill(id);
    rmSync(this.dataOf(id), { recursive: true });
  }

  /** Suspends a node until `during` has resolved. */
  async pause(id: string, during: () => Promise<unknown>): Promise<void> {
    const { child } = this.node(id);
    child.kill('SIGSTOP');
    await during();
    child.kill('SIGCONT');
  }

  // Clients of the store

  /** Sends one Redis command to a node from this process, and resolves with the reply. */
  async call(id: string, command: string, ...args: readonly string[]): Promise<unknown> {
    const redis = oneShotClient(this.clientAddress(id));
    try {
      await redis.connect();
      return await redis.call(command, ...args);
    } finally {
      redis.disconnect();
    }
  }

  /** Waits until the nodes `among` agree on a leader that is one of them. Default: the nodes that are running. */
  leader(among = [...this.#nodes.keys()].filter((id) => this.node(id).isRunning)): Promise<string> {
    const agreed = async (): Promise<string | undefined> => {
      const infos = await Promise.all(among.map((id) => fetchInfo(this.clientAddress(id))));
      return among.find((id) => infos.every((info) => info?.leader === id));
    };
    return vi.waitUntil(agreed, { timeout: TIMEOUT_MS, interval: 125 });
  }

  /** Runs the store's `cli.js`, and resolves with its output. `call` is much cheaper. */
  async cli(port: number, ...words: readonly string[]): Promise<string> {
    const [, output] = await this.program('cli.js', '-p', String(port), ...words).ending();
    return output.trim();
  }

  // Other programs

  /** Runs a bundled program of the store, or the script at an absolute path. */
  program(name: string, ...args: readonly string[]): Program {
    return this.spawn(programCalled(name, ...args));
  }

  programWith(environment: NodeJS.ProcessEnv, name: string, ...args: readonly string[]): Program {
    return this.spawn(programCalled(name, ...args), environment);
  }

  /** Runs any command, until the cluster is closed at the latest. */
  spawn(command: readonly string[], environment: NodeJS.ProcessEnv = {}, directory?: string): Program {
    const program = new Program(command, environment, directory);
    this.#programs.push(program);
    return program;
  }

  async close(): Promise<void> {
    await Promise.all(this.#programs.map((program) => program.kill()));
    // Nodes whose parent was killed need a moment to stop, and write until then.
    for (const deadline = Date.now() + TIMEOUT_MS; ; await sleep(50))
      try {
        return rmSync(this.directory, { recursive: true, force: true });
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOTEMPTY' || Date.now() > deadline) throw error;
      }
  }
}
