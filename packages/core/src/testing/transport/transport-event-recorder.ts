import type { Transport, TransportStatus } from '../../transport/transport.js';
import { bytesOf, sameBytes } from '../test-bytes.js';

/** Records the frames and status events of one incarnation of a node's transport, from the start. Frames are copied on arrival. */
export class TransportEventRecorder {
  readonly received: Uint8Array[] = [];
  readonly statuses: TransportStatus[] = [];
  /** True once the test suite has called `stop` on this transport. */
  stopping = false;

  constructor(
    readonly node: string,
    readonly transport: Transport,
    onEvent: () => void,
  ) {
    transport.inbound$.subscribe((frame) => {
      this.received.push(Uint8Array.from(frame));
      onEvent();
    });
    transport.status$.subscribe((status) => {
      this.statuses.push(status);
      onEvent();
    });
  }

  hasReceived(content: string | Uint8Array): boolean {
    const wanted = bytesOf(content);
    return this.received.some((frame) => sameBytes(frame, wanted));
  }

  /** Returns how many frames for `node` were reported as dropped. */
  droppedCount(node: string): number {
    return this.statuses.reduce((sum, event) => sum + (event.status === 'dropped' && event.node === node ? event.count : 0), 0);
  }

  /** Returns true if a status event reported dropped frames for `node`. */
  hasDropped(node: string): boolean {
    return this.droppedCount(node) > 0;
  }

  /** Returns how many times `node` was reported with this status. */
  count(status: 'connected' | 'disconnected', node: string): number {
    return this.statuses.filter((event) => event.status === status && event.node === node).length;
  }
}
