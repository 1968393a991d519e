import type { NatsConnection, NatsMessage, NatsSubscription } from './nats-client-api.js';

const MIN_RETRY_MS = 1_000;

export interface SubscriptionOptions {
  /** Must not throw, because the NATS client would silently stop reading. */
  onMessage(message: NatsMessage): void;
  /** Called when the server starts denying the subscription, and with undefined once it is accepted again. */
  onDenialChange(denial: Error | undefined): void;
  /** The limit up to which the delay between attempts doubles. By default the delay is constant. */
  readonly maxRetryMs?: number;
}

/**
 * A subscription that is renewed until the server accepts it. A server that reloads its permissions removes the subscriptions that they
 * deny, and neither it nor the NATS client restores them later.
 */
export class RenewingSubscription implements NatsSubscription {
  denial: Error | undefined;
  #current: NatsSubscription | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #retryMs = MIN_RETRY_MS;
  #isEnded = false;

  constructor(
    private readonly connection: NatsConnection,
    readonly subject: string,
    private readonly options: SubscriptionOptions,
  ) {
    this.#current = this.#subscribe();
  }

  async drain(): Promise<void> {
    this.stopRenewing();
    await this.#current?.drain();
  }

  unsubscribe(): void {
    this.stopRenewing();
    this.#current?.unsubscribe();
  }

  stopRenewing(): void {
    this.#isEnded = true;
    clearTimeout(this.#timer);
  }

  #subscribe(): NatsSubscription {
    const { onMessage } = this.options;
    return this.connection.subscribe(this.subject, {
      callback: (error, message) => (error === null ? onMessage(message) : this.#onDenied(error)),
    });
  }

  #onDenied(error: Error): void {
    this.#current = undefined;
    this.#scheduleRenewal();
    if (this.denial !== undefined || this.#isEnded) return;
    this.denial = error;
    this.options.onDenialChange(error);
  }

  #scheduleRenewal(): void {
    clearTimeout(this.#timer);
    if (this.#isEnded || this.connection.isClosed()) return;
    this.#timer = setTimeout(() => this.#renew().catch(() => this.#scheduleRenewal()), this.#retryMs).unref();
    this.#retryMs = Math.min(2 * this.#retryMs, this.options.maxRetryMs ?? MIN_RETRY_MS);
  }

  async #renew(): Promise<void> {
    this.#current ??= this.#subscribe();
    const attempt = this.#current;
    // A denial arrives before the answer to this ping.
    await this.connection.flush();
    if (this.#current !== attempt || this.#isEnded) return;
    this.denial = undefined;
    this.#retryMs = MIN_RETRY_MS;
    this.options.onDenialChange(undefined);
  }
}
