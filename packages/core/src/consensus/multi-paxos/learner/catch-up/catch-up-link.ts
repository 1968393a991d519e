import { LossDetector, slowestTransferMs } from '../../shared/loss-detector.js';
import { MESSAGE_CHUNK_BYTES } from '../../shared/message-size-limits.js';
import { LINK_WINDOW_BYTES } from './snapshot-transfer.js';

/** Time in ms after which a transfer that has not been renewed no longer counts, because its group has stopped. */
const TRANSFER_TTL_MS = 30_000;

/** Smaller responses delay no other request for long. */
const MIN_TRACKED_BYTES = 32 * 1024;

interface PeerLink {
  readonly losses: LossDetector;
  /** The group that received the last large response. */
  lastGroup: string;
  /** When the last large response of another group than that arrived, and the last of all. */
  otherGroupAt: number;
  lastAt: number;
  /** The size of the largest response, which is the estimate for the next. */
  maxBytes: number;
}

/**
 * The links over which all groups in a thread catch up. Their snapshot transfers divide one window, and a request does not time out while
 * the responses to earlier requests of other groups are arriving. (`RULES.md` §4.2)
 */
export class CatchUpLink {
  /** When each group that fetches a snapshot has last renewed its share. */
  readonly #transfers = new Map<string, number>();
  readonly #peers = new Map<string, PeerLink>();
  /** The room in the window that a transfer needs: a fragment, or less if the last snapshot was smaller. */
  #transferBytes = MESSAGE_CHUNK_BYTES;

  /** The part of the window in bytes that each transfer may use. */
  get windowBytes(): number {
    return LINK_WINDOW_BYTES / Math.max(1, this.#transfers.size);
  }

  hasRoomForTransfer(now: number): boolean {
    for (const [group, at] of this.#transfers) if (now - at >= TRANSFER_TTL_MS) this.#transfers.delete(group);
    return (this.#transfers.size + 1) * this.#transferBytes <= LINK_WINDOW_BYTES;
  }

  renewTransfer(group: string, now: number): void {
    this.#transfers.set(group, now);
  }

  onSnapshotFetched(bytes: number): void {
    this.#transferBytes = Math.max(MIN_TRACKED_BYTES, Math.min(bytes, MESSAGE_CHUNK_BYTES));
  }

  endTransfer(group: string): void {
    this.#transfers.delete(group);
  }

  /** Records that `group` has received `bytes` from `node`, which it requested at `sentAt`. */
  onResponse(node: string, group: string, { bytes, sentAt }: { readonly bytes: number; readonly sentAt: number }, now: number): void {
    if (bytes < MIN_TRACKED_BYTES) return;
    const never = Number.NEGATIVE_INFINITY;
    const peer = this.#peers.getOrInsertComputed(node, () => ({
      losses: new LossDetector(),
      lastGroup: group,
      otherGroupAt: never,
      lastAt: never,
      maxBytes: MESSAGE_CHUNK_BYTES,
    }));
    if (peer.lastGroup !== group) peer.otherGroupAt = peer.lastAt;
    [peer.lastGroup, peer.lastAt] = [group, now];
    peer.maxBytes = Math.max(peer.maxBytes, bytes);
    peer.losses.onResponse(sentAt, now);
  }

  /** Returns true if the response to a request of `group` to `node` may still wait behind those of other groups. */
  isQueued(node: string, group: string, { retryMs, sentAt }: { readonly retryMs: number; readonly sentAt: number }, now: number): boolean {
    const peer = this.#peers.get(node);
    if (peer === undefined) return false;
    const timeoutMs = retryMs + slowestTransferMs(2 * peer.maxBytes);
    const otherGroupAt = peer.lastGroup === group ? peer.otherGroupAt : peer.lastAt;
    return now - otherGroupAt < timeoutMs && !peer.losses.isLost(sentAt, timeoutMs, now);
  }
}
