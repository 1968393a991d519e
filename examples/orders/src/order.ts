import { DurableActor, durableActors } from 'synod/durable-actors';

export interface Payments {
  /** Charges at most once for each idempotency key. */
  charge(total: number, options: { idempotencyKey: string; signal: AbortSignal }): Promise<void>;
}

export class Order extends DurableActor {
  state = { status: 'new' as 'new' | 'placed' | 'paying' | 'paid' | 'expired', total: 0 };
  private readonly payments: Payments;

  constructor(payments: Payments) {
    super();
    this.payments = payments;
  }

  place(total: number, expiresInMs: number): void {
    this.#expect('new');
    this.state = { status: 'placed', total };
    this.after(expiresInMs, 'expiry').expire();
  }

  pay(): void {
    this.#expect('placed');
    this.state.status = 'paying';
    this.cancelTimer('expiry');
    // A message is retried until it succeeds, always with the same turnId.
    this.send(Order, this.key).charge();
  }

  async charge(): Promise<void> {
    await this.payments.charge(this.state.total, { idempotencyKey: this.turnId, signal: this.signal });
    this.state.status = 'paid';
  }

  expire(): void {
    this.state.status = 'expired';
  }

  #expect(status: Order['state']['status']): void {
    if (this.state.status !== status) throw new Error(`order ${this.key} is ${this.state.status}`);
  }
}

export const shop = durableActors({ actors: { Order } });
