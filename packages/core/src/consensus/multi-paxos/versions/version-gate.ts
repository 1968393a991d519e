import { map, type Observable } from 'rxjs';
import { RefusedError } from '../../../errors.js';
import type { SubmitOptions } from '../../../replication/client.js';

/** Holds back commands that need a version of the state machine which is not in force, as far as this client knows. */
export class VersionGate {
  /** Versions never go down. */
  #inForce = 1;

  /** `needs`: which version a command needs. `ask` reads which one is in force. */
  constructor(
    private readonly needs: (command: unknown) => number,
    private readonly ask: (options?: SubmitOptions) => Observable<number>,
  ) {}

  holds(command: unknown): boolean {
    return this.needs(command) > this.#inForce;
  }

  /** Emits once the command may be sent, or ends with a `RefusedError`. No promise is in it: in simulations, time stands still until one is settled. */
  open$(command: unknown, options?: SubmitOptions): Observable<void> {
    return this.ask(options).pipe(
      map((inForce) => {
        this.#inForce = Math.max(this.#inForce, inForce);
        if (!this.holds(command)) return;
        throw new RefusedError(
          'NEWER_VERSION',
          `this command needs version ${this.needs(command)} of the state machine, and version ${this.#inForce} is in force, until every node runs a program that knows the new one, and can go to it: their logs say if that fails. Nothing was sent`,
        );
      }),
    );
  }
}
