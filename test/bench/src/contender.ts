import { mkdirSync } from 'node:fs';
import { NatsServer } from '../../../packages/redis-store/dist/cluster/nats-server.js';
import { freePorts } from '../../../packages/redis-store/dist/cluster/reserve-ports.js';
import { threeNodes } from '../../../packages/redis-store/dist/cluster/three-node-config.js';
import { parseConfig, type StorageName, type TransportName } from '../../../packages/redis-store/dist/config.js';
import { agreementOf, type BenchProtocol } from './agreements.js';
import type { BareLoop } from './bare-loop/index.js';
import type { Load } from './closed-loop.js';
import type { BenchTransport } from './options.js';
import { type Row, rowOf } from './report.js';
import { WorkerProcess } from './worker-process.js';

/** The transport and the storage of a contender. */
export interface Parts {
  readonly transport: BenchTransport;
  readonly storage: StorageName;
}

/** The parts of a store. */
export interface StoreParts extends Parts {
  readonly protocol: BenchProtocol;
}

export interface Setting {
  /** The contender's own data directory. */
  readonly directory: string;
  /** The size of a value. */
  readonly bytes: number;
}

/** A replicated system under test: four processes, or one that runs all four roles. */
export class Contender {
  private constructor(
    readonly name: string,
    readonly parts: Parts | StoreParts,
    /** All its processes. The last one generates the load. */
    private readonly workers: readonly WorkerProcess[],
    private readonly nats?: NatsServer,
  ) {}

  static async synod(parts: StoreParts, { directory, bytes }: Setting): Promise<Contender> {
    const { protocol, transport, storage } = parts;
    if (transport === 'memory')
      return new Contender('synod', parts, [
        await WorkerProcess.start({ role: 'synod in one process', protocol, storage, directory, bytes }),
      ]);
    const nats = transport === 'nats' ? await NatsServer.start() : undefined;
    const config = await configOf(protocol, transport, storage, directory, nats);
    const nodes = config.nodes.map(({ id }) => WorkerProcess.start({ role: 'synod node', config, id }));
    const keepers = await Promise.all(nodes);
    return new Contender('synod', parts, [...keepers, await WorkerProcess.start({ role: 'synod client', config, bytes })], nats);
  }

  /** Starts the baseline of a deployment: in one process for `memory` and otherwise over ZeroMQ, with a log unless the storage is memory. */
  static async bareLoop({ transport, storage }: Parts, { directory, bytes }: Setting): Promise<Contender> {
    mkdirSync(directory, { recursive: true });
    const bare: BareLoop = { bytes, ...(storage !== 'memory' && { directory }) };
    const parts: Parts = { transport, storage };
    if (transport === 'memory')
      return new Contender('bare loop', parts, [await WorkerProcess.start({ role: 'bare loop in one process', bare })]);
    const endpoints = (await freePorts(4)).map((port) => `tcp://127.0.0.1:${port}`);
    const start = (id: number) => WorkerProcess.start({ role: 'bare process', bare: { ...bare, endpoints }, id });
    const keepers = await Promise.all([0, 1, 2].map(start));
    return new Contender('bare loop', parts, [...keepers, await start(3)]);
  }

  async run(load: Load): Promise<Row> {
    const before = await this.#cpu();
    const measured = await this.workers.at(-1)!.run(load);
    return rowOf(this, load, measured, (await this.#cpu()) - before);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.workers, ...(this.nats === undefined ? [] : [this.nats])].map((each) => each.stop()));
  }

  /** Returns the usage of the contender's own processes, without a NATS server's. */
  async #cpu(): Promise<number> {
    const usages = await Promise.all(this.workers.map((worker) => worker.usage()));
    return usages.reduce((sum, { cpuMicroseconds }) => sum + cpuMicroseconds, 0);
  }
}

/** The bare loop that a deployment is compared with. */
export const yardstickOf = ({ transport, storage }: Parts): Parts => ({
  transport: transport === 'memory' ? 'memory' : 'zmq',
  storage: storage === 'memory' ? 'memory' : 'file',
});

const configOf = async (
  protocol: BenchProtocol,
  transport: TransportName,
  storage: StorageName,
  directory: string,
  nats: NatsServer | undefined,
) => {
  const ports = await freePorts(6);
  const nodes = threeNodes(transport, { peers: ports.slice(0, 3), clients: ports.slice(3) });
  const servers = nats && { servers: [nats.url] };
  return parseConfig(
    { cluster: 'bench', ...agreementOf(protocol), transport, ...servers, storage, data: '.', nodes },
    'the bench',
    directory,
  );
};
