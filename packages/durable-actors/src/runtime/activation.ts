import { RefusedError } from '@synod/core';
import { type ActorId, kindOf } from '../actor-id.js';
import type { ActorKind, ActorMethod, StoredState } from '../actor-kind.js';
import { failure, type Outcome } from '../outcome.js';
import { MAX_RERUNS } from '../store/actor-store.js';
import type { Commit, Token, TurnEffects, Verdict } from '../store/commands.js';
import type { Message } from '../store/message-table.js';
import { pageOf } from '../store/queries.js';
import type { HostDirectory } from './host-directory.js';
import type { Item, Reply, Request } from './packets.js';
import { Turn, type TurnResult, type TurnRuntime } from './turn.js';

/** A call that waits for its turn, or for the end of its turn. */
export interface CallWork {
  readonly request: Request;
  /** The time at which the caller stops waiting, on the scheduler's clock. */
  readonly deadline: number;
  reply(status: Reply['status'], outcome?: Outcome): void;
}

/** An event that a host counts in its metrics. */
export type HostEvent = 'writes' | 'reads' | 'failures' | 'conflicts' | 'reruns';

/** The part of the runtime that an activation uses. */
export interface ActivationRuntime extends TurnRuntime {
  readonly directory: HostDirectory;
  readonly isServing: boolean;
  readonly host: TurnRuntime['host'] & {
    readonly processId: string;
    readonly ownerSince: number;
    count(event: HostEvent): void;
    schedule(activation: Activation): void;
  };
  send(node: string, item: Item): void;
}

type Work = CallWork | Message;

/** The actor as this host believes it to be, including the turns whose commits are in flight. */
interface View {
  readonly writer: number;
  token: Token;
  stored: StoredState | undefined;
  /** The turns without effects that saw the last commit, while that is in flight. Each learns whether it has committed. */
  readers: ((hasCommitted: boolean) => void)[] | undefined;
}

/** The position in the queue of calls at which the inbox is read. */
const INBOX = 'inbox';
const MAX_MESSAGES_PER_READ = 100;
/** Size of an actor's commits in flight at which its next turn waits. */
const MAX_PIPELINED_BYTES = 1024 * 1024;
/** The approximate size of a commit without its state, outcome and postings. */
const COMMIT_OVERHEAD_BYTES = 300;
/** Time for which an actor receives no messages after the log has refused a commit, so that its methods do not rerun in a tight loop. */
const PAUSE_AFTER_REFUSAL_MS = 1000;
const NO_EFFECTS: TurnEffects = { deletes: false, state: undefined, cancels: [], postings: [] };

const isCall = (work: Work): work is CallWork => 'request' in work;

/**
 * One busy actor on one host. Reads the actor from the local replica, runs its turns one at a time, commits their effects by
 * compare-and-set, and releases each outcome once the log has confirmed it. If the replica lags, or another host runs the same actor, the
 * commit loses, and the caller sends its call again.
 */
export class Activation {
  /** The memory of the calls that have no reply yet. Maintained by the host. */
  callBytes = 0;
  /** Undefined if this node's code does not have the actor's class. */
  readonly #kind: ActorKind | undefined;
  readonly #queue: (CallWork | typeof INBOX)[] = [];
  /** Messages that were read from the inbox. They run before the queue. Those that are dropped from here are read again later. */
  #messages: Message[] = [];
  /** The hosts whose code cannot handle the inbox. */
  #skipped: readonly string[] = [];
  #isInboxQueued = false;
  #view: View | undefined;
  #turn: Turn | undefined;
  /** True while the next turn waits for the log. */
  #isWaiting = false;
  /** True once the log has shown that the view is recent, which the local replica alone cannot. */
  #isFresh = false;
  /** The position of the last verdict. The replica is of no use until it has reached that position. */
  #position = 0;
  #commitBytes = 0;
  #pausedUntil = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly runtime: ActivationRuntime,
    readonly actor: ActorId,
  ) {
    this.#kind = runtime.settings.kinds.get(kindOf(actor));
  }

  get isIdle(): boolean {
    return !this.#isBlocked && this.#queue.length + this.#messages.length + this.#commitBytes + this.callBytes === 0;
  }

  /** True if this object knows nothing that the replica does not. */
  get isDisposable(): boolean {
    if (!this.isIdle || !this.runtime.isServing) return this.isIdle;
    return this.#isReplicaCurrent && !this.#isPaused;
  }

  get #isBlocked(): boolean {
    return this.#isWaiting || this.#turn !== undefined;
  }

  get #isReplicaCurrent(): boolean {
    return this.#commitBytes === 0 && this.runtime.environment.replica.tables.position >= this.#position;
  }

  get #isPaused(): boolean {
    return this.#pausedUntil > Number.NEGATIVE_INFINITY && this.runtime.environment.scheduler.now() < this.#pausedUntil;
  }

  /** Returns the reason why this node's code cannot run a method of this actor, if there is one. */
  obstacleTo(method: string, stored: StoredState | undefined): RefusedError | undefined {
    if (this.#kind?.methods.has(method)) return this.#kind.checkVersion(stored);
    return new RefusedError('NO_SUCH_METHOD', `no live node has the method ${kindOf(this.actor)}.${method}. Deploy code that has it`);
  }

  call(work: CallWork): void {
    this.#queue.push(work);
  }

  /** Delivers the messages of the inbox, after the calls that are waiting. */
  drain(skipped: readonly string[]): void {
    if (this.#isPaused) return;
    if (skipped.length > this.#skipped.length) this.#skipped = skipped;
    if (!this.#isInboxQueued) this.#queue.push(INBOX);
    this.#isInboxQueued = true;
  }

  /** Abandons the running turn, and starts no further one. */
  stop(reason: RefusedError): void {
    const turn = this.#turn;
    this.#isWaiting = true;
    this.#turn = undefined;
    turn?.abandon(reason);
  }

  /** Starts all the work that can start now. */
  step(): void {
    while (!this.#isBlocked && this.#queue.length + this.#messages.length > 0 && this.#startNext());
  }

  /** Returns false if the next work must wait for a verdict. */
  #startNext(): boolean {
    const isReplicaCurrent = this.#isReplicaCurrent;
    if (isReplicaCurrent) this.#refreshView();
    const view = this.#view;
    const work = this.#messages[0] ?? this.#queue[0];
    if (work === undefined) return false;
    if (view === undefined || work === INBOX) return isReplicaCurrent ? this.#readInbox() : this.#commitBytes === 0 && this.#sync();

    const name = isCall(work) ? work.request.method : work.method;
    const obstacle = this.obstacleTo(name, view.stored);
    const method = this.#kind?.methods.get(name) as ActorMethod;
    // Only a synchronous method may run on uncommitted or stale state. Any other may have effects outside the cluster.
    const isPure = obstacle === undefined && this.runtime.host.asyncMethods.get(method) === false;
    if (this.#commitBytes > (isPure ? MAX_PIPELINED_BYTES : 0)) return false;
    if (obstacle === undefined && !isPure && !this.#isFresh) return this.#sync();
    if (obstacle === undefined && !isCall(work) && this.#isUnrecordedRerun(work)) return this.#recordRerun(work);
    (isCall(work) ? this.#queue : this.#messages).shift();
    if (obstacle !== undefined) this.#decline(view, work, obstacle);
    else if (isCall(work) && work.deadline < this.runtime.environment.scheduler.now()) work.reply('unknown');
    else this.#run(view, work, method);
    return true;
  }

  #refreshView(): void {
    const { replica, random } = this.runtime.environment;
    if (this.#view !== undefined && replica.tables.actors.isCurrent(this.actor, this.#view.token)) return;
    const { writer, revision, state } = replica.tables.actors.get(this.actor);
    // A random integer from 1 to 2^52.
    const ownWriter = (random.uint32() >>> 12) * 2 ** 32 + random.uint32() + 1;
    this.#view = { writer: ownWriter, token: { writer, revision }, stored: state, readers: undefined };
    this.#messages = [];
  }

  #readInbox(): true {
    this.#queue.shift();
    this.#isInboxQueued = false;
    this.#messages = pageOf(this.runtime.environment.replica.tables.mailboxes.deliverable(this.actor), MAX_MESSAGES_PER_READ, () => 0);
    return true;
  }

  #sync(): true {
    this.#isWaiting = true;
    this.runtime.store.sync((isCurrent) => {
      this.#isFresh = isCurrent;
      if (isCurrent) this.#position = 0;
      else {
        [this.#messages, this.#isInboxQueued] = [[], false];
        for (const work of this.#queue.splice(0)) if (work !== INBOX) work.reply('declined');
      }
      this.#resume();
    });
    return true;
  }

  /** Returns true if the message may have hung another process, and the log does not yet record that this one runs it. */
  #isUnrecordedRerun({ dueAt, reruns }: Message): boolean {
    const { ownerSince, processId } = this.runtime.host;
    return (dueAt <= ownerSince || reruns.length > 0) && !reruns.includes(processId);
  }

  #recordRerun(message: Message): true {
    const { host, store, settings } = this.runtime;
    const { actor, key, id, reruns, dueAt } = message;
    // One more rerun makes the message a dead letter, so wait until the last one has finished or timed out.
    if (reruns.length >= MAX_RERUNS && store.time < dueAt + settings.turnTimeout) this.#messages = [];
    else {
      this.#isWaiting = true;
      host.count('reruns');
      store.submit({ kind: 'rerunMessage', actor, message: { key, id }, host: host.processId }, (end) => {
        if (end instanceof Error || end[0] !== 'done') this.#messages = [];
        else if (this.#messages[0] === message) this.#messages[0] = { ...message, reruns: [host.processId] };
        this.#resume();
      });
    }
    return true;
  }

  /** Passes on work that this node's code cannot handle. A message that no host can handle fails, and is eventually a dead letter. */
  #decline(view: View, work: Work, error: RefusedError): void {
    if (isCall(work)) return work.reply('unsupported', failure(error));
    this.#messages = [];
    const skipped = [...this.#skipped, this.runtime.environment.self];
    const next = this.runtime.directory.ownerOf(this.actor, skipped);
    this.#skipped = [];
    if (next === undefined) this.#finish(view, work, { outcome: failure(error), effects: undefined, error });
    else this.runtime.send(next, { kind: 'handoff', actor: this.actor, skipped });
  }

  #run(view: View, work: Work, method: ActorMethod): void {
    const { host } = this.runtime;
    const turn = new Turn(this.runtime, this.#kind as ActorKind, isCall(work) ? work.request : work, view.stored, (result) => {
      if (this.#turn !== turn) return;
      this.#turn = undefined;
      this.#finish(view, work, result);
      if (host.asyncMethods.get(method)) host.schedule(this);
    });
    this.#turn = turn;
    turn.run(method, isCall(work));
  }

  #finish(view: View, work: Work, result: TurnResult): void {
    if (result.error !== undefined) this.#reportFailure(work, result.error);
    // A retry must commit even without effects, because an earlier attempt may still be in flight with a different outcome.
    // Spec rule "reply: it is a first attempt"
    if (!isCall(work) || result.effects !== undefined || work.request.incarnation === undefined) this.#commit(view, work, result);
    else this.#confirm(view, work, result.outcome);
  }

  #commit(view: View, work: Work, { outcome, effects = NO_EFFECTS, error }: TurnResult): void {
    const { host, store, settings, environment } = this.runtime;
    const { deletes, state, cancels, postings } = effects;
    const message = isCall(work) ? undefined : work;
    const isLastAttempt = message === undefined || message.failures + 1 >= settings.maxAttempts;
    const commit: Commit = {
      kind: 'commit',
      actor: this.actor,
      base: view.token,
      writer: view.writer,
      deletes,
      state,
      cancels,
      postings,
      outcome,
      call: isCall(work) ? { id: work.request.id, expiresAt: work.request.expiresAt } : undefined,
      message: message && { key: message.key, id: message.id },
      retryInMs: isLastAttempt ? undefined : Math.min(settings.minBackoff * 2 ** message.failures, settings.maxBackoff),
      maxInboxMessages: settings.maxInboxMessages,
      maxStoredBytes: settings.maxStoredBytes,
    };
    // Drop the timers that this turn has cancelled or replaced, and the messages that its failure holds back.
    if (message !== undefined)
      this.#messages = this.#messages.filter(({ key, sender }) =>
        sender === undefined
          ? !(deletes || cancels.includes(key) || postings.some((posting) => posting.key === key))
          : sender !== message.sender || error === undefined,
      );

    const bytes = postings.reduce((sum, { args }) => sum + args.length, COMMIT_OVERHEAD_BYTES + (state?.length ?? 0) + outcome.length);
    const readers: View['readers'] = [];
    view.token = { writer: view.writer, revision: view.token.revision + 1 };
    view.stored = state ?? (deletes ? undefined : view.stored);
    view.readers = readers;
    this.#commitBytes += bytes;
    store.submit(commit, (end) => {
      const status = end instanceof Error ? undefined : end[0];
      this.#commitBytes -= bytes;
      this.#isFresh = status === 'done';
      if (!(end instanceof Error)) this.#position = Math.max(this.#position, end[2]);
      else if (message !== undefined) this.#pausedUntil = environment.scheduler.now() + PAUSE_AFTER_REFUSAL_MS;
      if (status === 'done' || status === 'conflict') host.count(status === 'done' ? 'writes' : 'conflicts');
      if (status !== 'done') [this.#view, this.#messages] = [undefined, []];
      if (view.readers === readers) view.readers = undefined;
      if (isCall(work)) replyTo(work, end, outcome);
      for (const reader of readers) reader(status === 'done');
      host.schedule(this);
    });
  }

  /** Releases the outcome of a turn without effects, once a linearizable read has shown that the state it saw was current. */
  #confirm({ token, writer, readers }: View, work: CallWork, outcome: Outcome): void {
    const { host, store, environment } = this.runtime;
    const end = (isCurrent: boolean): void => {
      host.count(isCurrent ? 'reads' : 'conflicts');
      if (isCurrent) work.reply('unlogged', outcome);
      else work.reply('conflict');
    };
    const onSync = (isSynced: boolean): void => {
      const { actors } = environment.replica.tables;
      // The actor must still have the token that the turn saw, or a later one of the same view.
      // Spec rule "reply: the state that the turn saw is current"
      if (isSynced) end(actors.isCurrent(this.actor, token) || actors.get(this.actor).writer === writer);
      else work.reply('declined');
    };
    // Spec rule "reply: the earlier turns have committed"
    if (readers === undefined) store.sync(onSync);
    else readers.push((hasCommitted) => (hasCommitted ? store.sync(onSync) : end(false)));
  }

  #reportFailure(work: Work, { cause, message }: RefusedError): void {
    const { host, settings, environment } = this.runtime;
    host.count('failures');
    // Callers receive their errors, but not the stack that locates a bug.
    if (isCall(work) && !(cause instanceof TypeError || cause instanceof ReferenceError)) return;
    const method = isCall(work) ? work.request.method : `${work.method} (attempt ${work.failures + 1} of ${settings.maxAttempts})`;
    environment.logger.warn(
      `method ${method} of ${JSON.stringify(this.actor)} failed: ${(cause instanceof Error && cause.stack) || message}`,
    );
  }

  #resume(): void {
    this.#isWaiting = false;
    this.runtime.host.schedule(this);
  }
}

/** Answers a call from the end of its command. `outcome` is the outcome that the command would record. */
export const replyTo = (work: CallWork, end: Verdict | Error, outcome?: Outcome): void => {
  if (end instanceof RefusedError) {
    // A refusal is the outcome of a first attempt, unless it only means that the command timed out, which may be long before the call does.
    const isFinal = work.request.incarnation !== undefined && end.code !== 'UNAVAILABLE';
    work.reply(isFinal ? 'unlogged' : 'declined', failure(end));
  } else if (end instanceof Error) work.reply('unknown');
  else if (end[0] === 'conflict') work.reply('conflict');
  else if (end[0] === 'expired') work.reply('declined', failure(new RefusedError('UNAVAILABLE', EXPIRED)));
  else work.reply('logged', end[3] ?? outcome);
};

const EXPIRED = 'the call expired in log time before it could commit; nothing happened. Check the clocks of the nodes';
