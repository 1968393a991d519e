import type { Logger } from '@synod/core';
import type { Tally } from '@synod/core/transport';
import type { Pull, Router } from 'zeromq';
import type { Bound } from './address.js';
import { Door } from './door.js';
import { TOLD_ELSEWHERE, whyNoHandshake } from './handshakes.js';
import type { OpenSockets } from './open-sockets.js';
import type { ZmqServerOptions } from './options.js';
import { frameOf, receive } from './receive.js';
import type { Refusals } from './refusals.js';
import { bindSocket, pullSocket, routerSocket, type Shared } from './sockets.js';
import { type Entrance, Zap } from './zap.js';

export interface EntranceParts {
  readonly options: ZmqServerOptions;
  readonly shared: Shared;
  readonly sockets: OpenSockets;
  readonly tally: Tally;
  readonly refusals: Refusals;
  readonly logger: Logger;
  /** True if the name belongs to a node, which connects to `bind`. No client may use such a name. */
  readonly isNode: (name: string) => boolean;
  readonly listening: (at: string) => void;
}

/** A node's listening sockets: `bind` for nodes, `door` for clients and, with CURVE, the ZAP handler that checks their keys. */
export class Entrances {
  pull: Pull | undefined;
  router: Router | undefined;
  zap: Router | undefined;
  door: Door | undefined;
  readonly #parts: EntranceParts;

  constructor(parts: EntranceParts) {
    this.#parts = parts;
  }

  get bound(): Bound {
    return { bind: this.pull?.lastEndpoint, door: this.router?.lastEndpoint };
  }

  /** Binds the sockets. Rejects with `SynodError` `BIND_FAILED`. */
  async open(): Promise<void> {
    const { options, shared, sockets, tally, refusals, logger, isNode } = this.#parts;
    if (shared.curve !== undefined) {
      this.zap = await new Zap(shared.curve, refusals, logger).open(shared.context);
      sockets.watch(this.zap, () => {});
    }
    this.pull = pullSocket(shared, options.bind);
    await this.#listen('bind', this.pull, options.bind);
    if (options.door === undefined) return;
    this.router = routerSocket(shared, options.door);
    this.door = new Door(this.router, shared.limits.maxClients, isNode, tally);
    await this.#listen('door', this.router, options.door);
  }

  /** Starts receiving frames. */
  read(deliver: (frame: Uint8Array) => void): void {
    const { tally, logger } = this.#parts;
    const { pull, router, door } = this;
    if (pull !== undefined) void receive(pull, frameOf(tally), deliver, logger);
    if (router !== undefined && door !== undefined) void receive(router, (parts) => door.admit(parts), deliver, logger);
  }

  close(): void {
    this.door?.close();
    this.pull?.close();
    this.zap?.close();
  }

  async #listen(at: Entrance, socket: Pull | Router, endpoint: string): Promise<void> {
    const { shared, sockets, refusals, tally, listening } = this.#parts;
    sockets.watch(socket, (event) => {
      const why = whyNoHandshake(event, shared.curve);
      if (why !== undefined) refusals.tell(`at ${at}: ${why}`);
      else if ('error' in event && !TOLD_ELSEWHERE.has(event.type)) tally.refused(`at ${at}: ${event.type}: ${event.error.message}`);
    });
    await bindSocket(at, socket, endpoint);
    listening(socket.lastEndpoint ?? endpoint);
  }
}
