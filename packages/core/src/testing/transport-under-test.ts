import type { Transport, TransportCapabilities } from '../transport/transport.js';

/** The cluster that one transport test runs in. */
export interface TransportSetting {
  /** The name of the deployment. */
  readonly cluster: string;
  /** The nodes listed in the topology. */
  readonly nodes: readonly string[];
  /** Nodes outside the topology that may connect without listening on a port. Empty unless `capabilities.clients` is true. */
  readonly clients: readonly string[];
}

/** Fault injection for a message broker, a server that relays all frames. Nodes outlive a failure of the broker. */
export interface Broker {
  /** Stalls the broker with its connections open, like a suspended process. Resolves with a function that resumes the broker. */
  stall(): Promise<() => Promise<void>>;
  /** Kills the broker without a graceful shutdown. Resolves with a function that restarts it at the same address. */
  kill(): Promise<() => Promise<void>>;
}

/** An isolated network for one test. */
export interface TransportNetwork {
  /**
   * Creates an unstarted transport for one incarnation of the node, as a newly started process would. The suite may call this again for the
   * same node, even while an earlier incarnation is running. `cluster` is set for a node of another deployment that uses this deployment's
   * addresses by mistake.
   */
  transport(node: string, cluster?: string): Transport;
  /**
   * Creates an unstarted transport for the node as if it ran on a new machine, without the address of any other node. Unless addresses are
   * node names, the transport gets an address that was never used before. Absent unless `TransportUnderTest.reaches` is set.
   */
  newcomer?(node: string): Transport;
  /**
   * Puts a hung process at the address of a listed node that has not started: peers can connect to it, but it reads nothing. Resolves with
   * a function that ends the process, after which the node may be started.
   */
  stall(node: string): Promise<() => Promise<void>>;
  /**
   * Sends invalid input (random bytes, truncated frames, oversized frames) to a started node, by every route open to an outside client.
   * Resolves once the input is sent. Absent if no outside client can reach a node.
   */
  intrude?(node: string): Promise<void>;
  /** The broker that relays all frames. Absent if frames go directly from node to node. */
  readonly broker?: Broker;
  /** Releases all resources that `create` allocated. The suite stops every transport first. */
  close(): Promise<void>;
}

/** Describes the transport that `transportSuite` tests. It must carry frames of at least 512 KiB, so that a deployment can run over it. */
export interface TransportUnderTest {
  readonly name: string;
  /** The `capabilities` of the transport. Tests that do not apply are not registered. */
  readonly capabilities: Pick<TransportCapabilities, 'clients' | 'tellsPeers'>;
  /**
   * True if the transport supports nodes that join and leave at run time, through `reachedAt`, `reach`, `forget` and `identify`. The test
   * network must then have `newcomer`.
   */
  readonly reaches?: boolean;
  /** True if programs outside the cluster can send data to a node. The test network must then have `intrude`, which sends invalid input. */
  readonly strangers?: boolean;
  /** True if all frames go through a server. The network must then have `broker`. */
  readonly broker?: boolean;
  /** @internal True if only the broker queues frames for a hung node, so that the test of that queue does not apply. */
  readonly brokerQueuesForNodes?: boolean;
  /**
   * True if the carrier discards the frames that a peer does not read, unnoticed by the sender. The suite then expects no drop for such a
   * peer, and does not call `stall`. Default: true if the transport's `kind` is `UDP`.
   */
  readonly datagrams?: boolean;
  /** True if the transport has `broadcast` and `hearBroadcasts`. */
  readonly broadcasts?: boolean;
  /** Timeout in ms for any single wait in a test. The default of 20,000 is ample even on a busy machine. */
  readonly timeout?: number;
  /** Creates a network for one test. */
  create(setting: TransportSetting): Promise<TransportNetwork>;
}
