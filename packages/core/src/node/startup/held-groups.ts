import type { ActorSystem } from '../../actor/actor-system.js';
import type { Journal } from '../../actor/durability-gate.js';
import type { Envelope } from '../../actor/envelope.js';
import type { Outbox } from '../../actor/system-dependencies.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import { DeferredJournal } from './deferred-journal.js';

/** Roles repeat their requests throughout a long wait, and the calls behind the oldest ones have timed out. */
const MAX_PARKED_MESSAGES = 10_000;

/** Keeps a node's groups away from its disk and from the network while it waits at the `LegacyLogGate`. */
export class HeldGroups {
  readonly journal: DeferredJournal;
  #isHeld = true;
  readonly #groups: ReadonlySet<string>;
  readonly #parked: Envelope[] = [];

  constructor(storage: Journal, groups: readonly ResolvedGroup[]) {
    this.journal = new DeferredJournal(storage);
    this.#groups = new Set(groups.map(({ group }) => group.name));
  }

  /** Wraps an outbox so that it drops the messages of the groups until they are released. */
  isolate(outbox: Outbox): Outbox {
    return {
      push: (envelope) => {
        if (!this.#isHeld || !this.#groups.has(envelope.from.group)) outbox.push(envelope);
      },
      flush: () => outbox.flush(),
    };
  }

  /** Takes a message to a role that has not started. Only local ones are kept, since other nodes repeat theirs. Returns false once released. */
  park(envelope: Envelope): boolean {
    if (this.#isHeld && envelope.from.node === envelope.to.node && this.#parked.push(envelope) > MAX_PARKED_MESSAGES)
      this.#parked.splice(0, MAX_PARKED_MESSAGES / 2);
    return this.#isHeld;
  }

  /** Call once the journal is flushed, and all roles have been added. */
  release(system: ActorSystem): void {
    this.#isHeld = false;
    for (const envelope of this.#parked.splice(0)) system.deliverLocal(envelope);
  }
}
