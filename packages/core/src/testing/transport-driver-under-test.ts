import { Container, type ContainerModule } from 'inversify';
import { silentLogger } from '../actor/logger.js';
import type { Transport } from '../transport/transport.js';
import { LOGGER, NODE_IDENTITY, TRANSPORT } from '../wiring/injection-tokens.js';
import { colocated } from '../wiring/topology.js';
import { check } from './assertions.js';
import type { Broker, TransportSetting, TransportUnderTest } from './transport-under-test.js';

/** The servers and ports of one test. */
interface DriverNetwork {
  /** Returns the part for a node or client. It may be called again for the same node, even while that node runs. */
  transport(node: string): ContainerModule;
  /** With `addressing`: returns the part for a node at an unused address that knows no peers. Default: `transport`, as on a broker. */
  transportAtNewAddress?(node: string): ContainerModule;
  /** Required with `broker: true`. */
  readonly broker?: Broker;
  /**
   * Required without a broker or `datagrams`. Listens in place of a node that has not started, completes handshakes, and reads nothing.
   * Resolves to a function that ends this.
   */
  stallNode?(node: string): Promise<() => Promise<void>>;
  /** Required without a broker. Sends invalid data to a running node, and disconnects, at each stage of the wire format. */
  sendGarbage?(node: string): Promise<void>;
  /** Releases what `create` allocated. The suite stops every transport first. */
  close?(): unknown;
}

/** Options of `transportDriverUnderTest`. */
export interface TransportDriverTestOptions {
  readonly name: string;
  /** True if a server relays all frames. */
  readonly broker?: boolean;
  /** True if the driver has `addressing`. */
  readonly addressing?: boolean;
  /** True if the driver has `broadcast`. */
  readonly broadcast?: boolean;
  /** False if the driver cannot serve clients, which have no port. Default: true. */
  readonly clients?: boolean;
  /** True if the driver reports each peer as `connected` and `disconnected`. */
  readonly reportsPeers?: boolean;
  /** True if the carrier discards the frames that a peer does not read, unnoticed by the sender. Default: true if `kind` is `UDP`. */
  readonly datagrams?: boolean;
  /** Timeout in ms of each wait in a test. Default: 20,000. */
  readonly timeout?: number;
  /** Starts the servers, or reserves the ports, for one test. */
  create(setting: TransportSetting): DriverNetwork | Promise<DriverNetwork>;
}

/**
 * Describes a part from `defineTransport` to `transportSuite`.
 *
 *     transportSuite({ describe, it }, transportDriverUnderTest({ name: 'MQTT', broker: true, addressing: true, create }));
 */
export const transportDriverUnderTest = (options: TransportDriverTestOptions): TransportUnderTest => {
  const { name, broker = false, addressing = false, broadcast = false, clients = true, reportsPeers = false, timeout } = options;
  const capabilities = { clients, tellsPeers: reportsPeers };
  return {
    name,
    capabilities,
    broker,
    reaches: addressing,
    broadcasts: broadcast,
    strangers: !broker,
    brokerQueuesForNodes: broker,
    ...(options.datagrams !== undefined && { datagrams: options.datagrams }),
    ...(timeout !== undefined && { timeout }),
    async create(setting) {
      const network = await options.create(setting);
      const resolve = (part: ContainerModule, self: string, cluster = setting.cluster): Transport => {
        const container = new Container();
        // The tests address clients by name. `joins` keeps the random suffix off it, and `called` still marks a client.
        const client = setting.clients.includes(self) && { called: self };
        container.bind(NODE_IDENTITY).toConstantValue({ self, cluster, topology: colocated(setting.nodes), joins: true, ...client });
        container.bind(LOGGER).toConstantValue(silentLogger);
        container.load(part);
        const transport = container.get(TRANSPORT);
        checkDeclared('addressing', addressing, transport.identify !== undefined);
        checkDeclared('broadcast', broadcast, transport.broadcast !== undefined);
        return Object.assign(transport, { capabilities: { ...transport.capabilities, ...capabilities } });
      };
      const missing = (member: string): Promise<never> =>
        Promise.reject(new Error(`\`create\` must return \`${member}\`, unless the option \`broker\` is true`));
      return {
        transport: (node, cluster) => resolve(network.transport(node), node, cluster),
        ...(addressing && { newcomer: (node: string) => resolve(network.transportAtNewAddress?.(node) ?? network.transport(node), node) }),
        stall: (node) => network.stallNode?.(node) ?? missing('stallNode'),
        intrude: (node) => network.sendGarbage?.(node) ?? missing('sendGarbage'),
        ...(network.broker && { broker: network.broker }),
        close: async () => void (await network.close?.()),
      };
    },
  };
};

/** Without this check, the tests of an undeclared feature would silently be missing. */
const checkDeclared = (feature: string, isDeclared: boolean, isPresent: boolean): void =>
  check(isDeclared === isPresent, `the driver ${isPresent ? 'has' : 'lacks'} \`${feature}\`; set the option \`${feature}: ${isPresent}\``);
