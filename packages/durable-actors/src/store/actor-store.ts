import { type At, RefusedError, type Restoring, type StateMachine } from '@synod/core';
import type { ActorId } from '../actor-id.js';
import { formatCodec } from '../format.js';
import { failure, isSuccess, type Outcome } from '../outcome.js';
import { sizeOfActor } from './actor-table.js';
import type { CallId, Command, Commit, RerunCall, RerunMessage, Verdict } from './commands.js';
import { sizeOfMessage } from './message-table.js';
import { type Answer, answer, type Query } from './queries.js';
import { emptyTables, restoreChunk, snapshotOf } from './snapshot.js';

/** Receives hints from the local replica while it executes the log. It must only take note of them. */
export interface StoreObserver {
  committed(actor: ActorId): void;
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

/** A verdict without its time and position. */
type Decision = 'done' | 'conflict' | 'expired' | { readonly settled: Outcome };

const tooManyReruns = (): Outcome =>
  failure(
    new RefusedError(
      'TOO_MANY_RERUNS',
      `${MAX_RERUNS} processes ran this turn again and none finished it. Check whether the method loops forever or crashes its process`,
    ),
  );

/** The state machine behind durable actors. It runs no application code and never throws: it validates and stores the effects of turns. */
export class ActorStore implements StateMachine<Command, Verdict, Query, Answer> {
  readonly codecs = { command: formatCodec<Command>(), query: formatCodec<Query>(), answer: formatCodec<Answer>() };
  readonly resultsAreOwn = true;
  observer: StoreObserver | undefined;
  readonly #onDeliverable = (actor: ActorId): void => this.observer?.deliverable(actor);
  /** The replicated state. Only this class may change it. */
  tables = emptyTables(this.#onDeliverable);

  apply(command: Command, { time }: At): Verdict {
    const { tables } = this;
    tables.time = time;
    tables.calls.expire(time);
    tables.actors.purge(time);
    const decision = this.#decide(command, time);
    const position = ++tables.position;
    return typeof decision === 'string' ? [decision, time, position] : ['settled', time, position, decision.settled];
  }

  #decide(command: Command, time: number): Decision {
    switch (command.kind) {
      case 'commit':
        return (command.call && this.#checkCall(command.call, time)) ?? this.#commit(command, time);
      case 'rerunCall':
        return this.#checkCall(command.call, time) ?? this.#rerunCall(command);
      case 'rerunMessage':
        return this.#rerunMessage(command, time);
      case 'resolveDeadLetter':
        return this.tables.mailboxes.resolveDeadLetter(command.id, command.retries, time) ? 'done' : 'conflict';
    }
  }

  /** When memory is short, actors can still be deleted, and their inboxes can still drain. */
  removes(command: Command): boolean {
    return command.kind !== 'commit' || (command.postings.length === 0 && (command.state === undefined || command.message !== undefined));
  }

  query(query: Query): Answer {
    return answer(this.tables, query);
  }

  deadline(): number | undefined {
    return this.tables.mailboxes.next()?.dueAt;
  }

  advance(time: number): void {
    this.tables.time = time;
    this.tables.mailboxes.fire(time);
  }

  snapshot(): Iterable<Uint8Array> {
    return snapshotOf(this.tables);
  }

  restoring(): Restoring {
    const tables = emptyTables(this.#onDeliverable);
    return {
      add: (chunk) => restoreChunk(tables, chunk),
      finish: () => {
        this.tables = tables;
        this.observer?.restored();
      },
    };
  }

  restore(chunks: Iterable<Uint8Array>): void {
    const restoring = this.restoring();
    for (const chunk of chunks) restoring.add(chunk);
    restoring.finish();
  }

  /** Returns the decision for a call that must not run again. */
  #checkCall(call: CallId, time: number): Decision | undefined {
    const record = this.tables.calls.get(call);
    // Spec rule "commit: the call has no recorded outcome"
    if (typeof record === 'string') return { settled: record };
    // Spec rule "commit: the call has not expired"
    return time > call.expiresAt || call.expiresAt > time + MAX_CALL_LIFETIME_MS ? 'expired' : undefined;
  }

  #commit(commit: Commit, time: number): Decision {
    const { actors, calls, mailboxes } = this.tables;
    const { actor, base, writer, call } = commit;
    // Spec rule "commit: the revision is current"
    // Spec rule "commit: the writer is current"
    if (!actors.isCurrent(actor, base)) return 'conflict';
    const message = commit.message && mailboxes.find(actor, commit.message);
    // A timer may have been cancelled or replaced after it fired.
    if (commit.message !== undefined && (message === undefined || !mailboxes.isFirstOfSender(message))) return 'conflict';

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
    if (refusal !== undefined) return { settled: outcome };

    actors.write({ actor, writer, revision: base.revision + 1, state }, time);
    if (commit.deletes) mailboxes.cancelAll(actor);
    for (const key of commit.cancels) mailboxes.cancel(actor, key);
    for (const posting of commit.postings) mailboxes.post(actor, posting, time);
    this.observer?.committed(actor);
    return 'done';
  }

  /** `growth` is the number of bytes that the commit adds, apart from its messages and timers. */
  #checkLimits({ actor: sender, message, postings, maxInboxMessages, maxStoredBytes }: Commit, growth: number): RefusedError | undefined {
    const { actors, mailboxes } = this.tables;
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

  #rerunCall({ call, host }: RerunCall): Decision {
    const { calls } = this.tables;
    const record = withRerun((calls.get(call) as readonly string[] | undefined) ?? [], host) ?? tooManyReruns();
    calls.set(call, record);
    return typeof record === 'string' ? { settled: record } : 'done';
  }

  #rerunMessage({ actor, message: id, host }: RerunMessage, time: number): Decision {
    const { mailboxes } = this.tables;
    const message = mailboxes.find(actor, id);
    if (message === undefined) return 'conflict';
    const reruns = withRerun(message.reruns, host);
    if (reruns !== undefined) {
      mailboxes.inboxes.set({ ...message, reruns, dueAt: time });
      return 'done';
    }
    if (time < message.dueAt + RERUN_GRACE_MS) return 'conflict';
    const outcome = tooManyReruns();
    mailboxes.fail(message, outcome, undefined, time);
    return { settled: outcome };
  }
}

/** Adds a process to a turn's reruns. Returns undefined if that exceeds the limit. A process that asks again has evidently survived. */
const withRerun = (reruns: readonly string[], host: string): readonly string[] | undefined => {
  if (reruns.includes(host)) return reruns;
  return reruns.length < MAX_RERUNS ? [...reruns, host] : undefined;
};
