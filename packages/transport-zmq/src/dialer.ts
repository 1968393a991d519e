import { type Logger, silentLogger } from '@synod/core';
import { ControlFrames, type DropCounter, type TransportStatus } from '@synod/core/transport';
import type { Dealer } from 'zeromq';
import { Connection } from './connection.js';
import { ConnectionMonitor } from './connection-monitor.js';
import { ANNOUNCE_ENDPOINT, IDENTITY_REQUEST, PING } from './control-frames.js';
import type { ProbeEvents, SendProbe } from './identity-probe.js';
import type { OpenSockets } from './open-sockets.js';
import { Outbox } from './outbox.js';
import type { Refusals } from './refusals.js';
import { dealerSocket, pushSocket, type SocketSettings } from './sockets.js';

export interface DialerDependencies {
  readonly shared: SocketSettings;
  readonly self: string;
  readonly cluster: string;
  /** This node's advertised endpoint; undefined on a client. */
  readonly here: string | undefined;
  readonly isClient: boolean;
  readonly sockets: OpenSockets;
  readonly tally: DropCounter;
  readonly refusals: Refusals;
  readonly logger: Logger;
  readonly report: (status: TransportStatus) => void;
  /** Starts receiving on a client's connection, using `signals` to decode control frames. */
  readonly read: (dealer: Dealer, signals: ControlFrames) => void;
}

/** Opens connections to other nodes, each with its own socket and queue. */
export class Dialer {
  readonly #parts: DialerDependencies;
  readonly #controlFrames: ControlFrames;
  #inquiries = 0;

  constructor(parts: DialerDependencies) {
    this.#parts = parts;
    this.#controlFrames = new ControlFrames(parts.self, parts.cluster);
  }

  /** Connects to a known node, and reports its status changes. If there is no key for the node, reports that and returns undefined. */
  readonly toPeer = (node: string, endpoint: string): Connection | undefined => this.#toNode(node, endpoint, this.#parts.report);

  /** Connects to an unknown node that contacted this one, without status reports. */
  readonly toCaller = (node: string, endpoint: string): Connection | undefined => this.#toNode(node, endpoint, () => {});

  /** Returns the probes that ask the node at an endpoint for its name: one for each key that it may have. */
  waysTo(endpoint: string): readonly SendProbe[] {
    const { curve } = this.#parts.shared;
    if (curve === undefined) return [(number, events) => this.#ask(endpoint, [], number, events)];
    return [...curve.nodes.values()].flat().map((key) => (number, events) => this.#ask(endpoint, [key], number, events));
  }

  #ask(endpoint: string, keys: readonly string[], number: string, events: ProbeEvents): Connection {
    const { cluster, here, isClient, self } = this.#parts;
    // A client probes under a unique name, because the server would treat a second connection with the same name as a replacement for the
    // first.
    const name = isClient ? `${self.slice(0, 40)}-asks-${process.pid}-${++this.#inquiries}` : self;
    const signals = new ControlFrames(name, cluster);
    const question = signals.write(IDENTITY_REQUEST, '', isClient ? number : `${number} ${here}`);
    return this.#dial(endpoint, endpoint, { ...events, keys, signals, name, greetings: [question], logger: silentLogger });
  }

  #toNode(node: string, endpoint: string, report: (status: TransportStatus) => void): Connection | undefined {
    const { shared, self, here, refusals, logger } = this.#parts;
    const { curve } = shared;
    const keys = curve?.nodes.get(node) ?? [];
    if (curve !== undefined && keys.length === 0) {
      const reason = `curve.nodes has no key of ${node}; add it and restart this node`;
      report({ status: 'disconnected', node, reason });
      refusals.tell(`to connect to ${node}: ${reason}`);
      return undefined;
    }
    const greetings = [
      ...(here === undefined ? [] : [this.#controlFrames.write(ANNOUNCE_ENDPOINT, node, here)]),
      this.#controlFrames.write(PING, node),
    ];
    const refused = (said: string | undefined, guess: string) =>
      refusals.tell(`by ${node}: ${said ?? guess}`, '', curve && { key: curve.publicKey });
    return this.#dial(node, endpoint, { report, refused, keys, signals: this.#controlFrames, name: self, greetings, logger });
  }

  #dial(
    node: string,
    endpoint: string,
    line: ProbeEvents & {
      readonly keys: readonly string[];
      readonly signals: ControlFrames;
      readonly name: string;
      readonly greetings: readonly Uint8Array[];
      readonly logger: Logger;
    },
  ): Connection {
    const { shared, isClient, sockets, tally, read } = this.#parts;
    const { signals, name, ...heard } = line;
    const dealer = isClient ? dealerSocket(shared, endpoint, name) : undefined;
    const socket = dealer ?? pushSocket(shared, endpoint);
    const { limits, curve } = shared;
    const outbox = new Outbox(node, socket, limits, tally);
    const connection = new Connection({ ...heard, node, endpoint, socket, outbox, pulse: new ConnectionMonitor(limits.heartbeat), curve });
    sockets.watch(socket, connection.on);
    connection.connect();
    if (dealer !== undefined) read(dealer, signals);
    return connection;
  }
}
