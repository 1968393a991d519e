import { catchError, EMPTY, finalize } from 'rxjs';
import type { RuntimeContext } from '../context/runtime-context.js';

/** Time for which every peer may answer that it runs no actors, as during a start, before that is logged. */
const NO_HOST_WARNING_MS = 10_000;

/** The duties of a member with `runsActors: false`, which stores all actors, but keeps no session. */
export class PassiveReplica {
  #isRegistering = false;
  #withoutHostSince: number | undefined;
  #hasWarned = false;

  constructor(private readonly context: RuntimeContext) {}

  get needsTicks(): boolean {
    const { directory, replica } = this.context;
    return directory.hosts.length === 0 ? !this.#hasWarned : replica.tables.version > 1 && !this.#isRegistered;
  }

  get #isRegistered(): boolean {
    const { self, store, replica } = this.context;
    const { hosts } = replica.tables;
    return hosts.sessionOn(self) === undefined && hosts.capacities.get(self) === store.capacityBytes;
  }

  check(): void {
    const { directory, replica, scheduler, logger, options } = this.context;
    if (replica.tables.version > 1 && !this.#isRegistered && !this.#isRegistering) this.#register();
    this.#withoutHostSince = directory.hosts.length === 0 ? (this.#withoutHostSince ?? scheduler.now()) : undefined;
    const isOverdue = this.#withoutHostSince !== undefined && scheduler.now() - this.#withoutHostSince >= NO_HOST_WARNING_MS;
    if (isOverdue && !this.#hasWarned)
      logger.warn(
        `no reachable node runs the durable actors ${options.name}, so calls fail and timers wait. Start a member without runsActors: false`,
      );
    this.#hasWarned = isOverdue;
  }

  /** Joins and leaves in one command. That records this node's capacity, and ends the session of an earlier process that ran actors. */
  #register(): void {
    const { self, store, replica, directory, options } = this.context;
    const replaces = replica.tables.hosts.sessionOn(self)?.id;
    const [{ code, leaseTimeout: leaseMs }, { capacityBytes }] = [options, store];
    const join = { kind: 'join', node: self, code, leaseMs, capacityBytes, replaces, acquits: undefined } as const;
    this.#isRegistering = true;
    store
      .submit$([join, { kind: 'leave' }], undefined, `${directory.processId}.0`)
      .pipe(
        // The next check tries again.
        catchError(() => EMPTY),
        finalize(() => (this.#isRegistering = false)),
      )
      .subscribe();
  }
}
