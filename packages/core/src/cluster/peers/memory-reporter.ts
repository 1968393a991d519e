import type { SchedulerLike } from 'rxjs';
import type { ClusterIdHandshake } from '../../transport/cluster-handshake-interface.js';
import type { MemoryReports } from './memory-reports.js';

/** Min interval in ms between reports to one peer. A report is a frame too, so two full nodes would otherwise exchange them forever. */
const MIN_REPORT_INTERVAL_MS = 100;
/** Max number of remembered peers. Clients keep connecting under new names, and a forgotten one is added again with its next frame. */
const MAX_PEERS = 1024;

/**
 * Decides when a node reports its memory to its peers: to all recent peers when it becomes full or has room again, and while it is full, to
 * the sender of each frame. Every protocol needs a round trip before a client's first command, so a new client gets the report in time. A
 * node that always has room sends nothing.
 */
export class MemoryReporter {
  /** The peers that have sent a frame since memory last became full, each with the time of the last report to it. */
  readonly #reportedAt = new Map<string, number>();

  constructor(
    private readonly reports: MemoryReports,
    private readonly scheduler: SchedulerLike,
    private readonly report: (nodes: readonly string[]) => void,
  ) {
    reports.onChange = (isFull) => this.#onChange(isFull);
  }

  #onChange(isFull: boolean): void {
    const peers = [...this.#reportedAt.keys()];
    // The peers that still run will poll this node, and so be added again.
    if (isFull) this.#reportedAt.clear();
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
        if (rejection !== undefined) this.#reportedAt.delete(from);
        // Releases without a header cannot decode a report.
        else if (header !== undefined) this.#onFrame(from);
        return rejection;
      },
    };
  }

  #onFrame(from: string): void {
    const now = this.scheduler.now();
    const isFull = this.reports.ownReport(now);
    const reportedAt = this.#reportedAt.get(from);
    if (reportedAt === undefined) {
      if (this.#reportedAt.size >= MAX_PEERS) this.#reportedAt.delete(this.#reportedAt.keys().next().value as string);
      this.#reportedAt.set(from, Number.NEGATIVE_INFINITY);
    }
    if (!isFull || (reportedAt !== undefined && now - reportedAt < MIN_REPORT_INTERVAL_MS)) return;
    this.#reportedAt.set(from, now);
    this.report([from]);
  }
}
