import { randomUUID } from 'node:crypto';
import type { Random, WallClock } from '@synod/core';
import type { SchedulerLike } from 'rxjs';
import type { Database } from '../database.js';
import { SqlProcessPool } from './sql-process-pool.js';
import type { WriterId } from './write-turn-state.js';

/** The id, scheduler, clock and RNG of the node that hosts a replica, for use by that node's SQL client. */
export interface NodeServices {
  readonly node: string;
  readonly scheduler: SchedulerLike;
  readonly clock: WallClock;
  readonly random: Random;
}

/** The replicas in this thread, by id. The references are weak, because an in-memory replica is not notified when its node stops. */
const replicas = new Map<WriterId, WeakRef<LocalReplica>>();
const collected = new FinalizationRegistry<WriterId>((id) => replicas.delete(id));

/**
 * Gives a SQL client direct access to its node's replica in the same thread. The client looks it up by the id that the replica returns for
 * the `BARRIER` query.
 */
export class LocalReplica {
  readonly id: WriterId;
  readonly processes: SqlProcessPool;
  /** The timestamp that the log assigned to the last applied command. */
  time = 0;
  /** Called whenever the write turn may have changed hands, for example while a slot is being applied. */
  onChange: () => void = () => {};

  /** `database` returns the replica's current database, and throws `StoppedError` once the node has stopped. */
  constructor(
    readonly services: NodeServices,
    readonly database: () => Database,
    warn: (message: string) => void,
  ) {
    this.processes = new SqlProcessPool(services.scheduler, warn);
    this.id = `${services.node} ${randomUUID().slice(-12)}`;
    replicas.set(this.id, new WeakRef(this));
    collected.register(this, this.id);
  }

  static find(id: unknown): LocalReplica | undefined {
    return replicas.get(id as WriterId)?.deref();
  }
}
