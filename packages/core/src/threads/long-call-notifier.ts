import type { ThreadPort } from '../api/thread-port.js';
import type { IncrementalRestore, StateMachine } from '../replication/state-machine.js';
import type { FromThread } from './messages.js';

/**
 * Notifies the main thread while a worker runs a call whose duration grows with the state, such as a snapshot or restore. The watchdog then
 * does not mistake the call for a hang.
 */
export class LongCallNotifier {
  #depth = 0;

  constructor(private readonly port: ThreadPort) {}

  /**
   * Runs `work`, which may block the worker for long, and notifies the main thread's watchdog before and after. The notices are posted
   * directly, since a batched one would be sent only after the work.
   */
  run<T>(work: () => T): T {
    if (this.#depth++ === 0) this.port.post({ isInBulkWork: true } satisfies FromThread, []);
    try {
      return work();
    } finally {
      if (--this.#depth === 0) this.port.post({ isInBulkWork: false } satisfies FromThread, []);
    }
  }

  /**
   * Wraps a state machine's slow methods (snapshot, restore, checkpoint, version upgrade) so that the watchdog does not mistake them for a
   * hang. Modifies the machine in place, because other code compares machines by object identity.
   */
  instrument(machine: StateMachine): void {
    this.#wrap(machine, 'snapshot');
    this.#wrap(machine, 'restore');
    this.#wrap(machine.onDisk, 'checkpoint');
    this.#wrap(machine.versions, 'switchTo');
    this.#wrap(machine.versions, 'tryNewest');
    this.#wrap(machine.versions, 'snapshotAt');
    const restoring = machine.restoring?.bind(machine);
    if (restoring === undefined) return;
    replace(machine, 'restoring', (): IncrementalRestore => {
      const inner = restoring();
      return { add: (chunk) => inner.add(chunk), finish: () => this.run(() => inner.finish()) };
    });
  }

  #wrap<Target extends object>(target: Target | undefined, name: keyof Target): void {
    const method = target?.[name];
    if (target !== undefined && typeof method === 'function')
      replace(target, name, (...args: unknown[]) => this.run(() => method.apply(target, args)));
  }
}

/** Replaces a property of `target`. Has no effect on a frozen object. */
const replace = (target: object, name: PropertyKey, value: unknown): void =>
  void Reflect.defineProperty(target, name, { value, configurable: true, writable: true });
