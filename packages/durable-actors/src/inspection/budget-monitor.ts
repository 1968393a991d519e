import { KEY_RECORD_BYTES } from '@synod/core/internal';
import type { RuntimeContext } from '../context/runtime-context.js';

/** The same thresholds as in `synod why`. Usage at a limit stays just below it, because the call that would exceed it is refused. */
const NEARLY_FULL_FRACTION = 0.8;
const FULL_FRACTION = 0.99;
const REPEAT_INTERVAL_MS = 600_000;

const BUDGETS = {
  maxIdempotencyBytes: {
    subject: 'the idempotency keys use',
    consequence: 'calls with a new key fail with IDEMPOTENCY_KEYS_FULL. Raise it on every member',
  },
  maxStoredBytes: {
    subject: 'the actors use',
    consequence: 'calls that add data fail with STORE_FULL. Delete actors, trim histories, or raise it on every member',
  },
  maxInboxMessages: {
    subject: 'the fullest inbox uses',
    consequence: 'calls that send to it fail with INBOX_FULL. Run "synod actors" to see the oldest messages',
  },
};

/** Logs a warning when a budget that refuses calls is nearly full, when it is full, and at intervals while that lasts. */
export class BudgetMonitor {
  readonly #lastWarnings = new Map<string, { readonly at: number; readonly isFull: boolean }>();

  constructor(private readonly context: RuntimeContext) {}

  tick(): void {
    const { replica, options, store } = this.context;
    const { idempotency, bytes, queues } = replica.tables;
    if (idempotency.size > 0) this.#check('maxIdempotencyBytes', idempotency.bytes + KEY_RECORD_BYTES, options.maxIdempotencyBytes);
    this.#check('maxStoredBytes', bytes, store.maxStoredBytes);
    this.#check('maxInboxMessages', queues.inboxes.largestInbox, options.maxInboxMessages);
  }

  #check(option: keyof typeof BUDGETS, used: number, limit: number): void {
    if (used < NEARLY_FULL_FRACTION * limit) return;
    const { scheduler, logger, options } = this.context;
    const [last, at, isFull] = [this.#lastWarnings.get(option), scheduler.now(), used >= FULL_FRACTION * limit];
    if (last !== undefined && at < last.at + REPEAT_INTERVAL_MS && (last.isFull || !isFull)) return;
    this.#lastWarnings.set(option, { at, isFull });
    const { subject, consequence } = BUDGETS[option];
    const percent = Math.floor((100 * used) / limit);
    logger.warn(`in group ${options.name}, ${subject} ${percent}% of ${option} (${limit}). At that limit, ${consequence}`);
  }
}
