import { map, type Observable } from 'rxjs';
import { RefusedError } from '../../../errors.js';
import type { SubmitOptions } from '../../../replication/client.js';

/** Holds back commands that need a state machine version which, as far as this client knows, is not active yet. */
export class VersionGate {
  /** The highest version known to be active. Versions never decrease. */
  #inForce = 1;

  /** `needs` returns the version that a command requires. `ask` reads the active version. */
  constructor(
    private readonly needs: (command: unknown) => number,
    private readonly ask: (options?: SubmitOptions) => Observable<number>,
  ) {}

  holds(command: unknown): boolean {
    return this.needs(command) > this.#inForce;
  }

  /**
   * Emits once the command may be sent, or errors with a `RefusedError`. Uses no promises, because in simulations time is paused until a
   * promise settles.
   */
  open$(command: unknown, options?: SubmitOptions): Observable<void> {
    return this.ask(options).pipe(
      map((inForce) => {
        this.#inForce = Math.max(this.#inForce, inForce);
        if (!this.holds(command)) return;
        throw new RefusedError(
          'NEWER_VERSION',
          `this command needs state machine version ${this.needs(command)}, but version ${this.#inForce} is active. The new version activates once every node supports it and can migrate. Check the nodes' logs for migration errors. Nothing was sent`,
        );
      }),
    );
  }
}
