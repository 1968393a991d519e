import type { NodeParts } from '@synod/core/simulation';
import { type ActorClass, type ActorError, actorContext, DurableActor, FinalError, type History, history } from '@synod/durable-actors';
import { concatMap, map, type Observable, range, takeLast, tap, timer } from 'rxjs';

export const ROOM_KEYS = ['p', 'q'];
export const HISTORY_NAMES = ['events', 'notes'] as const;
export const TASK_NAMES = ['answer', 'summary'];
export const AUDIT_ROUND_MS = 200;

/** Low enough that a subscriber that is away for a second or two misses entries. */
const MAX_EVENTS = 24;
const MAX_NOTE_AGE_MS = 1500;
const MAX_CHUNKS = 8;
/** A task with this many chunks usually outlasts its first probation. */
const LONG_TASK_CHUNKS = 36;
const MAX_CHUNK_INTERVAL_MS = 150;
const MAX_SLOW_TURN_MS = 150;

export type CallbackName = 'onResult' | 'onError';

/** The cause of an entry. `request` identifies a message or task, and `task` is the name of a task. */
export type RoomEvent =
  | { readonly kind: 'post' }
  | {
      readonly kind: 'request';
      readonly request: string;
      readonly callbacks: readonly CallbackName[];
      readonly task?: string;
      readonly isToSelf?: true;
    }
  | { readonly kind: 'cancel'; readonly task: string }
  | { readonly kind: 'chunk'; readonly request: string; readonly attempt: number }
  | { readonly kind: 'callback'; readonly request: string; readonly callback: CallbackName; readonly value: string };

/** `stamp` is unique to the run of the turn that appended the entry. */
export type RoomEntry = RoomEvent & { readonly stamp: string };

export interface ChatRoom extends DurableActor {
  readonly events: History<RoomEntry>;
  readonly notes: History<RoomEntry>;
  post(): void;
  trim(): void;
  close(): void;
  order(): void;
  plan(): void;
  ask(): void;
  stop(): void;
  pause(): Observable<unknown>;
}

/** Every change of a room appends an entry that names its cause. Every method is non-deterministic, so that two runs of one turn differ. */
export const roomClassesOn = ({ id, incarnation, random, scheduler }: NodeParts): { Room: ActorClass<ChatRoom>; Supplier: ActorClass } => {
  let stamps = 0;
  const newStamp = (): string => `${id}.${incarnation}.${++stamps}`;
  const slowly = <Result>(work: () => Result): Observable<Result> => timer(random.between(1, MAX_SLOW_TURN_MS), scheduler).pipe(map(work));
  const drawOutcome = (): string => {
    if (random.chance(200)) throw new FinalError(newStamp());
    if (random.chance(400)) throw new Error(newStamp());
    return newStamp();
  };

  class Supplier extends DurableActor {
    state = { deliveries: 0 };

    deliver(_request: string): string {
      this.state.deliveries++;
      return drawOutcome();
    }

    deliverSlowly(request: string): Observable<string> {
      return slowly(() => this.deliver(request));
    }
  }

  class Room extends DurableActor {
    state = {};
    readonly events = history<RoomEntry>(this, 'events', { maxEntries: MAX_EVENTS });
    readonly notes = history<RoomEntry>(this, 'notes', { maxAge: MAX_NOTE_AGE_MS });
    readonly ctx = actorContext(this);

    post(): void {
      for (let i = random.between(1, 3); i > 0; i--) random.pick([this.events, this.notes]).append({ kind: 'post', stamp: newStamp() });
    }

    trim(): void {
      this.events.trim(this.events.next - random.between(0, 4));
    }

    close(): void {
      this.deleteSelf();
    }

    order(): void {
      const request = newStamp();
      const callbacks = random.chance(750) ? (['onResult', 'onError'] as const) : [random.pick(['onResult', 'onError'] as const)];
      const options = { ...Object.fromEntries(callbacks.map((name) => [name, name])), context: request, maxAttempts: random.between(1, 3) };
      this.#record({ kind: 'request', request, callbacks });
      this.send(Supplier, this.key, options)[random.pick(['deliver', 'deliverSlowly'] as const)](request);
    }

    plan(): void {
      for (let i = random.between(1, 3); i > 0; i--) {
        const request = newStamp();
        this.#record({ kind: 'request', request, callbacks: ['onResult', 'onError'], isToSelf: true });
        const room = this.ctx.send({ onResult: 'onResult', onError: 'onError', context: request, maxAttempts: 3 });
        room[random.pick(['work', 'workSlowly'] as const)](request);
      }
    }

    work(_request: string): string {
      return drawOutcome();
    }

    workSlowly(request: string): Observable<string> {
      return slowly(() => this.work(request));
    }

    ask(): void {
      const [request, task] = [newStamp(), random.pick(TASK_NAMES)];
      const timeout = random.pick([300, 5000]);
      this.#record({ kind: 'request', request, callbacks: ['onResult', 'onError'], task });
      this.ctx.startTask(task, { onResult: 'onResult', onError: 'onError', context: request, maxAttempts: 3, timeout }).generate(request);
    }

    stop(): void {
      const task = random.pick(TASK_NAMES);
      this.#record({ kind: 'cancel', task });
      this.ctx.cancelTask(task);
    }

    /** Does not wait for its calls, so it needs no `simulateAsync`, and some of them are still in flight when it returns. */
    generate(request: string): Observable<string> {
      const { attempt, call } = this.ctx;
      return range(0, attempt < 4 && random.chance(150) ? LONG_TASK_CHUNKS : random.between(2, MAX_CHUNKS)).pipe(
        concatMap(() => timer(random.between(1, MAX_CHUNK_INTERVAL_MS), scheduler)),
        tap(() => void (random.chance(200) ? call.addChunkSlowly(request, attempt) : call.addChunk(request, attempt))),
        takeLast(1),
        map(drawOutcome),
      );
    }

    addChunk(request: string, attempt: number): void {
      this.#record({ kind: 'chunk', request, attempt });
    }

    addChunkSlowly(request: string, attempt: number): Observable<void> {
      return slowly(() => this.addChunk(request, attempt));
    }

    onResult(value: string, request: string): void {
      this.#receive('onResult', value, request);
    }

    onError({ message }: ActorError, request: string): void {
      this.#receive('onError', message, request);
    }

    pause(): Observable<unknown> {
      return timer(AUDIT_ROUND_MS, scheduler);
    }

    #receive(callback: CallbackName, value: string, request: string): void {
      this.#record({ kind: 'callback', request, callback, value });
      // A callback that waits for its next attempt may be overtaken by a cancellation.
      if (random.chance(350)) throw new Error('not now');
    }

    #record(event: RoomEvent): void {
      this.events.append({ ...event, stamp: newStamp() });
    }
  }

  return { Room, Supplier };
};
