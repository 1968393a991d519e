import { RefusedError } from '@synod/core';
import type { ActorMethod, RegisteredClass } from '../api/registered-class.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import { type ActorId, actorOf, classNameOf, isTask } from '../encoding/actor-id.js';
import type { StoredState } from '../encoding/state-format.js';
import type { OperationResult } from '../store/commands.js';
import type { StoredMessage } from '../store/message-table.js';
import { invocationOf, isCall, isRetry, type QueuedCall, type Work } from './work-queue.js';

/** The number of crashes after which a turn runs apart from other such turns, so that a further crash is not blamed on them. */
export const CRASHES_TO_ISOLATE = 2;
const MAX_CRASHES = 4;

/** Classifies the work of one actor, by this node's code and its replica. */
export class TurnPolicy {
  /** Undefined if this node's code does not have the actor's class. */
  readonly actorClass: RegisteredClass | undefined;
  /** True if the work is a task, which counts as async whatever its method is. */
  readonly isTask: boolean;

  constructor(
    private readonly context: RuntimeContext,
    private readonly actor: ActorId,
  ) {
    this.actorClass = context.options.classes.get(classNameOf(actor));
    this.isTask = isTask(actor);
  }

  methodOf(work: Work): ActorMethod | undefined {
    return this.actorClass?.methods.get(invocationOf(work).method);
  }

  /** Returns the reason why this node's code cannot run the work, if there is one. */
  checkCode(work: Work, stored: StoredState | undefined): RefusedError | undefined {
    const state = this.isTask ? this.context.replica.tables.actors.get(actorOf(this.actor)).state : stored;
    if (this.methodOf(work) !== undefined)
      return this.actorClass?.checkStateVersion(state, this.context.replica.tables.classes.get(this.actorClass.name));
    const method = `${classNameOf(this.actor)}.${invocationOf(work).method}`;
    return new RefusedError('NO_SUCH_METHOD', `no live node has the method ${method}. Deploy code that has it`);
  }

  /** Returns true if a host with other code could try the work. */
  hasOtherCode(work: Work): boolean {
    if (isCall(work)) return work.request.canMove === true;
    const { replica, options } = this.context;
    return replica.tables.hosts.ownerOf(this.actor, [...(work.unsupportedBy ?? []), options.code]) !== undefined;
  }

  isDue(message: StoredMessage): boolean {
    return this.context.replica.tables.queues.findDueMessage(this.actor, message) !== undefined;
  }

  /** Under a claim, the replica shows all outcomes from before the grant, and no other host can add one. */
  checkCallHasEnded({ request }: QueuedCall): Exclude<OperationResult, 'done' | 'conflict'> | undefined {
    const { tables } = this.context.replica;
    const ended = tables.checkCallHasEnded(request);
    if (typeof ended === 'object') return ended;
    // Without a claim in the log, the replica's time may be hours old, and makes a valid deadline look too distant.
    const isExpired = tables.version > 1 && ended === 'expired';
    return isExpired || tables.time > Math.min(request.startBy ?? request.expiresAt, request.expiresAt) ? 'expired' : undefined;
  }

  isFromEndedTask(work: Work): boolean {
    const fence = isCall(work) ? work.request.fence : undefined;
    return fence !== undefined && !this.context.replica.tables.queues.isCurrentStart(this.actor, fence);
  }

  /** Only a synchronous method may run on uncommitted or stale state. Any other may have effects outside the cluster. */
  isSynchronous(work: Work): boolean {
    return !this.isTask && this.context.asyncMethods.get(this.methodOf(work) as ActorMethod) === false;
  }

  /** Until its first run, a method that is not declared `async` counts neither as async nor as synchronous. */
  isAsync(work: Work): boolean {
    return this.isTask || isAsyncMethod(this.context, this.methodOf(work));
  }

  /**
   * Returns true if a turn may have run before, and may have crashed a host. A claim must then name it before it runs, so that the next
   * crash is counted.
   */
  isSuspect(work: Work): boolean {
    return isCall(work) ? isRetry(work) : work.reruns.length > 0 || work.dueAt <= this.context.replica.tables.hosts.suspectUntil;
  }

  /** Returns true if a kept claim cannot serve a turn. Any keyed call may be the retry of another caller's. */
  needsNewClaim(work: Work): boolean {
    return this.isSuspect(work) || (isCall(work) && work.idempotency !== undefined);
  }

  /** Returns the number of lost sessions for which a turn is blamed. Version 1 of the store does not count them. */
  crashesOf(work: Work): number {
    const { calls, hosts, version } = this.context.replica.tables;
    const record = isCall(work) ? isRetry(work) && calls.get(work.request) : work.reruns;
    return version > 1 && Array.isArray(record) ? hosts.countCrashes(record) : 0;
  }

  /** Returns an error if a turn must not run again. */
  checkCrashes(crashes: number): RefusedError | undefined {
    if (crashes < MAX_CRASHES) return undefined;
    const problem = `${MAX_CRASHES} processes crashed or hung during this turn`;
    return new RefusedError('TOO_MANY_RERUNS', `${problem}. Check whether the method loops forever or crashes its process`);
  }

  /** True if the replica shows a claim of another session on the actor. */
  get isClaimedElsewhere(): boolean {
    const { replica, store } = this.context;
    const { claims } = replica.tables.hosts;
    return claims.size > 0 && claims.get(this.actor)?.some(({ session }) => session !== store.session?.id) === true;
  }
}

export const isAsyncMethod = ({ asyncMethods }: RuntimeContext, method: ActorMethod | undefined): boolean =>
  method !== undefined && (method.isDeclaredAsync || asyncMethods.get(method) === true);

/** Returns true if a call or message names a method that is known to be async. */
export const invokesAsyncMethod = (context: RuntimeContext, { actor, method }: { actor: ActorId; method: string }): boolean =>
  isAsyncMethod(context, context.options.classes.get(classNameOf(actor))?.methods.get(method));
