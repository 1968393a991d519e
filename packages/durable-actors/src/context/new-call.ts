import type { RegisteredClass } from '../api/registered-class.js';
import type { ActorId } from '../encoding/actor-id.js';
import type { TaskFence } from '../store/commands.js';

export interface CallResolver {
  resolve(value: unknown): void;
  reject(error: Error): void;
}

export interface NewCall {
  readonly actorClass: RegisteredClass;
  readonly actor: ActorId;
  readonly method: string;
  readonly args: unknown[];
  /** Defined for a call from a task. */
  readonly fence?: TaskFence;
  /** Defined for a call from a task. While it returns true, the call has no deadline unless its outcome is in doubt. */
  readonly keepsWaiting?: () => boolean;
}
