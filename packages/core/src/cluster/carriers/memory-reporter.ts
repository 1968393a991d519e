import type { SchedulerLike } from 'rxjs';
import type { ClusterIdHandshake } from '../../transport/cluster-handshake-interface.js';
import type { MemoryReports } from '../peers/memory-reports.js';
import type { PeerTable } from '../peers/peer-table.js';

/** Min interval in ms between reports to one peer. A report is a frame too, so two full nodes would otherwise exchange them forever. */
const MIN_REPORT_INTERVAL_MS = 100;

/**
 * Decides when a node reports its memory to its peers: to all recent peers when it becomes full or has room again, and while it is full, to
 * the sender of each frame. Every protocol needs a round trip before a client's first command, so a new client gets the report in time. A
 * node that always has room sends nothing.
 */
export class MemoryReporter {
  constructor(
    private readonly reports: MemoryReports,
    private readonly peers: PeerTable,
    private readonly scheduler: SchedulerLike,
    private readonly report: (nodes: readonly string[]) => void,
  ) {
    reports.onChange = (isFull) => this.#onChange(isFull);
  }

  #onChange(isFull: boolean): void {
    const peers = this.peers.all('memoryReportedAt').map(([node]) => node);
    // The peers that still run will poll this node, and so be added again.
    if (isFull) this.peers.clear('memoryReportedAt');
    this.report(peers);
  }

  /** Returns a handshake that also passes the sender of each frame to this reporter, before the frame's messages are delivered. */
  observing(handshake: ClusterIdHandshake): ClusterIdHandshake {
    return {
      headerMessageFor: handshake.headerMessageFor.bind(handshake),
      headerIn: handshake.headerIn.bind(handshake),
      checkHeader: (from, header) => {
        const rejection = handshake.checkHeader(from, header);
        // A restarted client has lost its reports. Its first frame is rejected, because it has lost the cluster id too.
        if (rejection !== undefined) this.peers.edit(from).memoryReportedAt = undefined;
        else this.#onFrame(from);
        return rejection;
      },
    };
  }

  #onFrame(from: string): void {
    const now = this.scheduler.now();
    const isFull = this.reports.ownReport(now);
    const facts = this.peers.edit(from);
    facts.memoryReportedAt ??= Number.NEGATIVE_INFINITY;
    if (!isFull || now - facts.memoryReportedAt < MIN_REPORT_INTERVAL_MS) return;
    facts.memoryReportedAt = now;
    this.report([from]);
  }
}
