import { distinctUntilKeyChanged, Observable } from 'rxjs';
import type { ActorId } from '../encoding/actor-id.js';
import type { StateRecord } from '../state/committed-state.js';
import type { ActorAnswer } from '../store/queries.js';
import type { ActorUpdate } from '../wire/packets.js';
import type { ActorFeeds } from './actor-feeds.js';

/** One record for all subscribers that receive an update, so that its state is decoded once. */
const records = new WeakMap<ActorUpdate, StateRecord>();

const recordOf = (update: ActorUpdate, classRecord: StateRecord['classRecord']): StateRecord =>
  records.getOrInsertComputed(update, () => ({ actor: update.actor, state: update.record?.state, classRecord }));

/** Emits an actor's record now, and whenever its state has changed. It never goes back, but may skip states. */
export const stateStream$ = (feeds: ActorFeeds, actor: ActorId, timeoutMs: number | undefined): Observable<StateRecord> =>
  new Observable<StateRecord>((subscriber) => {
    /** The number of commands that the last emitted record reflects. Undefined during the first read. */
    let appliedCommands: number | undefined;
    /** The newest update that has arrived during the read. */
    let deferred: ActorUpdate | undefined;
    let classRecord: StateRecord['classRecord'];

    const onUpdate = (update: ActorUpdate): void => {
      if (update.record === undefined) return;
      if (appliedCommands === undefined) deferred = update.appliedCommands >= (deferred?.appliedCommands ?? 0) ? update : deferred;
      else if (update.appliedCommands > appliedCommands) {
        appliedCommands = update.appliedCommands;
        subscriber.next(recordOf(update, classRecord));
      }
    };
    const onRead = (answer: ActorAnswer | null): void => {
      appliedCommands = answer?.appliedCommands ?? 0;
      classRecord = answer?.classRecord;
      subscriber.next(answer as ActorAnswer);
      if (deferred !== undefined) onUpdate(deferred);
      deferred = undefined;
    };
    const error = (cause: unknown): void => subscriber.error(cause);

    subscriber.add(feeds.watch$(actor, true, timeoutMs).subscribe({ next: onUpdate, error, complete: () => subscriber.complete() }));
    subscriber.add(feeds.read$(['actor', actor, null]).subscribe({ next: onRead, error }));
  }).pipe(distinctUntilKeyChanged('state'));
