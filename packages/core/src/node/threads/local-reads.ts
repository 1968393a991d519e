import type { SchedulerLike, Subscription } from 'rxjs';
import type { Envelope } from '../../actor/envelope.js';
import { type Call, type CallSettled, failedOutcome, type LocalRead } from '../../consensus/calls/call.js';

/** A call without its callbacks, which cannot be cloned. */
interface CallCopy extends Omit<Call, 'settle' | 'stopped'> {
  readonly localRead: number;
}

const TIMED_OUT = failedOutcome('refused', 'no answer in time');

/**
 * The local reads (`LocalRead`) that an entry role has forwarded to a role in a worker. The call stays in this thread: the worker gets a copy, and the
 * original replaces the copy in the answer. Deadlines are enforced here, so they hold even if the worker is blocked.
 */
export class LocalReads {
  readonly #pending = new Map<number, { readonly call: Call; readonly timer: Subscription | undefined }>();
  #nextId = 0;

  /** `expired` delivers a timeout answer to the client of the request's group. */
  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly expired: (request: Envelope, answer: CallSettled) => void,
  ) {}

  /** Returns the envelope to post to the worker. */
  outbound(envelope: Envelope): Envelope {
    const { kind, call } = envelope.message as Partial<LocalRead>;
    if (kind !== 'look' || typeof call?.settle !== 'function') return envelope;
    const { type, payload, details, deadline } = call;
    const localRead = this.#nextId++;
    const expire = (): void => {
      this.#pending.delete(localRead);
      this.expired(envelope, { kind: 'settled', call, answer: TIMED_OUT });
    };
    const timer = Number.isFinite(deadline) ? this.scheduler.schedule(expire, Math.max(0, deadline - this.scheduler.now())) : undefined;
    this.#pending.set(localRead, { call, timer });
    const message = { ...envelope.message, call: { type, payload, details, deadline, localRead } satisfies CallCopy };
    return { ...envelope, message };
  }

  /** Returns the envelope to deliver in this thread, or undefined if it answers a read that has timed out. */
  inbound(envelope: Envelope): Envelope | undefined {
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
