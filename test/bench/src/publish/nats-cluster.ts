import { HOW_TO_GET_NATS_SERVER } from '../../../../packages/redis-store/dist/cluster/find-program.js';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import { ServerProcess } from '../connections/server-process.js';

const SIZE = 3;
const HOST = '127.0.0.1';

const urlOf = (port: number): string => `nats://${HOST}:${port}`;

interface Server {
  readonly process: ServerProcess;
  readonly port: number;
  readonly monitorPort: number;
}

/** Three NATS servers that route messages to each other. */
export class NatsCluster {
  private constructor(private readonly servers: readonly Server[]) {}

  /** Starts the servers, passes them to `measure`, and stops them. */
  static async use<T>(measure: (cluster: NatsCluster) => Promise<T>): Promise<T> {
    const ports = await freePorts(3 * SIZE);
    const routes = ports.slice(2 * SIZE).map(urlOf);
    const servers: Server[] = [];
    try {
      for (const [i, route] of routes.entries()) {
        const [port, monitorPort] = [ports[i]!, ports[SIZE + i]!];
        const flags = { addr: HOST, port, http_port: monitorPort, cluster_name: 'bench', cluster: route, routes: routes.join() };
        const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
        servers.push({
          process: await ServerProcess.start('nats-server', args, /Server is ready/, HOW_TO_GET_NATS_SERVER),
          port,
          monitorPort,
        });
      }
      return await measure(new NatsCluster(servers));
    } finally {
      await Promise.all(servers.map((server) => server.process.stop()));
    }
  }

  get urls(): readonly string[] {
    return this.servers.map(({ port }) => urlOf(port));
  }

  /** Returns the server to which a node is connected. */
  async serverOf(node: string): Promise<ServerProcess> {
    for (const server of this.servers) {
      const response = await fetch(`http://${HOST}:${server.monitorPort}/connz`);
      const { connections } = (await response.json()) as { connections: { name?: string }[] };
      if (connections.some(({ name }) => name?.split(' ').includes(node))) return server.process;
    }
    throw new Error(`node ${node} is connected to no NATS server`);
  }
}
