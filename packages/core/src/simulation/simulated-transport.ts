import { EMPTY, type Observable, Subject } from 'rxjs';
import { EVERY_NODE } from '../actor/address.js';
import { OPEN_ACCESS } from '../transport/open-access.js';
import type { Transport, TransportCapabilities, TransportStatus } from '../transport/transport.js';
import type { ChildScheduler } from './virtual-scheduler.js';

/** The network that carries a simulated transport's frames. */
interface Carrier {
  readonly maxFrameBytes: number;
  /** True if the network accepts frames for `EVERY_NODE`. */
  readonly hasBroker?: boolean;
  send(from: string, to: string, frame: Uint8Array): boolean;
}

/** The transport through which one incarnation of a node uses the simulated network. */
export class SimulatedTransport<Network extends Carrier = Carrier> implements Transport {
  readonly isLocal = true;
  /** @internal No other process can reach it. */
  readonly [OPEN_ACCESS] = (): undefined => undefined;
  readonly capabilities: TransportCapabilities;
  readonly #inbound = new Subject<Uint8Array>();
  readonly #status = new Subject<TransportStatus>();
  #listening = false;
  /** True if this transport receives broadcasts. */
  receivesBroadcasts = false;
  readonly broadcast?: (frame: Uint8Array) => boolean;

  constructor(
    private readonly network: Network,
    readonly node: string,
    readonly processScheduler: ChildScheduler,
  ) {
    this.capabilities = { maxFrameBytes: network.maxFrameBytes, clients: true };
    if (network.hasBroker) this.broadcast = (frame) => this.send(EVERY_NODE, frame);
  }

  readonly inbound$: Observable<Uint8Array> = this.#inbound.asObservable();
  readonly status$: Observable<TransportStatus> = this.#status.asObservable();

  get listening(): boolean {
    return this.#listening && this.processScheduler.alive;
  }

  start(): Observable<never> {
    this.#listening = true;
    this.#status.next({ status: 'listening', at: `simulation:${this.node}` });
    return EMPTY;
  }

  send(node: string, frame: Uint8Array): boolean {
    this.processScheduler.markCrashPoint();
    return this.listening && node !== this.node && this.network.send(this.node, node, frame);
  }

  hearBroadcasts(): void {
    this.receivesBroadcasts = true;
  }

  stop(): Observable<never> {
    this.detach();
    return EMPTY;
  }

  unwrap(): Network {
    return this.network;
  }

  /** Delivers a frame from the network. The receiver takes ownership of it. */
  deliver(frame: Uint8Array): void {
    this.#inbound.next(frame);
  }

  /** Notifies this node that its connection to `node` was lost. */
  lose(node: string): void {
    if (!this.listening) return;
    this.#status.next({ status: 'connected', node });
    this.#status.next({ status: 'disconnected', node });
  }

  /** Stops all sending and receiving, because the process has ended. */
  detach(): void {
    this.#listening = false;
  }
}
