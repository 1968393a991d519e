import { always } from '@synod/core/simulation';

/** The latency of a frame, in ms. */
const FRAME_LATENCY_MS = 0.2;

const FAST_DISK = { read: always(0), write: always(0), sync: always(0), name: always(0) };

/** The network and disks of a walk have fixed latencies, so that only the steps determine the history. */
export const CONDITIONS = {
  network: { delay: always(FRAME_LATENCY_MS), late: always(FRAME_LATENCY_MS), loss: 0, duplication: 0, reordering: 0 },
  disk: FAST_DISK,
  /** A node that refuses its data is restarted rarely, because further restarts cost time and change nothing. */
  restart: always(30_000),
};

/**
 * Returns a disk on which a node can crash between a decision and its sync. For an even `number` the sync completes before any frame can
 * arrive. For an odd one it completes later, which exposes messages that are sent too early.
 */
export const slowDisk = (number: number): typeof FAST_DISK => ({
  ...FAST_DISK,
  sync: always(number % 2 === 0 ? FRAME_LATENCY_MS / 2 : 10 * FRAME_LATENCY_MS),
});
