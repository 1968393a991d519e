import { filter, tap } from 'rxjs';
import { decorate, type Part } from 'synod';

/** Counts the requests that acceptors receive. Each acceptor receives one per round trip. */
export class Meter {
  #prepares = 0;
  #accepts = 0;

  /** The counter as a part of a deployment. */
  readonly part: Part = decorate('acceptor', (actor) => (mailbox$, context) => {
    const counted$ = mailbox$.pipe(
      tap(({ message }) => {
        if (message.kind === 'prepare') this.#prepares++;
        if (message.kind === 'accept') this.#accepts++;
      }),
    );
    return actor(counted$, context);
  });

  /** Returns the counts since the previous call. */
  take(): { readonly prepares: number; readonly accepts: number } {
    const counted = { prepares: this.#prepares, accepts: this.#accepts };
    this.#prepares = this.#accepts = 0;
    return counted;
  }
}

/** Drops the acceptors' replies of these kinds to the proposer of one node. */
export class LostAnswers {
  #lost: readonly string[] = [];

  readonly part: Part = decorate(
    'proposer',
    (actor) => (mailbox$, context) => actor(mailbox$.pipe(filter(({ message }) => !this.#lost.includes(message.kind))), context),
  );

  lose(...kinds: readonly string[]): void {
    this.#lost = kinds;
  }
}
