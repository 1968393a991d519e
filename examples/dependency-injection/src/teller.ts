import { inject, injectable } from 'inversify';
import { type Node, watch$ } from 'synod';
import { ledger } from './ledger.js';

export const NODE = Symbol('node');

@injectable()
export class Teller {
  constructor(@inject(NODE) private readonly node: Node) {}

  deposit(amount: number): Promise<number> {
    return this.node.of(ledger).submit({ deposit: amount }, { deadline: 30_000 });
  }

  balance$() {
    return watch$(this.node.of(ledger), 'balance');
  }
}
