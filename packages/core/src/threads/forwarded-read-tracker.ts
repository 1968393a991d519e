import type { SchedulerLike, Subscription } from 'rxjs';
import type { Envelope } from '../actor/envelope.js';
import { type Call, type CallSettled, failedOutcome, type LocalRead } from '../consensus/calls/call-messages.js';

/**
 * A client's read request as it is sent to a worker: without its callbacks, which cannot be cloned, and with an id that matches the answer
 * to the original.
 */
interface CallCopy extends Omit<Call, 'settle' | 'stopped'> {
  readonly localRead: number;
}

const TIMED_OUT = failedOutcome('refused', 'no answer in time');

/**
 * Tracks reads of the local replica (`LocalRead`) that the main thread has forwarded to a worker. The worker gets a copy of the call
 * without its callbacks, and the original is put back into the answer. Deadlines are enforced here, so they hold even if the worker is
 * blocked.
 */
export class ForwardedReadTracker {
  readonly #pending = new Map<number, { readonly call: Call; readonly timer: Subscription | undefined }>();
  #nextId = 0;

  /**
   * `onExpired` is called when the worker has not answered a read by its deadline, and must deliver the timeout `answer` to the group's
   * client.
   */
  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly onExpired: (request: Envelope, answer: CallSettled) => void,
  ) {}

  /**
   * Prepares a message for posting to the worker. A local read is registered as pending, and its call is replaced by a cloneable copy;
   * other messages are unchanged.
   */
  prepareForWorker(envelope: Envelope): Envelope {
    const { kind, call } = envelope.message as Partial<LocalRead>;
    if (kind !== 'look' || typeof call?.settle !== 'function') return envelope;
    const { type, payload, details, deadline } = call;
    const localRead = this.#nextId++;
    const expire = (): void => {
      this.#pending.delete(localRead);
      this.onExpired(envelope, { kind: 'settled', call, answer: TIMED_OUT });
    };
    const timer = Number.isFinite(deadline) ? this.scheduler.schedule(expire, Math.max(0, deadline - this.scheduler.now())) : undefined;
    this.#pending.set(localRead, { call, timer });
    const message = { ...envelope.message, call: { type, payload, details, deadline, localRead } satisfies CallCopy };
    return { ...envelope, message };
  }

  /**
   * Restores the original call in a worker's answer to a local read; other messages are unchanged. Returns undefined if the read has
   * already timed out.
   */
  restoreFromWorker(envelope: Envelope): Envelope | undefined {
    const localRead = (envelope.message as { readonly call?: Partial<CallCopy> }).call?.localRead;
    if (localRead === undefined) return envelope;
    const pending = this.#pending.get(localRead);
    if (pending === undefined) return undefined;
    this.#pending.delete(localRead);
    pending.timer?.unsubscribe();
    const message = { ...envelope.message, call: pending.call };
    return { ...envelope, message };
  }

  /** Drops all pending reads when the node stops or fails. The node's clients reject their calls themselves. */
  close(): void {
    for (const { timer } of this.#pending.values()) timer?.unsubscribe();
    this.#pending.clear();
  }
}
