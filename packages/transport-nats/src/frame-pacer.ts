import { DROP_REASONS, type DropReason } from '@synod/core/transport';
import { FrameSplitter, type OutgoingFrame } from './frame-fragments.js';
import { SendWindow } from './send-window.js';

/** Size in bytes above which a frame is paced. It takes about 50 ms on a link of 5 Mbit/s. */
export const MAX_SMALL_FRAME_BYTES = 32 * 1024;
/**
 * Max time in ms that a small frame waits for the large ones before it. It is well below the election timeout. A much shorter time would let
 * the commit index overtake ordinary entries, which the receiver then fetches a second time.
 */
const OVERTAKE_AFTER_MS = 100;
/** The queues in ms that the windows allow. A member's includes the server's, so that one member can use the whole link to the server. */
const SERVER_QUEUE_MS = 50;
const MEMBER_QUEUE_MS = 100;

/** The operations of a NATS connection that the pacer uses. */
export interface PacedConnection {
  maxPayloadBytes(): number;
  publish(subject: string, data: Uint8Array, label: string | undefined): void;
  /** Resolves once the server has read all earlier messages. */
  pingServer(): Promise<unknown>;
  /** Resolves once a member has read all earlier messages for it. */
  pingMember(node: string): Promise<unknown>;
  /** True if `node` is a member, and `pingMember` is expected to resolve. */
  isAnswering(node: string): boolean;
  onDropped(node: string, reason: DropReason, count: number): void;
}

interface QueuedFrame {
  readonly frame: OutgoingFrame;
  readonly queuedAt: number;
}

/** The frames that wait for one recipient. The first is always large. */
interface Queue {
  readonly node: string;
  readonly subject: string;
  frames: QueuedFrame[];
  bytes: number;
  /** Set while small frames wait. */
  overtakeTimer: ReturnType<typeof setTimeout> | undefined;
}

const isLarge = ({ length }: { readonly length: number }): boolean => length > MAX_SMALL_FRAME_BYTES;

/**
 * Publishes large frames only as fast as the links carry them, so that a heartbeat never waits for more than a few fragments. All frames of
 * a node share one connection to its server, which sends them on in the same order, and would buffer any amount for a slow receiver.
 */
export class FramePacer {
  readonly #splitter = new FrameSplitter();
  /** The queues that are not empty, in the order of their turns. */
  readonly #queues = new Map<string, Queue>();
  readonly #memberWindows = new Map<string, SendWindow>();
  #serverWindow = this.#newServerWindow();

  /** `maxQueueBytes` limits the waiting frames of each recipient. */
  constructor(
    private readonly connection: PacedConnection,
    private readonly maxQueueBytes: number,
  ) {}

  /** Publishes or queues a frame for `node`, which subscribes to `subject`. Returns the reason if the frame was dropped. */
  send(node: string, subject: string, frame: Uint8Array): DropReason | undefined {
    const waiting = this.#queues.get(node);
    if (!isLarge(frame) && waiting === undefined) return this.#publishSmall(subject, frame);
    if (isLarge(frame) && (waiting?.bytes ?? 0) + frame.length > this.maxQueueBytes) return 'queue full';
    const queue = waiting ?? { node, subject, frames: [], bytes: 0, overtakeTimer: undefined };
    this.#queues.set(node, queue);
    queue.frames.push({ frame: this.#splitter.begin(frame), queuedAt: performance.now() });
    queue.bytes += frame.length;
    if (!isLarge(frame)) queue.overtakeTimer ??= setTimeout(() => this.#releaseSmall(queue, OVERTAKE_AFTER_MS), OVERTAKE_AFTER_MS);
    else if (waiting === undefined) this.#publishQueued();
    return undefined;
  }

  /** Publishes all waiting frames at once, because the connection is about to close. */
  flush(): void {
    for (const queue of this.#queues.values()) this.#releaseSmall(queue, 0);
    for (const queue of this.#queues.values()) {
      for (const { frame } of queue.frames) this.#release(queue, frame);
      this.#remove(queue);
    }
  }

  /** Discards the waiting frames of `node`, and the measurements of its link. */
  forget(node: string): void {
    const queue = this.#queues.get(node);
    if (queue !== undefined) this.#remove(queue);
    this.#memberWindows.delete(node);
  }

  /** Discards all waiting frames and measurements, because the connection was lost. */
  reset(): void {
    for (const queue of this.#queues.values()) this.#drop(queue, DROP_REASONS.connectionLost);
    this.#memberWindows.clear();
    this.#serverWindow = this.#newServerWindow();
  }

  /**
   * Recipients take turns by whole frames, so that the first copy of a command arrives as early as possible. One whose own window is full
   * is skipped.
   */
  #publishQueued(): void {
    // A queue that has had its turn is inserted again, and the iterator then visits it again.
    for (const queue of this.#queues.values()) {
      if (this.#serverWindow.nextFragmentBytes() === 0) return;
      try {
        if (!this.#publishFragments(queue)) continue;
      } catch (error) {
        this.#drop(queue, clientFailure(error));
        continue;
      }
      do this.#release(queue, queue.frames.shift()!.frame);
      while (queue.frames.length > 0 && !isLarge(queue.frames[0]!.frame));
      if (queue.frames.length === 0) this.#remove(queue);
      else if (this.#queues.delete(queue.node)) this.#queues.set(queue.node, queue);
    }
  }

  /** Publishes as much of the first frame as the windows allow. Returns true if it is complete. */
  #publishFragments({ node, subject, frames }: Queue): boolean {
    const { frame } = frames[0]!;
    const windows = this.connection.isAnswering(node) ? [this.#serverWindow, this.#windowOf(node)] : [this.#serverWindow];
    while (!frame.isSent) {
      const maxBytes = Math.min(this.connection.maxPayloadBytes(), ...windows.map((window) => window.nextFragmentBytes()));
      if (maxBytes === 0) return false;
      const { data, label } = frame.next(maxBytes);
      this.connection.publish(subject, data, label);
      for (const window of windows) window.onSent(data.length);
    }
    return true;
  }

  #publishSmall(subject: string, frame: Uint8Array): DropReason | undefined {
    if (frame.length > this.connection.maxPayloadBytes()) return this.#publishRest(subject, this.#splitter.begin(frame));
    try {
      this.connection.publish(subject, frame, undefined);
      return undefined;
    } catch (error) {
      return clientFailure(error);
    }
  }

  #publishRest(subject: string, frame: OutgoingFrame): DropReason | undefined {
    try {
      while (!frame.isSent) {
        const { data, label } = frame.next(this.connection.maxPayloadBytes());
        this.connection.publish(subject, data, label);
      }
      return undefined;
    } catch (error) {
      return clientFailure(error);
    }
  }

  /** Publishes the rest of a frame that leaves its queue, regardless of the windows. */
  #release(queue: Queue, frame: OutgoingFrame): void {
    queue.bytes -= frame.length;
    const reason = this.#publishRest(queue.subject, frame);
    if (reason !== undefined) this.connection.onDropped(queue.node, reason, 1);
  }

  /** Publishes the small frames that have waited for `minWaitMs`, and sets the timer for the next. */
  #releaseSmall(queue: Queue, minWaitMs: number): void {
    const now = performance.now();
    const isDue = ({ frame, queuedAt }: QueuedFrame): boolean => !isLarge(frame) && now - queuedAt >= minWaitMs;
    for (const { frame } of queue.frames.filter(isDue)) this.#release(queue, frame);
    queue.frames = queue.frames.filter((queued) => !isDue(queued));
    const next = queue.frames.find(({ frame }) => !isLarge(frame));
    clearTimeout(queue.overtakeTimer);
    queue.overtakeTimer = next && setTimeout(() => this.#releaseSmall(queue, minWaitMs), Math.ceil(next.queuedAt + minWaitMs - now));
  }

  #drop(queue: Queue, reason: DropReason): void {
    this.#remove(queue);
    this.connection.onDropped(queue.node, reason, queue.frames.length);
  }

  #remove({ node, overtakeTimer }: Queue): void {
    clearTimeout(overtakeTimer);
    this.#queues.delete(node);
  }

  #newServerWindow(): SendWindow {
    const window: SendWindow = new SendWindow({
      queueMs: SERVER_QUEUE_MS,
      confirm: () => this.connection.pingServer(),
      onConfirmed: () => this.#publishQueued(),
      onFailure: () => window === this.#serverWindow && this.reset(),
    });
    return window;
  }

  #windowOf(node: string): SendWindow {
    return this.#memberWindows.getOrInsertComputed(node, () => {
      const window: SendWindow = new SendWindow({
        queueMs: MEMBER_QUEUE_MS,
        confirm: () => this.connection.pingMember(node),
        onConfirmed: () => this.#publishQueued(),
        onFailure: () => window === this.#memberWindows.get(node) && this.#onMemberLost(node),
      });
      return window;
    });
  }

  #onMemberLost(node: string): void {
    this.#memberWindows.delete(node);
    const queue = this.#queues.get(node);
    if (queue === undefined) return;
    this.#releaseSmall(queue, 0);
    this.#drop(queue, DROP_REASONS.connectionLost);
  }
}

const clientFailure = (error: unknown): string => `the client failed: ${(error as Error).message}`;
