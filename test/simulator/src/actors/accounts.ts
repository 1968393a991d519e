import type { ActorClass, DurableActor } from '@synod/durable-actors';
import type { Observable } from 'rxjs';
import { type ActorEnvironment, ObservedActor } from './observed-actor.js';

export const ACCOUNT_KEYS = ['x', 'y'];
export const OPENING_BALANCE = 1000;
const MAX_SLOW_TURN_MS = 200;
const MAX_TIMER_MS = 500;
const AUDIT_ROUND_MS = 100;

export interface AccountState {
  stamp: string;
  balance: number;
  visits: number;
  /** The ids of the operations that have taken effect, in order. */
  payments: string[];
  /** The payments whose timers have fired. */
  reminded: string[];
  /** The number of messages sent to each account. */
  sent: Record<string, number>;
  /** The sequence numbers of the messages received from each account. */
  received: Record<string, number[]>;
}

/** The position of a payment in its account, and the id of the payment before it. */
export type Receipt = readonly [position: number, previous: string | undefined];

export interface BankAccount extends DurableActor {
  pay(id: string, to: string): Receipt;
  paySlowly(id: string, to: string): Observable<Receipt>;
  remind(id: string): void;
  visit(): void;
  count(): number;
  read(): Observable<AccountState>;
}

/** Every method is non-deterministic, so that two runs of one turn differ. */
export const accountClassOn = (environment: ActorEnvironment): ActorClass<BankAccount> => {
  const { random } = environment.incarnation;
  return class Account extends ObservedActor {
    protected readonly className = 'Account';
    state: AccountState = { stamp: '', balance: OPENING_BALANCE, visits: 0, payments: [], reminded: [], sent: {}, received: {} };

    pay(id: string, to: string): Receipt {
      const amount = random.between(1, 10);
      this.state.stamp = environment.newStamp();
      this.state.balance -= amount;
      this.state.sent[to] = (this.state.sent[to] ?? 0) + 1;
      this.send(Account, to).receive(this.key, amount, this.state.sent[to]);
      this.after(random.between(0, MAX_TIMER_MS)).remind(id);
      if (random.chance(350)) throw new Error('declined');
      return [this.state.payments.push(id), this.state.payments.at(-2)];
    }

    paySlowly(id: string, to: string): Observable<Receipt> {
      return this.wait(environment, id, random.between(1, MAX_SLOW_TURN_MS), () => this.pay(id, to));
    }

    receive(from: string, amount: number, number: number): void {
      this.state.stamp = environment.newStamp();
      this.state.balance += amount;
      (this.state.received[from] ??= []).push(number);
      if (random.chance(100)) throw new Error('not now');
    }

    remind(id: string): void {
      this.state.stamp = environment.newStamp();
      this.state.reminded.push(id);
    }

    visit(): void {
      this.state.stamp = environment.newStamp();
      this.state.visits++;
    }

    count(): number {
      return this.state.payments.length;
    }

    read(): Observable<AccountState> {
      return this.wait(environment, undefined, AUDIT_ROUND_MS, () => this.state);
    }
  };
};
