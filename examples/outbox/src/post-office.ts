import type { Mail } from './mailer.ts';

/** Delivers each mail once, by its key. Real mail services deduplicate too: by an `Idempotency-Key`, a message id or a unique column. */
export class PostOffice {
  readonly delivered: Mail[] = [];
  readonly #keys = new Set<string>();
  /** The number of duplicates received. */
  again = 0;

  take(mail: Mail): void {
    if (this.#keys.has(mail.key)) {
      this.again++;
      return;
    }
    this.#keys.add(mail.key);
    this.delivered.push(mail);
  }
}
