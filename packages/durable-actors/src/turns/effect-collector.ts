import { createHash } from 'node:crypto';
import { isDate } from 'node:util/types';
import { ConfigurationError, RefusedError } from '@synod/core';
import { badOption, checkInteger, checkOptionNames, MAX_TIMEOUT_MS } from '../api/check-options.js';
import type { ActorClass, TurnEffectsAccess } from '../api/durable-actor.js';
import { checkKey, checkName, EXPIRE_HISTORY_METHOD, type RegisteredClass } from '../api/registered-class.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import { type ActorId, EXPIRY_MARK, TASK_MARK } from '../encoding/actor-id.js';
import { encodedSize } from '../encoding/format.js';
import { markPermanent } from '../encoding/permanent-error.js';
import { type EncodedValue, encodeValue, withTypesOf } from '../encoding/values.js';
import type { DeliverySettings, OutgoingMessage, TurnEffects } from '../store/commands.js';

interface EffectSource {
  readonly actor: ActorId;
  readonly turnId: string;
  readonly isTask: boolean;
  isRunning(): boolean;
  /** Throws `RefusedError` (`NOT_IN_TURN`) for an effect outside the method. */
  refuseEffect(): never;
  /** Fails the turn, and throws `RefusedError` (`LOST_WRITE`). `problem` describes what the method did. */
  refuseLoss(problem: string): never;
  /** Makes each further change of the state fail the turn. */
  closeState(problem: string): void;
}

/** Everything about a message, timer or task but its method and arguments. */
type Envelope = Pick<OutgoingMessage, 'actor' | 'delayMs' | 'dueAt'> & DeliverySettings & { readonly key?: string | undefined };

/** Max size of all effects of a turn besides its state, as a multiple of the max size of one value. The commit must fit into one frame. */
const MAX_EFFECT_VALUES = 4;
/** An upper bound on the bytes that a message adds to a commit, apart from its strings and settings. */
const MESSAGE_OVERHEAD_BYTES = 140;
const SETTINGS_OVERHEAD_BYTES = 140;
const MAX_DELAY_MS = 1000 * 365 * 86_400_000;
/** A delay from September 2001, read as a time, until 20 years from now is evidently a timestamp. As a delay, it exceeds 31 years. */
const MIN_TIMESTAMP_MS = 1e12;
const MAX_TIMESTAMP_LEAD_MS = 20 * 365 * 86_400_000;
const DEFAULT_TASK_TIMEOUT_MS = 600_000;
const MESSAGE_ID_CHARACTERS = 24;
const FAILURE_OPTIONS = ['onError', 'context', 'maxAttempts'];
const UNUSED_AFTER = 'called this.after(…) without a method, which sets no timer. Write this.after(ms, name).method(…)';
const UNUSED_TASK = 'called startTask(…) without a method, which starts nothing. Write this.ctx.startTask(name).method(…)';
const TASK_BEFORE_DELETION = 'started a task before deleteSelf(), which discards it. Start it after deleteSelf(), or send a message';
const STATE_AFTER_DELETION = 'changed its state after deleteSelf(), which discards the change. To reset a state, only assign it';
const ENTRY_AFTER_DELETION = 'appended to a history after deleteSelf(), which discards the entry. To clear a history, use trim(…)';

// The prefixes distinguish the kinds of names from each other, and from ids.
const timerKey = (name: unknown): string => `:${checkKey('the name of a timer', name)}`;
const taskKey = (name: unknown): string => TASK_MARK + checkName('the name of a task', name);
const expiryKey = (history: string): string => EXPIRY_MARK + history;

export const readOnlyTask = (problem: string): RefusedError =>
  markPermanent(
    new RefusedError('READ_ONLY_TASK', `${problem}, but a task cannot change its actor. Do that in a method, through ctx.call`),
  );

export const registeredClassOf = ({ options }: RuntimeContext, type: ActorClass): RegisteredClass => {
  for (const actorClass of options.classes.values()) if (actorClass.type === type) return actorClass;
  const message =
    typeof type === 'function'
      ? `${type.name} is not one of these durable actors. Add the class to the option actors`
      : `the actor class is of type ${typeof type}. Pass the class itself, as in this.send(Order, key)`;
  throw markPermanent(new ConfigurationError('BAD_ACTOR', message));
};

/** Validates and collects the messages, timers, tasks and cancellations of one turn. */
export class EffectCollector implements TurnEffectsAccess {
  /** An upper bound on the encoded size of the effects. */
  bytes = 0;
  readonly #effects: TurnEffects = { deletes: undefined, cancels: undefined, outgoing: undefined };
  #outgoingCount = 0;
  /** The stubs of named timers and tasks on which no method has been called, each with its problem. */
  readonly #unusedStubs = new Map<Envelope, string>();

  constructor(
    private readonly context: RuntimeContext,
    private readonly actorClass: RegisteredClass,
    private readonly source: EffectSource,
  ) {}

  /** Returns undefined if there are no effects. Throws if the method has created a named stub, and done nothing with it. */
  finish(): TurnEffects | undefined {
    for (const problem of this.#unusedStubs.values()) this.source.refuseLoss(problem);
    const { deletes, cancels, outgoing } = this.#effects;
    if (!deletes && cancels === undefined && !outgoing?.length) return undefined;
    const delayUntil = (dueAt: number): number => Math.max(0, dueAt - this.context.store.logTime);
    return {
      deletes,
      cancels,
      outgoing: outgoing?.map((each) => (each.dueAt === undefined ? each : { ...each, delayMs: delayUntil(each.dueAt) })),
    };
  }

  send(type: ActorClass, key: string, options: unknown): object {
    const recipient = registeredClassOf(this.context, type);
    const settings = this.#settingsOf('send', options, ['onResult']);
    return this.#createStub(recipient, undefined, { actor: recipient.actorId(key), delayMs: undefined, ...settings });
  }

  sendToSelf(options: unknown): object {
    const settings = this.#settingsOf('send', options, ['onResult']);
    return this.#createStub(this.actorClass, undefined, { actor: this.source.actor, delayMs: undefined, ...settings });
  }

  after(when: unknown, nameOrOptions: unknown): object {
    const isTime = when instanceof Date || isDate(when);
    const ms = isTime ? when.getTime() : when;
    if (typeof ms !== 'number' || !(ms <= MAX_DELAY_MS))
      throw badOption(`the delay of a timer is ${String(when)}. Pass a finite number of ms, or a Date`);
    if (when === ms && ms >= MIN_TIMESTAMP_MS && ms < this.context.store.logTime + MAX_TIMESTAMP_LEAD_MS)
      throw badOption(`the delay of a timer is ${ms} ms, which is a timestamp. Pass new Date(time) to set a timer for a time`);
    const options = typeof nameOrOptions === 'object' && nameOrOptions !== null ? (nameOrOptions as { name?: unknown }) : undefined;
    const name = options === undefined ? nameOrOptions : options.name;
    return this.#createStub(this.actorClass, name === undefined ? undefined : UNUSED_AFTER, {
      actor: this.source.actor,
      key: name === undefined ? undefined : timerKey(name),
      ...(isTime ? { delayMs: 0, dueAt: ms } : { delayMs: Math.max(0, Math.ceil(ms)) }),
      ...this.#settingsOf('after', options, ['name']),
    });
  }

  startTask(name: unknown, options: unknown = {}): object {
    const settings = this.#settingsOf('startTask', options, ['onResult', 'timeout']);
    const timeoutMs = checkInteger('timeout', (options as { timeout?: unknown }).timeout, 1, MAX_TIMEOUT_MS) ?? DEFAULT_TASK_TIMEOUT_MS;
    return this.#createStub(this.actorClass, UNUSED_TASK, {
      actor: this.source.actor,
      key: taskKey(name),
      delayMs: 0,
      timeoutMs,
      ...settings,
    });
  }

  /** Sets the timer that removes the old entries of a history. */
  expireHistoryAt(name: string, dueAt: number): void {
    this.#add({ actor: this.source.actor, key: expiryKey(name), delayMs: 0, dueAt }, EXPIRE_HISTORY_METHOD, [name]);
  }

  cancelTimer(name: unknown): void {
    this.#cancel(timerKey(name));
  }

  cancelTask(name: unknown): void {
    this.#cancel(taskKey(name));
  }

  deleteSelf(): void {
    this.reserve(0);
    if (this.#effects.outgoing?.some(({ timeoutMs }) => timeoutMs !== undefined)) this.source.refuseLoss(TASK_BEFORE_DELETION);
    this.#effects.outgoing = this.#effects.outgoing?.filter(({ delayMs }) => delayMs === undefined);
    this.#effects.deletes = true;
    this.source.closeState(STATE_AFTER_DELETION);
  }

  /** Checks that the turn may append an entry of this size. */
  reserveEntry(bytes: number): void {
    this.reserve(bytes);
    if (this.#effects.deletes) this.source.refuseLoss(ENTRY_AFTER_DELETION);
  }

  /** Returns true if the local replica has the timer that removes the old entries of a history, as pending or due. */
  isExpiryScheduled(history: string): boolean {
    const [{ timers, inboxes }, { actor }, key] = [this.context.replica.tables.queues, this.source, expiryKey(history)];
    return timers.get(actor, key) !== undefined || inboxes.forActor(actor).has(key);
  }

  /** Checks that the turn may have another effect of this size. */
  reserve(bytes: number): void {
    if (!this.source.isRunning()) this.source.refuseEffect();
    if (this.source.isTask) throw readOnlyTask(`a task of ${this.actorClass.name} tried to append, send, cancel, delete or set a timer`);
    const maxBytes = MAX_EFFECT_VALUES * this.context.maxValueBytes;
    if (this.bytes + bytes > maxBytes) {
      const problem = `the messages, timers and history entries of one turn are limited to ${maxBytes} bytes`;
      throw markPermanent(new RefusedError('TOO_LARGE', `${problem}. Continue in another turn`));
    }
    this.bytes += bytes;
  }

  /** Refuses an effect that version 1 of the store does not execute. */
  requireVersion2(): void {
    if (this.context.replica.tables.version > 1) return;
    throw new RefusedError(
      'NEWER_VERSION',
      'histories, callbacks and tasks need version 2 of the actor store. Start all members, so that it switches',
    );
  }

  #cancel(key: string): void {
    this.reserve(MESSAGE_OVERHEAD_BYTES + encodedSize(key));
    this.#effects.outgoing = this.#effects.outgoing?.filter((message) => message.key !== key);
    (this.#effects.cancels ??= []).push(key);
  }

  #settingsOf(subject: string, options: unknown, otherOptions: readonly string[]): DeliverySettings | undefined {
    if (options === undefined) return undefined;
    checkOptionNames(subject, options, [...otherOptions, ...FAILURE_OPTIONS]);
    const given = options as Record<string, unknown>;
    const [onResult, onError] = ['onResult', 'onError'].map((option) => {
      const method = given[option];
      if (method === undefined || this.actorClass.declares(method)) return method;
      throw badOption(`${option} is ${String(method)}. Pass the name of a method of ${this.actorClass.name}`);
    });
    const args = this.#encodeArguments(given.context === undefined ? [] : [given.context]);
    const callbacks = (onResult ?? onError) === undefined ? undefined : { onResult, onError, args };
    return { callbacks, maxAttempts: checkInteger('maxAttempts', given.maxAttempts, 1) };
  }

  /**
   * Returns a stub, and notes `problem` until the method uses it. A stub without a name has none, because it may serve a loop over an empty
   * list. A constructor may prepare stubs that only some methods use.
   */
  #createStub(recipient: RegisteredClass, problem: string | undefined, envelope: Envelope): object {
    if (problem !== undefined && this.source.isRunning()) this.#unusedStubs.set(envelope, problem);
    return recipient.createStub((method, args) => {
      this.#unusedStubs.delete(envelope);
      this.#add(envelope, method, args);
    });
  }

  #encodeArguments(values: unknown[]): EncodedValue {
    return withTypesOf(this.context.replica, () => encodeValue('arguments', values, this.context.maxValueBytes));
  }

  #add(envelope: Envelope, method: string, values: unknown[]): void {
    const { actor, key, callbacks, maxAttempts, timeoutMs, dueAt } = envelope;
    const args = this.#encodeArguments(values);
    const hasSettings = (callbacks ?? maxAttempts ?? timeoutMs) !== undefined;
    if (hasSettings) this.requireVersion2();
    const settingsBytes =
      hasSettings || dueAt !== undefined ? SETTINGS_OVERHEAD_BYTES + encodedSize(Object.values(callbacks ?? {}).join()) : 0;
    this.reserve(MESSAGE_OVERHEAD_BYTES + settingsBytes + encodedSize(actor + method + (key ?? '') + args));
    // A rerun derives the same id, even after a restore from a backup, so outside services can recognize the message's turn.
    const origin = JSON.stringify([this.source.turnId, this.#outgoingCount++, actor, method]);
    const id = createHash('sha256').update(origin).digest('hex').slice(0, MESSAGE_ID_CHARACTERS);
    (this.#effects.outgoing ??= []).push({ ...envelope, key: key ?? id, id, method, args });
  }
}
