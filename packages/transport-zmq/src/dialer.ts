import { silentLogger } from '@synod/core';
import { ControlFrames, type TransportStatus } from '@synod/core/transport';
import { Connection, type ConnectionOptions } from './connection.js';
import { ANNOUNCE_ENDPOINT, IDENTITY_REQUEST, PING } from './control-frames.js';
import type { SecurityOptions } from './curve.js';
import { hostAndPort } from './endpoint.js';
import type { ProbeEvents, SendProbe } from './identity-probe.js';
import { frameOf, receive } from './receive.js';
import { dealerSocket, pushSocket } from './socket-factory.js';
import type { ZmqContext } from './zmq-context.js';

/** A client's connection on which a frame arrived, with the decoder of its control frames. */
export interface ReplySource {
  readonly connection: Connection;
  readonly signals: ControlFrames;
}

/** Opens connections to other nodes, each with its own socket and queue. */
export class Dialer {
  readonly #controlFrames: ControlFrames;
  #probeCount = 0;

  constructor(
    readonly shared: ZmqContext,
    private readonly isClient: boolean,
    /** This node's advertised endpoint; undefined on a client. */
    readonly advertised: string | undefined,
    /** Receives the frames that nodes send to this client. */
    private readonly deliver: (frame: Uint8Array, source: ReplySource) => void,
  ) {
    this.#controlFrames = new ControlFrames(shared.identity.self, shared.identity.cluster);
  }

  /** Connects to a known node, and reports its status changes. If there is no key for the node, reports that and returns undefined. */
  readonly toPeer = (node: string, endpoint: string): Connection | undefined => this.#toNode(node, endpoint, this.shared.report);

  /** Connects to an unknown node that contacted this one, without status reports. */
  readonly toUnknownPeer = (node: string, endpoint: string): Connection | undefined => this.#toNode(node, endpoint, () => {});

  /**
   * Returns functions that each connect to an endpoint and ask the node there for its name. With the option `curve` there is one per known
   * node key, because that node's key is not known yet.
   */
  probesFor(endpoint: string): readonly SendProbe[] {
    const { curve } = this.shared;
    const keysByProbe =
      curve === undefined || curve.fromSecret
        ? [curve?.fromSecret?.attempts ?? []]
        : [...curve.nodes.values()].flat().map((curveServerKey) => [{ curveServerKey }]);
    return keysByProbe.map((keys) => (number, events) => this.#sendProbe(endpoint, keys, number, events));
  }

  #sendProbe(endpoint: string, keys: readonly SecurityOptions[], number: string, events: ProbeEvents): Connection {
    const [{ self, cluster }, { advertised, isClient }] = [this.shared.identity, this];
    // A client probes under a unique name, because the server would treat a second connection with the same name as a replacement for the
    // first.
    const name = isClient ? `${self.slice(0, 40)}-asks-${process.pid}-${++this.#probeCount}` : self;
    const signals = new ControlFrames(name, cluster);
    const request = signals.write(IDENTITY_REQUEST, '', isClient ? number : `${number} ${advertised}`);
    return this.#dial({ ...events, node: endpoint, endpoint, keys, greetings: [request], logger: silentLogger }, name, signals);
  }

  #toNode(node: string, endpoint: string, report: (status: TransportStatus) => void): Connection | undefined {
    const { identity, curve, refusals, logger } = this.shared;
    const keys = curve?.fromSecret?.attempts ?? curve?.nodes.get(node)?.map((curveServerKey) => ({ curveServerKey })) ?? [];
    if (curve !== undefined && keys.length === 0) {
      const reason = `curve.nodes has no key of ${node}; add it and restart this node`;
      report({ status: 'disconnected', node, reason });
      refusals.record(`to connect to ${node}: ${reason}`);
      return undefined;
    }
    const greetings = [
      ...(this.advertised === undefined ? [] : [this.#controlFrames.write(ANNOUNCE_ENDPOINT, node, this.advertised)]),
      this.#controlFrames.write(PING, node),
    ];
    const refused = (reason: string | undefined, guess: string) =>
      refusals.record(`by ${node}: ${reason ?? guess}`, '', curve && !curve.fromSecret ? { key: curve.publicKey } : undefined);
    return this.#dial({ node, endpoint, report, refused, keys, greetings, logger }, identity.self, this.#controlFrames);
  }

  /** `name` identifies a client to the node, and `signals` decodes the node's replies. */
  #dial(options: ConnectionOptions, name: string, signals: ControlFrames): Connection {
    const [{ shared }, { endpoint }] = [this, options];
    const host = hostAndPort(endpoint)?.host;
    if (host !== undefined) void shared.loopbackCheck.checkPeer(host);
    const dealer = this.isClient ? dealerSocket(shared, endpoint, name) : undefined;
    const connection = new Connection(dealer ?? pushSocket(shared, endpoint), options, shared);
    const source = { connection, signals };
    if (dealer !== undefined) void receive(dealer, frameOf(shared.tally), (frame) => this.deliver(frame, source), shared.logger);
    return connection;
  }
}
