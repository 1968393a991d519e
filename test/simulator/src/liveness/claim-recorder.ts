import type { Liveness, World } from '@synod/core/simulation';
import type { ActorStore } from '../../../../packages/durable-actors/dist/store/actor-store.js';

type Lease = NonNullable<Liveness['leases']>[number];

/** Records which host claims which actor, and when. Even a synchronous method needs a claim after a retry or a conflict. */
export class ClaimRecorder {
  readonly leases: Lease[] = [];
  /** Provides the time of the history, from which the nodes' clocks differ. */
  world: World | undefined;
  /** The positions in `leases` of the current claims, by session and id. */
  #current = new Map<string, number>();
  /** The progress of the most advanced replica. */
  #newest = { appliedCommands: 0, time: 0 };

  /** Follows a replica while it executes the log. */
  observeReplica(store: ActorStore): void {
    const [apply, advance] = [store.apply.bind(store), store.advance.bind(store)];
    store.apply = (command, at) => {
      const result = apply(command, at);
      this.#record(store);
      return result;
    };
    store.advance = (time) => {
      advance(time);
      this.#record(store);
    };
  }

  #record({ tables: { appliedCommands, time, hosts } }: ActorStore): void {
    if (appliedCommands < this.#newest.appliedCommands || time < this.#newest.time) return;
    this.#newest = { appliedCommands, time };
    const now = this.world?.now() ?? 0;
    const before = this.#current;
    this.#current = new Map();
    for (const { session, id, actor } of hosts.allClaims()) {
      const { node: holder = '', leaseMs = 0 } = hosts.sessions.get(session) ?? {};
      const lease = { key: actor.slice(actor.indexOf('/') + 1), holder, leaseMs, startMs: now, endMs: Number.POSITIVE_INFINITY };
      this.#current.set(`${session} ${id}`, before.get(`${session} ${id}`) ?? this.leases.push(lease) - 1);
    }
    for (const [claim, index] of before)
      if (!this.#current.has(claim)) this.leases[index] = { ...(this.leases[index] as Lease), endMs: now };
  }
}
