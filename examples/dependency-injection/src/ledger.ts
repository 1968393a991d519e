import { group, multiPaxos, type StateMachine, stateMachine } from 'synod';
import type { Tariff } from './services.ts';

export class Ledger implements StateMachine<{ deposit: number }, number, 'balance', number> {
  #balance = 0;
  private readonly tariff: Tariff;

  constructor(tariff: Tariff) {
    this.tariff = tariff;
  }

  apply({ deposit }: { deposit: number }): number {
    this.#balance += this.tariff.afterFee(deposit);
    return this.#balance;
  }

  query(_query: 'balance'): number {
    return this.#balance;
  }

  snapshot(): Uint8Array[] {
    return [new TextEncoder().encode(String(this.#balance))];
  }

  restore([piece]: Iterable<Uint8Array>): void {
    this.#balance = Number(new TextDecoder().decode(piece));
  }
}

export const ledger = group('ledger', multiPaxos(), stateMachine(Ledger));
