import { decodeArguments, decodeError, decodeResult, isSuccess } from '../../../../packages/durable-actors/dist/encoding/outcome.js';
import type { Commit, TaskFence } from '../../../../packages/durable-actors/dist/store/commands.js';
import type { MessageQueues } from '../../../../packages/durable-actors/dist/store/message-queues.js';
import type { StoredMessage } from '../../../../packages/durable-actors/dist/store/message-table.js';
import { entriesOf } from './committed-histories.js';
import type { Reporter, RoomInvariant } from './reporter.js';
import type { CallbackName, RoomEvent } from './room.js';

/** A message or task that a room has created. */
interface Request extends Extract<RoomEvent, { kind: 'request' }> {
  readonly room: string;
  /** Increases with each request. */
  readonly order: number;
  /** True for a self-message that a deletion from outside has ended. */
  isDropped?: true;
  /** The attempt of a task's last start. */
  attempt: number;
  /** True if that start has not committed an outcome. */
  isRunning: boolean;
  /** The reason why the request may no longer change its room. */
  revoked?: 'cancelled' | 'replaced' | 'deleted';
  /** The callback and argument that correspond to the request's last attempt. */
  end?: { readonly callback: CallbackName; readonly value: unknown };
  /** True once its callback has taken effect, or has become a dead letter. */
  isAnswered: boolean;
}

const CALLBACK_SUFFIX = '-callback';

const awaitsCallback = ({ end, callbacks, revoked, isAnswered }: Request): boolean =>
  end !== undefined && callbacks.includes(end.callback) && revoked === undefined && !isAnswered;

/** A deletion by the room itself revokes only the callback of a self-message. */
const awaitsEnd = ({ isToSelf, isDropped, revoked }: Request): boolean => (isToSelf ? !isDropped : revoked === undefined);

const describe = ({ task, request, room }: Request): string => `${task === undefined ? 'message' : 'task'} ${request} of ${room}`;
const invariantOf = ({ task }: Request): RoomInvariant => (task === undefined ? 'ActorCallbackOnce' : 'ActorTaskFenced');

/** Follows the messages and tasks of rooms through the log, and checks each change that they make to their rooms. */
export class RequestChecker {
  readonly #requests = new Map<string, Request>();
  readonly #byMessageId = new Map<string, Request>();
  readonly #existingRooms = new Set<string>();
  /** The requests that the current command has ended. */
  #ended: Request[] = [];

  constructor(private readonly reporter: Reporter) {}

  /** Describes the requests that have not ended, or whose callbacks have not taken effect. */
  get backlog(): string[] {
    return [...this.#requests.values()]
      .filter((request) => (request.end === undefined ? awaitsEnd(request) : awaitsCallback(request)))
      .map((request) => `${describe(request)} ${request.end === undefined ? 'has not ended' : 'has had no callback'}`);
  }

  onTaskStart({ id, attempt }: TaskFence, crashes: number): void {
    const request = this.#byMessageId.get(id) as Request;
    if (crashes > 1) this.reporter.count('a task starts again after repeated crashes');
    if (request.revoked !== undefined) this.#report('ActorTaskFenced', request, `starts although it was ${request.revoked}`);
    if (attempt !== request.attempt + 1) this.#report('ActorTaskFenced', request, `starts attempt ${attempt} after ${request.attempt}`);
    if (request.isRunning) this.reporter.count('a task starts again after the loss of its claim');
    [request.attempt, request.isRunning] = [attempt, true];
  }

  onRefusedCall({ id, attempt }: TaskFence): void {
    const request = this.#byMessageId.get(id) as Request;
    if (request.revoked !== undefined) this.reporter.count(`a call of a ${request.revoked} task is refused`);
    else if (attempt < request.attempt) this.reporter.count('a call of a superseded start is refused');
  }

  /** `attempt` is defined for the commit of a task, and is the attempt that was started under the commit's claim. */
  onCommit(commit: Commit, attempt: number | undefined): void {
    const { actor, deletes, histories = [], outgoing = [] } = commit;
    this.#onAttemptEnd(commit, attempt);
    if (deletes) {
      this.#existingRooms.delete(actor);
      this.#revoke(actor, undefined, 'deleted');
      if (commit.endsSelfMessages) this.#dropSelfMessages(actor);
    }
    for (const entry of histories.flatMap(entriesOf)) this.#onEvent(actor, entry);
    for (const message of outgoing) {
      const request = this.#requests.get(decodeArguments(message)[0] as string);
      if (request !== undefined) this.#byMessageId.set(message.id, request);
    }
  }

  /** Checks that the command has enqueued exactly the callbacks that are due. */
  onCommandEnd(queues: MessageQueues): void {
    for (const request of this.#ended) {
      const callbacks = [
        ...queues.select(request.room, (each) => each.outcome !== undefined && decodeArguments(each)[1] === request.request),
      ];
      if (callbacks.length !== Number(awaitsCallback(request)))
        this.#report(
          'ActorCallbackOnce',
          request,
          `has ended with ${callbacks.length} callbacks (${request.revoked ?? 'its sender exists'})`,
        );
      if (request.isToSelf && callbacks[0] !== undefined) this.#checkPlace(request, callbacks[0], queues);
    }
    this.#ended = [];
  }

  /** No callback is appended, because a room's `work` sends no messages. See `isAnsweredInPlace`. */
  #checkPlace(request: Request, callback: StoredMessage, queues: MessageQueues): void {
    const isLater = ({ id }: StoredMessage): boolean => Number(this.#byMessageId.get(id)?.order) > request.order;
    const [first, second] = queues.select(request.room, (each) => each === callback || (each.sender === request.room && isLater(each)));
    if (first !== callback) this.#report('ActorSelfMessages', request, 'has its callback behind a later message');
    else if (second !== undefined) this.reporter.count('a callback precedes later self-messages');
  }

  #dropSelfMessages(room: string): void {
    for (const request of this.#requests.values()) {
      if (request.room !== room || !request.isToSelf || request.end !== undefined) continue;
      this.reporter.count('a deletion ends a pending self-message');
      request.isDropped = true;
    }
  }

  #onAttemptEnd({ message, outcome, retryInMs }: Commit, attempt: number | undefined): void {
    if (message === undefined) return;
    const isLast = isSuccess(outcome) || retryInMs === undefined;
    const request = this.#byMessageId.get(message.id.replace(CALLBACK_SUFFIX, ''));
    if (request === undefined) return;
    if (message.id.endsWith(CALLBACK_SUFFIX)) return void (request.isAnswered ||= isLast && !isSuccess(outcome));
    if (request.isDropped) this.#report('ActorSelfMessages', request, 'runs after a deletion from outside');
    else if (request.isToSelf && request.revoked !== undefined) this.reporter.count('a self-message outlives deleteSelf');
    if (attempt !== undefined && attempt !== request.attempt)
      this.#report('ActorTaskFenced', request, `commits the outcome of attempt ${attempt} after attempt ${request.attempt} has started`);
    request.isRunning = false;
    if (!isLast || request.end !== undefined) return;
    request.end = isSuccess(outcome)
      ? { callback: 'onResult', value: decodeResult(outcome) }
      : { callback: 'onError', value: decodeError(outcome).message };
    this.#ended.push(request);
    if (request.revoked === 'deleted' && this.#existingRooms.has(request.room))
      this.reporter.count('a request outlives its sender, which exists again');
  }

  #onEvent(room: string, event: RoomEvent): void {
    this.#existingRooms.add(room);
    if (event.kind === 'cancel') this.#revoke(room, event.task, 'cancelled');
    else if (event.kind === 'request') {
      if (event.task !== undefined) this.#revoke(room, event.task, 'replaced');
      this.#requests.set(event.request, { ...event, room, order: this.#requests.size, attempt: 0, isRunning: false, isAnswered: false });
    } else if (event.kind !== 'post') {
      const request = this.#requests.get(event.request) as Request;
      if (request.revoked !== undefined)
        this.#report(invariantOf(request), request, `adds a ${event.kind} although it was ${request.revoked}`);
      if (event.kind === 'callback') this.#onCallback(request, event);
      else if (request.end !== undefined) this.#report('ActorTaskFenced', request, 'adds a chunk after its end');
      else if (event.attempt !== request.attempt)
        this.#report('ActorTaskFenced', request, `adds a chunk of attempt ${event.attempt} during attempt ${request.attempt}`);
    }
  }

  #onCallback(request: Request, { callback, value }: Extract<RoomEvent, { kind: 'callback' }>): void {
    const { end, isAnswered } = request;
    if (isAnswered) this.#report('ActorCallbackOnce', request, 'has a second callback');
    if (end?.callback !== callback || end.value !== value)
      this.#report('ActorCallbackOnce', request, `calls ${callback} with ${value}, but its end is ${JSON.stringify(end)}`);
    request.isAnswered = true;
    this.reporter.count(callback === 'onResult' ? 'a request ends with a result' : 'a request ends with an error');
  }

  /** Revokes a room's task of this name, or else all its requests. */
  #revoke(room: string, task: string | undefined, reason: NonNullable<Request['revoked']>): void {
    for (const request of this.#requests.values()) {
      if (request.room !== room || (task !== undefined && request.task !== task)) continue;
      if (task !== undefined && awaitsCallback(request)) this.reporter.count('the callback of a task is removed');
      request.revoked ??= reason;
    }
  }

  #report(invariant: RoomInvariant, request: Request, problem: string): void {
    this.reporter.report(invariant, `${describe(request)} ${problem}`);
  }
}
