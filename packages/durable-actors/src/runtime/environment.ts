import type { Logger, Meter, Random, ReplicatedClient } from '@synod/core';
import type { SchedulerLike } from 'rxjs';
import type { DurableActor } from '../durable-actor.js';
import type { ResolvedOptions } from '../options.js';
import type { RegisteredClass } from '../registered-class.js';
import type { ActorStore } from '../store/actor-store.js';
import type { Command, CommandResult } from '../store/commands.js';
import type { Answer, Query } from '../store/queries.js';

export const MAX_PENDING_BYTES = 128 * 1024 * 1024;

/** The other nodes, as the runtime sees them. All times are on the scheduler's clock. */
export interface ClusterView {
  members(): readonly string[];
  /** Returns true if this node can run actors, because it has a replica of the store and can submit commands. */
  isHost(): boolean;
  /** Sends a packet, which may be lost, duplicated or reordered. */
  send(node: string, packet: Uint8Array): void;
  lastHeartbeatAt(node: string): number | undefined;
  /** Returns when the connection to a node was last lost. */
  lostAt(node: string): number | undefined;
  /** Requests frequent heartbeats for the next second. */
  watchNodes(): void;
}

/**
 * Everything that the runtime needs from its node. The runtime uses no promise, clock or randomness of its own, so it also runs in the
 * simulator.
 */
export interface Environment {
  readonly self: string;
  readonly options: ResolvedOptions;
  readonly scheduler: SchedulerLike;
  readonly random: Random;
  readonly logger: Logger;
  readonly meter: Pick<Meter, 'count'> | undefined;
  readonly log: Pick<ReplicatedClient<Command, CommandResult, Query, Answer>, 'submit$' | 'query$'>;
  /** The local copy of the store. It is up to date only on a host. */
  readonly replica: ActorStore;
  readonly cluster: ClusterView;
  /** Max encoded size of a state, of arguments and of a result. */
  readonly maxValueBytes: number;
  /** Max memory of the calls that this node has made, and of the calls that wait for its actors. */
  readonly maxPendingBytes: number;
  wallClock(): number;
  /** Creates an instance, with its services. */
  createActor(actorClass: RegisteredClass): DurableActor;
}
