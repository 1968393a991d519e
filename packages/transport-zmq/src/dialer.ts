import { type Logger, silentLogger } from '@synod/core';
import { ControlFrames, type DropCounter, type LoopbackCheck, type TransportStatus } from '@synod/core/transport';
import type { Dealer } from 'zeromq';
import { Connection } from './connection.js';
import { ConnectionMonitor } from './connection-monitor.js';
import { ANNOUNCE_ENDPOINT, IDENTITY_REQUEST, PING } from './control-frames.js';
import type { SecurityOptions } from './curve.js';
import { hostAndPort } from './endpoint.js';
import type { ProbeEvents, SendProbe } from './identity-probe.js';
import type { OpenSockets } from './open-sockets.js';
import { Outbox } from './outbox.js';
import type { RefusalLog } from './refusal-log.js';
import { dealerSocket, pushSocket, type SocketSettings } from './socket-factory.js';

/** A client's connection on which a frame arrived, with the decoder of its control frames. */
export interface ReplySource {
  readonly connection: Connection;
  readonly signals: ControlFrames;
}

export interface DialerDependencies {
  readonly shared: SocketSettings;
  readonly self: string;
  readonly cluster: string;
  /** This node's advertised endpoint; undefined on a client. */
  readonly advertised: string | undefined;
  readonly isClient: boolean;
  readonly sockets: OpenSockets;
  readonly tally: DropCounter;
  readonly refusals: RefusalLog;
  readonly logger: Logger;
  readonly loopbackCheck: LoopbackCheck;
  readonly report: (status: TransportStatus) => void;
  /** Starts receiving the frames that a node sends to this client over the `dealer` socket. */
  readonly read: (dealer: Dealer, source: ReplySource) => void;
}

/** Opens connections to other nodes, each with its own socket and queue. */
export class Dialer {
  readonly #deps: DialerDependencies;
  readonly #controlFrames: ControlFrames;
  #probeCount = 0;

  constructor(deps: DialerDependencies) {
    this.#deps = deps;
    this.#controlFrames = new ControlFrames(deps.self, deps.cluster);
  }

  /** Connects to a known node, and reports its status changes. If there is no key for the node, reports that and returns undefined. */
  readonly toPeer = (node: string, endpoint: string): Connection | undefined => this.#toNode(node, endpoint, this.#deps.report);

  /** Connects to an unknown node that contacted this one, without status reports. */
  readonly toUnknownPeer = (node: string, endpoint: string): Connection | undefined => this.#toNode(node, endpoint, () => {});

  /**
   * Returns functions that each connect to an endpoint and ask the node there for its name. With the option `curve` there is one per known
   * node key, because that node's key is not known yet.
   */
  probesFor(endpoint: string): readonly SendProbe[] {
    const { curve } = this.#deps.shared;
    const keysByProbe =
      curve === undefined || curve.fromSecret
        ? [curve?.fromSecret?.attempts ?? []]
        : [...curve.nodes.values()].flat().map((curveServerKey) => [{ curveServerKey }]);
    return keysByProbe.map((keys) => (number, events) => this.#sendProbe(endpoint, keys, number, events));
  }

  #sendProbe(endpoint: string, keys: readonly SecurityOptions[], number: string, events: ProbeEvents): Connection {
    const { cluster, advertised, isClient, self } = this.#deps;
    // A client probes under a unique name, because the server would treat a second connection with the same name as a replacement for the
    // first.
    const name = isClient ? `${self.slice(0, 40)}-asks-${process.pid}-${++this.#probeCount}` : self;
    const signals = new ControlFrames(name, cluster);
    const request = signals.write(IDENTITY_REQUEST, '', isClient ? number : `${number} ${advertised}`);
    return this.#dial(endpoint, endpoint, { ...events, keys, signals, name, greetings: [request], logger: silentLogger });
  }

  #toNode(node: string, endpoint: string, report: (status: TransportStatus) => void): Connection | undefined {
    const { shared, self, advertised, refusals, logger } = this.#deps;
    const { curve } = shared;
    const keys = curve?.fromSecret?.attempts ?? curve?.nodes.get(node)?.map((curveServerKey) => ({ curveServerKey })) ?? [];
    if (curve !== undefined && keys.length === 0) {
      const reason = `curve.nodes has no key of ${node}; add it and restart this node`;
      report({ status: 'disconnected', node, reason });
      refusals.record(`to connect to ${node}: ${reason}`);
      return undefined;
    }
    const greetings = [
      ...(advertised === undefined ? [] : [this.#controlFrames.write(ANNOUNCE_ENDPOINT, node, advertised)]),
      this.#controlFrames.write(PING, node),
    ];
    const refused = (reason: string | undefined, guess: string) =>
      refusals.record(`by ${node}: ${reason ?? guess}`, '', curve && !curve.fromSecret ? { key: curve.publicKey } : undefined);
    return this.#dial(node, endpoint, { report, refused, keys, signals: this.#controlFrames, name: self, greetings, logger });
  }

  #dial(
    node: string,
    endpoint: string,
    dialOptions: ProbeEvents & {
      readonly keys: readonly SecurityOptions[];
      readonly signals: ControlFrames;
      readonly name: string;
      readonly greetings: readonly Uint8Array[];
      readonly logger: Logger;
    },
  ): Connection {
    const { shared, isClient, sockets, tally, loopbackCheck, read } = this.#deps;
    const host = hostAndPort(endpoint)?.host;
    if (host !== undefined) void loopbackCheck.checkPeer(host);
    const { signals, name, ...connectionOptions } = dialOptions;
    const dealer = isClient ? dealerSocket(shared, endpoint, name) : undefined;
    const socket = dealer ?? pushSocket(shared, endpoint);
    const { limits, curve } = shared;
    const outbox = new Outbox(node, socket, limits, tally);
    const connection = new Connection({
      ...connectionOptions,
      node,
      endpoint,
      socket,
      outbox,
      pulse: new ConnectionMonitor(limits.heartbeat),
      curve,
    });
    sockets.watch(socket, connection.on);
    connection.connect();
    if (dealer !== undefined) read(dealer, { connection, signals });
    return connection;
  }
}
