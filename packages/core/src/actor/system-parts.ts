import type { SchedulerLike } from 'rxjs';
import type { NodeHeartbeat } from './actor.js';
import type { AddressBook } from './address.js';
import type { Journal } from './durability-gate.js';
import type { Envelope } from './envelope.js';
import type { Logger } from './logger.js';
import type { Meter } from './meter.js';
import type { Random } from './random.js';
import type { Tracer } from './tracer.js';
import type { WorkerActors } from './worker-actors.js';

/** Buffers the messages for other nodes. */
export interface Outbox {
  push(envelope: Envelope): void;
  /** Sends the buffered messages at the end of a turn, as one frame per peer. */
  flush(): void;
}

/** The dependencies of an `ActorSystem`. */
export interface SystemParts {
  readonly node: string;
  readonly generation: string;
  readonly addresses: AddressBook;
  readonly scheduler: SchedulerLike;
  readonly journal: Journal;
  /** The position of the next record in the journal. */
  readonly position: number;
  readonly outbox: Outbox;
  readonly random: Random;
  readonly logger: Logger;
  readonly wallClock: () => number;
  readonly tracer: Tracer;
  /** Returns the meter for the actors of a group. */
  readonly meterOf?: (group: string) => Meter;
  /** Called with the duration of each turn in ms. */
  readonly turned?: (ms: number) => void;
  /** Called before a handler that will probably block the thread, so that an outbox or journal that defers its work can do it now. */
  readonly beforeSlowHandler?: () => void;
  /** See `ActorContext.pulseOf`. */
  readonly pulseOf?: (node: string) => NodeHeartbeat | undefined;
  /** See `ActorContext.watchNodes`. */
  readonly watchNodes?: () => void;
  /** See `ActorContext.lostAt`. */
  readonly lostAt?: (node: string) => number | undefined;
  /** See `ActorContext.lag`. */
  readonly lag?: () => number;
  /** True if the outbox accepts messages for `EVERY_NODE`. */
  readonly broadcasts?: boolean;
  /** The node's actors in worker threads. Absent if all of its actors are in this system. */
  readonly elsewhere?: WorkerActors | undefined;
}
