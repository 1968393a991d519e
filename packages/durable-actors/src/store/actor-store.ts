import { type At, RefusedError, type Restoring, type StateMachine } from '@synod/core';
import type { ActorId } from '../actor-id.js';
import { failure, isSuccess, type Outcome } from '../outcome.js';
import { sizeOfActor } from './actor-table.js';
import {
  type CallId,
  type Command,
  type Commit,
  commandCodec,
  type RerunCall,
  type RerunMessage,
  type Token,
  type Verdict,
} from './commands.js';
import { sizeOfMessage } from './message-table.js';
import { type Answer, answer, type Query, type StoreStats, statsOf } from './queries.js';
import { emptyTables, restoreChunk, snapshotOf } from './snapshot.js';

/** Receives hints from the local replica while it executes the log. It must only take note of them. */
export interface StoreObserver {
  committed(actor: ActorId, token: Token): void;
  /** The actor's inbox may have a new message to deliver. */
  deliverable(actor: ActorId): void;
  /** A snapshot has replaced the whole state. */
  restored(): void;
}

/** Max time for which a call's outcome is kept. A caller that asks for more has a wrong clock. */
export const MAX_CALL_LIFETIME_MS = 7_200_000;
/** Max number of processes that may rerun one turn. If none of them finishes it, the turn probably hangs or crashes its process. */
export const MAX_RERUNS = 3;
/** Min time that the last rerun of a message gets to finish. Nodes that disagree about the owner may all start one at the same moment. */
const RERUN_GRACE_MS = 5000;

const tooManyReruns = (): Outcome =>
  failure(
    new RefusedError(
      'TOO_MANY_RERUNS',
      `${MAX_RERUNS} processes ran this turn again and none finished it. Check whether the method loops forever or crashes its process`,
    ),
  );

/** The state machine behind durable actors. It runs no application code and never throws: it validates and stores the effects of turns. */
export class ActorStore implements StateMachine<Command, Verdict, Query, Answer> {
  readonly codecs = { command: commandCodec };
  readonly resultsAreOwn = true;
  observer: StoreObserver | undefined;
  readonly #onDeliverable = (actor: ActorId): void => this.observer?.deliverable(actor);
  #tables = emptyTables(this.#onDeliverable);

  /** The log time of the last change. */
  get time(): number {
    return this.#tables.time;
  }

  get stats(): StoreStats {
    return statsOf(this.#tables);
  }

  /** Visits every non-empty inbox, and yields its actor if it has a message to deliver. The state may change between steps. */
  *backlog(): Generator<ActorId | undefined> {
    const { mailboxes } = this.#tables;
    for (const actor of mailboxes.inboxes.actors()) yield mailboxes.deliverable(actor).next().value?.actor;
  }

  apply(command: Command, { time }: At): Verdict {
    const tables = this.#tables;
    tables.time = time;
    tables.calls.expire(time);
    tables.actors.purge(time);
    switch (command.kind) {
      case 'commit':
        return (command.call && this.#checkCall(command.call, time)) ?? this.#commit(command, time);
      case 'rerunCall':
        return this.#checkCall(command.call, time) ?? this.#rerunCall(command, time);
      case 'rerunMessage':
        return this.#rerunMessage(command, time);
      case 'resolveDeadLetter':
        return [tables.mailboxes.resolveDeadLetter(command.id, command.retries, time) ? 'done' : 'conflict', time];
    }
  }

  /** When memory is short, actors can still be deleted, and their inboxes can still drain. */
  removes(command: Command): boolean {
    return command.kind !== 'commit' || (command.postings.length === 0 && (command.state === undefined || command.message !== undefined));
  }

  query(query: Query): Answer {
    return answer(this.#tables, query);
  }

  deadline(): number | undefined {
    return this.#tables.mailboxes.next()?.dueAt;
  }

  advance(time: number): void {
    this.#tables.time = time;
    this.#tables.mailboxes.fire(time);
  }

  snapshot(): Iterable<Uint8Array> {
    return snapshotOf(this.#tables);
  }

  restoring(): Restoring {
    const tables = emptyTables(this.#onDeliverable);
    return {
      add: (chunk) => restoreChunk(tables, chunk),
      finish: () => {
        this.#tables = tables;
        this.observer?.restored();
      },
    };
  }

  restore(chunks: Iterable<Uint8Array>): void {
    const restoring = this.restoring();
    for (const chunk of chunks) restoring.add(chunk);
    restoring.finish();
  }

  /** Returns the verdict for a call that must not run again. */
  #checkCall(call: CallId, time: number): Verdict | undefined {
    const record = this.#tables.calls.get(call);
    // Spec rule "commit: the call has no recorded outcome"
    if (typeof record === 'string') return ['settled', time, record];
    // Spec rule "commit: the call has not expired"
    return time > call.expiresAt || call.expiresAt > time + MAX_CALL_LIFETIME_MS ? ['expired', time] : undefined;
  }

  #commit(commit: Commit, time: number): Verdict {
    const { actors, calls, mailboxes } = this.#tables;
    const { actor, base, writer, call } = commit;
    // Spec rule "commit: the revision is current"
    // Spec rule "commit: the writer is current"
    if (!actors.isCurrent(actor, base)) return ['conflict', time];
    const message = commit.message && mailboxes.find(actor, commit.message);
    // A timer may have been cancelled or replaced after it fired.
    if (commit.message !== undefined && (message === undefined || !mailboxes.isFirstOfSender(message))) return ['conflict', time];

    const stored = actors.get(actor).state;
    const state = commit.state ?? (commit.deletes ? undefined : stored);
    const refusal = this.#checkLimits(
      commit,
      sizeOfActor(actor, state) - sizeOfActor(actor, stored) - (message ? sizeOfMessage(message) : 0),
    );
    const outcome = refusal === undefined ? commit.outcome : failure(refusal);
    if (call !== undefined) calls.set(call, outcome);
    if (message !== undefined && isSuccess(outcome)) mailboxes.consume(message);
    else if (message !== undefined) mailboxes.fail({ ...message, reruns: [] }, outcome, commit.retryInMs, time);
    if (refusal !== undefined) return ['settled', time, outcome];

    const record = { actor, writer, revision: base.revision + 1, state };
    actors.write(record, time);
    if (commit.deletes) mailboxes.cancelAll(actor);
    for (const key of commit.cancels) mailboxes.cancel(actor, key);
    for (const posting of commit.postings) mailboxes.post(actor, posting, time);
    this.observer?.committed(actor, record);
    return ['done', time];
  }

  /** `growth` is the number of bytes that the commit adds, apart from its messages and timers. */
  #checkLimits({ actor: sender, message, postings, maxInboxMessages, maxStoredBytes }: Commit, growth: number): RefusedError | undefined {
    const { actors, mailboxes } = this.#tables;
    let added = growth;
    let inboxSizes: Map<ActorId, number> | undefined;
    for (const posting of postings) {
      const { actor, key, delayMs } = posting;
      const replaced = mailboxes.timers.of(actor).get(key);
      added += sizeOfMessage(posting) - (replaced ? sizeOfMessage(replaced) : 0);
      if (delayMs !== undefined) continue;
      inboxSizes ??= new Map();
      const consumed = message !== undefined && actor === sender ? 1 : 0;
      const size = (inboxSizes.get(actor) ?? mailboxes.inboxes.of(actor).size - consumed) + 1;
      inboxSizes.set(actor, size);
      if (size > maxInboxMessages)
        return new RefusedError('INBOX_FULL', `the inbox of ${actor} is limited to ${maxInboxMessages} messages. Try again later`);
    }
    if (added <= 0 || actors.bytes + mailboxes.bytes + added <= maxStoredBytes) return undefined;
    return new RefusedError('STORE_FULL', `the actors are limited to ${maxStoredBytes} bytes. Delete actors, or raise maxStoredBytes`);
  }

  #rerunCall({ call, host }: RerunCall, time: number): Verdict {
    const { calls } = this.#tables;
    const record = withRerun((calls.get(call) as readonly string[] | undefined) ?? [], host) ?? tooManyReruns();
    calls.set(call, record);
    return typeof record === 'string' ? ['settled', time, record] : ['done', time];
  }

  #rerunMessage({ actor, message: id, host }: RerunMessage, time: number): Verdict {
    const { mailboxes } = this.#tables;
    const message = mailboxes.find(actor, id);
    if (message === undefined) return ['conflict', time];
    const reruns = withRerun(message.reruns, host);
    if (reruns !== undefined) {
      mailboxes.inboxes.set({ ...message, reruns, dueAt: time });
      return ['done', time];
    }
    if (time < message.dueAt + RERUN_GRACE_MS) return ['conflict', time];
    const outcome = tooManyReruns();
    mailboxes.fail(message, outcome, undefined, time);
    return ['settled', time, outcome];
  }
}

/** Adds a process to a turn's reruns. Returns undefined if that exceeds the limit. A process that asks again has evidently survived. */
const withRerun = (reruns: readonly string[], host: string): readonly string[] | undefined => {
  if (reruns.includes(host)) return reruns;
  return reruns.length < MAX_RERUNS ? [...reruns, host] : undefined;
};
