import { inject, injectable } from 'inversify';
import { group, multiPaxos, type StateMachine, stateMachine } from 'synod';
import { Tariff } from './services.js';

@injectable()
export class Ledger implements StateMachine<{ deposit: number }, number, 'balance', number> {
  #balance = 0;

  constructor(@inject(Tariff) private readonly tariff: Tariff) {}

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
