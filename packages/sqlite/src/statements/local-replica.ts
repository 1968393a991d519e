import { randomUUID } from 'node:crypto';
import type { Random, WallClock } from '@synod/core';
import type { SchedulerLike } from 'rxjs';
import type { Database } from '../database.js';
import type { WriterId } from './write-turn.js';

/** The services that a client uses from its replica's node. */
export interface NodeServices {
  readonly node: string;
  readonly scheduler: SchedulerLike;
  readonly clock: WallClock;
  readonly random: Random;
}

/** The replicas in this thread, by id. The references are weak, because an in-memory replica is not notified when its node stops. */
const replicas = new Map<WriterId, WeakRef<LocalReplica>>();
const collected = new FinalizationRegistry<WriterId>((id) => replicas.delete(id));

/** Gives a client direct access to its node's replica in the same thread. The client finds it by the id that the barrier query returns. */
export class LocalReplica {
  readonly id: WriterId;
  /** The log time of the last command. */
  time = 0;
  /** Called while a slot is being applied, whenever the turn may have changed. */
  onChange: () => void = () => {};

  /** `database` throws `StoppedError` once the node has stopped. */
  constructor(
    readonly services: NodeServices,
    readonly database: () => Database,
  ) {
    this.id = `${services.node} ${randomUUID().slice(-12)}`;
    replicas.set(this.id, new WeakRef(this));
    collected.register(this, this.id);
  }

  static find(id: unknown): LocalReplica | undefined {
    return replicas.get(id as WriterId)?.deref();
  }
}
