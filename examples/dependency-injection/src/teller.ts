import { inject, injectable } from 'inversify';
import type { Observable } from 'rxjs';
import { type ClientOf, clientToken, watch$ } from 'synod';
import { ledger } from './ledger.js';

@injectable()
export class Teller {
  constructor(@inject(clientToken(ledger)) private readonly client: ClientOf<typeof ledger>) {}

  deposit(amount: number): Promise<number> {
    return this.client.submit({ deposit: amount }, { deadline: 30_000 });
  }

  balance$(): Observable<number> {
    return watch$(this.client, 'balance');
  }
}
