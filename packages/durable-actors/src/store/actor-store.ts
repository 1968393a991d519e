import { type At, RefusedError, type Restoring, type StateMachine } from '@synod/core';
import type { ActorId } from '../actor-id.js';
import { versionedJsonCodec } from '../format.js';
import { type EncodedOutcome, encodeFailure, isSuccess } from '../outcome.js';
import { sizeOfActor } from './actor-table.js';
import { commandCodec } from './command-codec.js';
import {
  type CallId,
  type Command,
  type CommandResult,
  type Commit,
  isAllowedWhenFull,
  type MessageId,
  type Operation,
  type OperationResult,
} from './commands.js';
import { sizeOfMessage } from './message-table.js';
import { type Answer, type Query, runQuery } from './queries.js';
import { emptyTables, restoreChunk, snapshotOf } from './snapshot.js';

/** Receives hints from the local replica while it executes the log. It must only take note of them. */
export interface StoreObserver {
  onCommit(commit: Commit): void;
  /** The actor's inbox may have a new message to deliver. */
  onInboxChange(actor: ActorId): void;
  /** A snapshot has replaced the whole state. */
  onSnapshotRestore(): void;
  /** Returns true while a stream of an actor's state waits for `onCommit`. */
  hasWatchers(): boolean;
}

/** Max time for which a call's outcome is kept. A caller that asks for more has a wrong clock. */
export const MAX_CALL_LIFETIME_MS = 7_200_000;
/** Max number of processes that may rerun one turn. If none of them finishes it, the turn probably hangs or crashes its process. */
export const MAX_RERUNS = 3;
/** Min time that the last rerun of a message gets to finish. Nodes that disagree about the owner may all start one at the same moment. */
const RERUN_GRACE_MS = 5000;

const TOO_MANY_RERUNS = encodeFailure(
  new RefusedError(
    'TOO_MANY_RERUNS',
    `${MAX_RERUNS} processes ran this turn again and none finished it. Check whether the method loops forever or crashes its process`,
  ),
);

/** The state machine behind durable actors. It runs no application code and never throws: it validates and stores the effects of turns. */
export class ActorStore implements StateMachine<Command, CommandResult, Query, Answer> {
  readonly codecs = { command: commandCodec, query: versionedJsonCodec<Query>(), answer: versionedJsonCodec<Answer>() };
  readonly resultsAreOwn = true;
  observer: StoreObserver | undefined;
  readonly #onInboxChange = (actor: ActorId): void => this.observer?.onInboxChange(actor);
  /** The replicated state. Only this class may change it. */
  tables = emptyTables(this.#onInboxChange);

  apply(command: Command, { time }: At): CommandResult {
    const { tables } = this;
    tables.time = time;
    tables.calls.expire(time);
    tables.actors.purgeTombstones(time, command.operations.length);
    return [time, ++tables.appliedCommands, command.operations.map((operation) => this.#applyOperation(operation, command, time))];
  }

  removes({ operations }: Command): boolean {
    return operations.every(isAllowedWhenFull);
  }

  /** Owners find messages and due timers in their own replicas, which therefore must not defer execution. */
  isObserved(): boolean {
    const { inboxes, timers } = this.tables.queues;
    return inboxes.size + timers.size > 0 || this.observer?.hasWatchers() === true;
  }

  query(query: Query): Answer {
    return runQuery(this.tables, query);
  }

  deadline(): number | undefined {
    return this.tables.queues.peekNextDue()?.dueAt;
  }

  advance(time: number): void {
    this.tables.time = time;
    this.tables.queues.fireDueTimers(time);
  }

  snapshot(): Iterable<Uint8Array> {
    return snapshotOf(this.tables);
  }

  restoring(): Restoring {
    const tables = emptyTables(this.#onInboxChange);
    return {
      add: (chunk) => restoreChunk(tables, chunk),
      finish: () => {
        this.tables = tables;
        this.observer?.onSnapshotRestore();
      },
    };
  }

  restore(chunks: Iterable<Uint8Array>): void {
    const restoring = this.restoring();
    for (const chunk of chunks) restoring.add(chunk);
    restoring.finish();
  }

  #applyOperation(operation: Operation, command: Command, time: number): OperationResult {
    switch (operation.kind) {
      case 'commit':
        return (operation.call && this.#rejectFinishedCall(operation.call, time)) ?? this.#commit(operation, command, time);
      case 'recordCallRerun':
        return this.#rejectFinishedCall(operation.call, time) ?? this.#recordCallRerun(operation.call, operation.processId);
      case 'recordMessageRerun':
        return this.#recordMessageRerun(operation.actor, operation.message, operation.processId, time);
      case 'removeDeadLetter':
        return this.tables.queues.removeDeadLetter(operation.id, operation.requeues, time) ? 'done' : 'conflict';
    }
  }

  /** Returns the result for a call that must not run again, because it has an outcome or has expired. */
  #rejectFinishedCall(call: CallId, time: number): OperationResult | undefined {
    const record = this.tables.calls.get(call);
    // Spec rule "commit: the call has no recorded outcome"
    if (typeof record === 'string') return { outcome: record };
    // Spec rule "commit: the call has not expired"
    return time > call.expiresAt || call.expiresAt > time + MAX_CALL_LIFETIME_MS ? 'expired' : undefined;
  }

  #commit(commit: Commit, command: Command, time: number): OperationResult {
    const { actors, calls, queues } = this.tables;
    const { actor, base, writer, call } = commit;
    // Spec rule "commit: the revision is current"
    // Spec rule "commit: the writer is current"
    if (!actors.isCurrent(actor, base)) return 'conflict';
    const message = commit.message && queues.findDueMessage(actor, commit.message);
    // A timer may have been cancelled or replaced after it fired.
    if (commit.message !== undefined && (message === undefined || !queues.isFirstOfSender(message))) return 'conflict';

    const stored = actors.get(actor).state;
    const state = commit.state ?? (commit.deletes ? undefined : stored);
    const growth = sizeOfActor(actor, state) - sizeOfActor(actor, stored) - (message ? sizeOfMessage(message) : 0);
    const refusal = this.#checkLimits(commit, command, growth);
    const outcome: EncodedOutcome = refusal === undefined ? commit.outcome : encodeFailure(refusal);
    if (call !== undefined) calls.set(call, outcome);
    if (message !== undefined && isSuccess(outcome)) queues.removeFromInbox(message);
    else if (message !== undefined) queues.retryOrDeadLetter({ ...message, reruns: [] }, outcome, commit.retryInMs, time);
    if (refusal !== undefined) return { outcome };

    actors.writeCommitted({ actor, writer, revision: base.revision + 1, state }, time);
    if (commit.deletes) queues.cancelAllTimers(actor);
    if (commit.cancels) for (const key of commit.cancels) queues.cancelTimer(actor, key);
    if (commit.outgoing) for (const outgoing of commit.outgoing) queues.enqueue(actor, outgoing, time);
    this.observer?.onCommit(commit);
    return 'done';
  }

  /** `growth` is the number of bytes that the commit adds, apart from its messages and timers. */
  #checkLimits({ actor: sender, message, outgoing = [] }: Commit, limits: Command, growth: number): RefusedError | undefined {
    const { actors, queues } = this.tables;
    const { maxInboxMessages, maxStoredBytes } = limits;
    let added = growth;
    let inboxSizes: Map<ActorId, number> | undefined;
    for (const each of outgoing) {
      const { actor, key, delayMs } = each;
      const replaced = queues.timers.forActor(actor).get(key);
      added += sizeOfMessage(each) - (replaced ? sizeOfMessage(replaced) : 0);
      if (delayMs !== undefined) continue;
      inboxSizes ??= new Map();
      const consumed = message !== undefined && actor === sender ? 1 : 0;
      const size = (inboxSizes.get(actor) ?? queues.inboxes.forActor(actor).size - consumed) + 1;
      inboxSizes.set(actor, size);
      if (size > maxInboxMessages)
        return new RefusedError('INBOX_FULL', `the inbox of ${actor} is limited to ${maxInboxMessages} messages. Try again later`);
    }
    if (added <= 0 || actors.bytes + queues.bytes + added <= maxStoredBytes) return undefined;
    return new RefusedError('STORE_FULL', `the actors are limited to ${maxStoredBytes} bytes. Delete actors, or raise maxStoredBytes`);
  }

  #recordCallRerun(call: CallId, processId: string): OperationResult {
    const { calls } = this.tables;
    const reruns = withRerun((calls.get(call) as readonly string[] | undefined) ?? [], processId);
    calls.set(call, reruns ?? TOO_MANY_RERUNS);
    return reruns === undefined ? { outcome: TOO_MANY_RERUNS } : 'done';
  }

  #recordMessageRerun(actor: ActorId, id: MessageId, processId: string, time: number): OperationResult {
    const { queues } = this.tables;
    const message = queues.findDueMessage(actor, id);
    if (message === undefined) return 'conflict';
    const reruns = withRerun(message.reruns, processId);
    if (reruns !== undefined) queues.inboxes.set({ ...message, reruns, dueAt: time });
    else if (time < message.dueAt + RERUN_GRACE_MS) return 'conflict';
    else queues.retryOrDeadLetter(message, TOO_MANY_RERUNS, undefined, time);
    return reruns === undefined ? { outcome: TOO_MANY_RERUNS } : 'done';
  }
}

/** Adds a process to a turn's reruns. Returns undefined if that exceeds the limit. A process that asks again has evidently survived. */
const withRerun = (reruns: readonly string[], processId: string): readonly string[] | undefined => {
  if (reruns.includes(processId)) return reruns;
  return reruns.length < MAX_RERUNS ? [...reruns, processId] : undefined;
};
