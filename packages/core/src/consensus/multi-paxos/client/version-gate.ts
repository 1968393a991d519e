import { catchError, map, type Observable, of } from 'rxjs';
import { RefusedError } from '../../../errors.js';
import { QueryError, type SubmitOptions } from '../../../replication/client-types-and-errors.js';
import { VERSION_CODEC, VERSION_QUERY } from '../../../replication/versioned-machine.js';
import { withSignal } from '../../calls/abortable-settle.js';
import type { Settle } from '../../calls/call-completion.js';
import type { CallDispatcher } from './call-dispatcher.js';

/** Reads the state machine version that is active in the group. `call$` makes the read when it is subscribed to. */
export const activeVersion$ = (
  calls: CallDispatcher,
  call$: (begin: (settle: Settle) => ReturnType<CallDispatcher['read']>) => Observable<unknown>,
  options?: SubmitOptions,
): Observable<number> =>
  (
    call$((settle) =>
      calls.read(VERSION_QUERY, options?.deadline, 0, withSignal(settle, options?.signal), VERSION_CODEC),
    ) as Observable<number>
  ).pipe(
    catchError((error) => {
      // Older Synod releases do not know state machine versions and reject the version query. Their active version is always 1.
      if (error instanceof QueryError) return of(1);
      throw error;
    }),
  );

/** Holds back calls that need a state machine version which, as far as this client knows, is not active yet. */
export class VersionGate {
  /** The highest version known to be active. Versions never decrease. */
  #activeVersion = 1;

  constructor(private readonly readVersion: (options?: SubmitOptions) => Observable<number>) {}

  blocks(version: number): boolean {
    return version > this.#activeVersion;
  }

  /**
   * Reads the active state machine version, and emits if it is at least `version`; otherwise errors with a `RefusedError`. Uses no
   * promises, because in simulations time is paused until a promise settles.
   */
  open$(version: number, options?: SubmitOptions): Observable<void> {
    return this.readVersion(options).pipe(
      map((activeVersion) => {
        this.#activeVersion = Math.max(this.#activeVersion, activeVersion);
        if (!this.blocks(version)) return;
        throw new RefusedError(
          'NEWER_VERSION',
          `this call needs state machine version ${version}, but version ${this.#activeVersion} is active. The new version activates once every node supports it and can migrate. Check the nodes' logs for migration errors. Nothing was sent`,
        );
      }),
    );
  }
}
