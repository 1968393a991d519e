import type { Observable } from 'rxjs';
import { type ClientOf, watch$ } from 'synod';
import type { ledger } from './ledger.ts';

export class Teller {
  private readonly client: ClientOf<typeof ledger>;

  constructor(client: ClientOf<typeof ledger>) {
    this.client = client;
  }

  deposit(amount: number): Promise<number> {
    return this.client.submit({ deposit: amount }, { deadline: 30_000 });
  }

  balance$(): Observable<number> {
    return watch$(this.client, 'balance');
  }
}
