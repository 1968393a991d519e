import { randomUUID } from 'node:crypto';
import type { Random, WallClock } from '@synod/core';
import type { SchedulerLike } from 'rxjs';
import type { Database } from '../database.js';
import type { WriterId } from './turn.js';

/** What a client takes from the node of its replica. */
export interface NodeServices {
  readonly node: string;
  readonly scheduler: SchedulerLike;
  readonly clock: WallClock;
  readonly random: Random;
}

/** Weak, because a replica in memory is not notified when its node stops. */
const replicas = new Map<WriterId, WeakRef<LocalReplica>>();
const collected = new FinalizationRegistry<WriterId>((id) => replicas.delete(id));

/** The replica of a node, as the client in the same thread uses it. The client finds it by the id that the barrier query returns. */
export class LocalReplica {
  readonly id: WriterId;
  /** The log time of the last command. */
  time = 0;
  /** Called during a slot, when the turn may have changed. */
  onChange: () => void = () => {};

  /** `database` throws `StoppedError` once the node has ended. */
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
