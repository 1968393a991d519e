import { coordination } from '@synod/coordination';
import { replicated } from '@synod/core';
import { DurableActor, durableActors, history } from '@synod/durable-actors';

class Account extends DurableActor {
  state = { balance: 0 };
  payments = history<number>(this, 'payments');

  topUp(amount: number): number {
    this.payments.append(amount);
    return (this.state.balance += amount);
  }

  async echo(value: { readonly text: string }): Promise<string> {
    return value.text;
  }
}

export const shop = durableActors({ actors: { Account } });
export const counters = replicated({
  initial: { total: 0 },
  commands: { add: (value, by: number) => (value.total += by) },
  reads: { total: (value) => value.total },
});
export const locks = coordination();
