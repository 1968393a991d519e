import type { Transport, TransportStatus } from '../../transport/transport.js';
import { bytesOf, same } from '../bytes.js';

/** Records the frames and status events of one incarnation of a node's transport, from the start. Frames are copied on arrival. */
export class Probe {
  readonly heard: Uint8Array[] = [];
  readonly told: TransportStatus[] = [];
  /** True once the suite has called `stop`. */
  stopping = false;

  constructor(
    readonly node: string,
    readonly transport: Transport,
    news: () => void,
  ) {
    transport.inbound$.subscribe((frame) => {
      this.heard.push(Uint8Array.from(frame));
      news();
    });
    transport.status$.subscribe((status) => {
      this.told.push(status);
      news();
    });
  }

  hasHeard(text: string): boolean {
    const wanted = bytesOf(text);
    return this.heard.some((frame) => same(frame, wanted));
  }

  /** Returns true if a status event reported dropped frames for `node`. */
  hasDropped(node: string): boolean {
    return this.told.some((event) => event.status === 'dropped' && event.node === node && event.count > 0);
  }

  /** Returns how many times `node` was reported with this status. */
  count(status: 'connected' | 'disconnected', node: string): number {
    return this.told.filter((event) => event.status === status && event.node === node).length;
  }
}
