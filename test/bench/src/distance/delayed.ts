import { TRANSPORT, type Transport } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import type { Observable, ObservableInput } from 'rxjs';

/** A transport that delays every frame and preserves their order, as if the other nodes were far away. */
class DelayedTransport implements Transport {
  constructor(
    private readonly transport: Transport,
    private readonly ms: number,
  ) {}

  get inbound$(): Observable<Uint8Array> {
    return this.transport.inbound$;
  }

  get status$(): Transport['status$'] {
    return this.transport.status$;
  }

  get capabilities(): Transport['capabilities'] {
    return this.transport.capabilities;
  }

  start(): ObservableInput<unknown> {
    return this.transport.start();
  }

  send(node: string, frame: Uint8Array): boolean {
    setTimeout(() => this.transport.send(node, frame), this.ms);
    return true;
  }

  stop(): ObservableInput<unknown> {
    return this.transport.stop();
  }

  unwrap(): unknown {
    return this.transport.unwrap();
  }
}

/** Adds a one-way delay, in ms, to the transport of a node. */
export const distant = (ms: number): ContainerModule =>
  new ContainerModule(({ onActivation }) => onActivation(TRANSPORT, (_context, transport) => new DelayedTransport(transport, ms)));
