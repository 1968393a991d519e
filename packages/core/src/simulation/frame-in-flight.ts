import type { TracedEvent } from '../actor/tracer.js';
import type { Link } from './network-link-types.js';
import { type ChildScheduler, NOT_SCHEDULED, type VirtualEvent } from './virtual-scheduler.js';

/** A frame in flight between two nodes, scheduled as the event of its arrival. */
export class FrameInFlight implements VirtualEvent {
  sequence = NOT_SCHEDULED;
  owner: ChildScheduler | undefined = undefined;

  constructor(
    private readonly network: { arrive(frame: FrameInFlight): void },
    readonly link: Link,
    readonly from: string,
    readonly to: string,
    readonly bytes: Uint8Array,
    readonly digest: number,
    /** The messages in the frame, if the trace has a listener. */
    readonly messages: readonly TracedEvent[] | undefined,
  ) {}

  copy(): FrameInFlight {
    const { network, link, from, to, bytes, digest, messages } = this;
    return new FrameInFlight(network, link, from, to, bytes, digest, messages);
  }

  run(): void {
    this.network.arrive(this);
  }
}
