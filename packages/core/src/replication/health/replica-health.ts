import { type Evidence, HEALTHY, type Health, isTrusted, needsSnapshot, transition } from './health-transition.js';

/** The role that acts on the changes of a replica's health. */
export interface HealthObserver {
  now(): number;
  /** Throws if the node must stop at once. */
  changed(health: Health, before: Health): void;
}

/** The observer of a replica that belongs to no role, such as a copy. */
const UNOBSERVED: HealthObserver = {
  now: () => 0,
  changed: ({ status, error }) => {
    if (status.state === 'failed') throw error;
  },
};

/** The only owner of a replica's health. Detectors report evidence to it, and `transition` decides on the consequences. */
export class ReplicaHealth {
  observer = UNOBSERVED;
  #current = HEALTHY;

  constructor(private readonly replica: { readonly next: number; readonly repair: object | undefined }) {}

  get current(): Health {
    return this.#current;
  }

  /** True if the replica may execute the log. */
  get isServing(): boolean {
    return this.#current.status.state === 'serving';
  }

  /** True if the state may be read, saved and copied. That includes a replica that is only unable to execute its next slot. */
  get isTrusted(): boolean {
    return isTrusted(this.#current);
  }

  /** True if the replica can continue only from another replica's snapshot. */
  get needsSnapshot(): boolean {
    return needsSnapshot(this.#current);
  }

  report(evidence: Evidence): void {
    const before = this.#current;
    const { next, repair } = this.replica;
    this.#current = transition(before, evidence, { now: this.observer.now(), next, hasRepairHooks: repair !== undefined });
    if (this.#current !== before) this.observer.changed(this.#current, before);
  }
}
