import { RefusedError } from '@synod/core';
import { type ActorId, classNameOf } from '../actor-id.js';
import { batchesOf } from '../batches.js';
import { maxJsonBytes } from '../format.js';
import { type EncodedOutcome, encodeFailure } from '../outcome.js';
import type { ActorMethod, RegisteredClass, StoredState } from '../registered-class.js';
import { MAX_RERUNS } from '../store/actor-store.js';
import type { Commit, Operation, OperationResult, VersionToken } from '../store/commands.js';
import type { StoredMessage } from '../store/message-table.js';
import type { CallReply, CallRequest } from './packets.js';
import type { RuntimeContext } from './runtime-context.js';
import { Turn, type TurnResult } from './turn.js';

/** A call that waits for its turn, or for the end of its turn. */
export interface QueuedCall {
  readonly request: CallRequest;
  /** The time at which the caller stops waiting, on the scheduler's clock. */
  readonly deadline: number;
  reply(status: CallReply['status'], outcome?: EncodedOutcome): void;
}

/** The `ActorHost` that owns an activation. */
interface ActivationOwner {
  readonly ownerSince: number;
  scheduleActivation(activation: Activation): void;
}

type CallOrMessage = QueuedCall | StoredMessage;

/** The actor as this host believes it to be, including the turns whose commits are in flight. */
interface SpeculativeState {
  readonly writer: number;
  token: VersionToken;
  stored: StoredState | undefined;
  /** The turns without effects that saw the last commit, while that is in flight. Each learns whether it has committed. */
  readers: ((hasCommitted: boolean) => void)[] | undefined;
}

/** The position in the queue of calls at which the inbox is read. */
const INBOX_MARKER = 'inbox';
const MAX_MESSAGES_PER_READ = 100;
/** Max size of an actor's commits in flight, as bounded by `maxJsonBytes`, at which its next turn still starts. */
const MAX_PIPELINED_BYTES = 4 * 1024 * 1024;
/** Time for which an actor receives no messages after the log has refused a commit, so that its methods do not rerun in a tight loop. */
const PAUSE_AFTER_REFUSAL_MS = 1000;

const isCall = (work: CallOrMessage): work is QueuedCall => 'request' in work;
const isTooLarge = (result: unknown): result is RefusedError => result instanceof RefusedError && result.code === 'TOO_LARGE';

/**
 * One busy actor on one host. Reads the actor from the local replica, runs its turns one at a time, commits their effects by
 * compare-and-set, and releases each outcome once the log has confirmed it. If the replica lags, or another host runs the same actor, the
 * commit loses, and the caller sends its call again.
 */
export class Activation {
  /** The memory of the calls that have no reply yet. Maintained by the host. */
  callBytes = 0;
  /** Undefined if this node's code does not have the actor's class. */
  readonly #class: RegisteredClass | undefined;
  readonly #queue: (QueuedCall | typeof INBOX_MARKER)[] = [];
  /** Messages that were read from the inbox. They run before the queue. Those that are dropped from here are read again later. */
  #messages: StoredMessage[] = [];
  /** The hosts whose code cannot handle the inbox. */
  #skipped: readonly string[] = [];
  #isInboxQueued = false;
  #speculative: SpeculativeState | undefined;
  #turn: Turn | undefined;
  /** True while the next turn waits for the log. */
  #isWaiting = false;
  /** True once the log has shown that the speculative state is recent, which the local replica alone cannot. */
  #isStateRecent = false;
  /** The replica is of no use until it has applied this many commands, which include the last commit. */
  #requiredCommands = 0;
  #commitBytes = 0;
  #pausedUntil = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly context: RuntimeContext,
    private readonly host: ActivationOwner,
    readonly actor: ActorId,
  ) {
    this.#class = context.options.classes.get(classNameOf(actor));
  }

  get isIdle(): boolean {
    return !this.#isBlocked && this.#queue.length + this.#messages.length + this.#commitBytes + this.callBytes === 0;
  }

  /** True if this object knows nothing that the replica does not. */
  get isDisposable(): boolean {
    if (!this.isIdle || !this.context.directory.isServing) return this.isIdle;
    return this.#isReplicaCurrent && !this.#isPaused;
  }

  get #isBlocked(): boolean {
    return this.#isWaiting || this.#turn !== undefined;
  }

  get #isReplicaCurrent(): boolean {
    return this.#commitBytes === 0 && this.context.replica.tables.appliedCommands >= this.#requiredCommands;
  }

  get #isPaused(): boolean {
    return this.#pausedUntil > Number.NEGATIVE_INFINITY && this.context.scheduler.now() < this.#pausedUntil;
  }

  /** Returns the reason why this node's code cannot run a method of this actor, if there is one. */
  #checkCodeCanRun(method: string, stored: StoredState | undefined): RefusedError | undefined {
    if (this.#class?.methods.has(method)) return this.#class.checkStateVersion(stored);
    return new RefusedError('NO_SUCH_METHOD', `no live node has the method ${classNameOf(this.actor)}.${method}. Deploy code that has it`);
  }

  /** A retried call joins the queue only once the log has recorded its rerun, and only if it has no outcome yet. */
  queueCall(call: QueuedCall): void {
    const { store, replica, directory } = this.context;
    const { id, expiresAt, method, incarnation } = call.request;
    if (incarnation !== undefined) return void this.#queue.push(call);
    // Code that cannot run the call must not use up one of its reruns.
    const incompatibility = this.#checkCodeCanRun(method, replica.tables.actors.get(this.actor).state);
    if (incompatibility !== undefined) return call.reply('unsupported', encodeFailure(incompatibility));
    this.context.countMetric('actors.reruns');
    const rerun: Operation = { kind: 'recordCallRerun', call: { id, expiresAt }, processId: directory.processId };
    // The result may be the call's outcome. Too many large ones in one command would exceed `resultBytes` on every retry.
    const record = replica.tables.calls.get(call.request);
    store.queueOperation(rerun, maxJsonBytes(typeof record === 'string' ? record.length : 0), (result) => {
      if (result !== 'done') return replyWithResult(call, result);
      this.#queue.push(call);
      this.host.scheduleActivation(this);
    });
  }

  /** Delivers the messages of the inbox, after the calls that are waiting. */
  queueInboxRead(skipped: readonly string[]): void {
    if (this.#isPaused) return;
    if (skipped.length > this.#skipped.length) this.#skipped = skipped;
    if (!this.#isInboxQueued) this.#queue.push(INBOX_MARKER);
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
  startTurns(): void {
    while (!this.#isBlocked && this.#queue.length + this.#messages.length > 0 && this.#startNextTurn());
  }

  /** Returns false if the next work must wait for a commit. */
  #startNextTurn(): boolean {
    const isReplicaCurrent = this.#isReplicaCurrent;
    if (isReplicaCurrent) this.#reloadIfChanged();
    const speculative = this.#speculative;
    const work = this.#messages[0] ?? this.#queue[0];
    if (work === undefined) return false;
    if (speculative === undefined || work === INBOX_MARKER)
      return isReplicaCurrent ? this.#readInbox() : this.#commitBytes === 0 && this.#waitForReadBarrier();

    const name = isCall(work) ? work.request.method : work.method;
    const incompatibility = this.#checkCodeCanRun(name, speculative.stored);
    const method = this.#class?.methods.get(name) as ActorMethod;
    // Only a synchronous method may run on uncommitted or stale state. Any other may have effects outside the cluster.
    const isPure = incompatibility === undefined && this.context.asyncMethods.get(method) === false;
    if (this.#commitBytes > (isPure ? MAX_PIPELINED_BYTES : 0)) return false;
    if (incompatibility === undefined && !isPure && !this.#isStateRecent) return this.#waitForReadBarrier();
    if (incompatibility === undefined && !isCall(work) && this.#mustRecordRerun(work)) return this.#recordMessageRerun(work);
    (isCall(work) ? this.#queue : this.#messages).shift();
    if (incompatibility !== undefined) this.#passToCompatibleHost(speculative, work, incompatibility);
    else if (isCall(work) && work.deadline < this.context.scheduler.now()) work.reply('unknown');
    else this.#runTurn(speculative, work, method);
    return true;
  }

  #reloadIfChanged(): void {
    const { replica } = this.context;
    if (this.#speculative !== undefined && replica.tables.actors.isCurrent(this.actor, this.#speculative.token)) return;
    const { writer, revision, state } = replica.tables.actors.get(this.actor);
    this.#speculative = this.#newSpeculativeState({ writer, revision }, state);
    this.#messages = [];
  }

  #newSpeculativeState(token: VersionToken, stored: StoredState | undefined): SpeculativeState {
    const { random } = this.context;
    // A random integer from 1 to 2^52.
    const writer = (random.uint32() >>> 12) * 2 ** 32 + random.uint32() + 1;
    return { writer, token, stored, readers: undefined };
  }

  #readInbox(): true {
    this.#queue.shift();
    this.#isInboxQueued = false;
    const deliverable = this.context.replica.tables.queues.listDeliverable(this.actor);
    this.#messages = batchesOf(deliverable, () => 1, MAX_MESSAGES_PER_READ).next().value ?? [];
    return true;
  }

  #waitForReadBarrier(): true {
    this.#isWaiting = true;
    this.context.store.queueReadBarrier((isCurrent) => {
      this.#isStateRecent = isCurrent;
      if (isCurrent) this.#requiredCommands = 0;
      else {
        [this.#messages, this.#isInboxQueued] = [[], false];
        for (const work of this.#queue.splice(0)) if (work !== INBOX_MARKER) work.reply('declined');
      }
      this.#stopWaiting();
    });
    return true;
  }

  /** Returns true if the message may have hung another process, and the log does not yet record that this one runs it. */
  #mustRecordRerun({ dueAt, reruns }: StoredMessage): boolean {
    return (dueAt <= this.host.ownerSince || reruns.length > 0) && !reruns.includes(this.context.directory.processId);
  }

  #recordMessageRerun(message: StoredMessage): true {
    const { store, options } = this.context;
    const { processId } = this.context.directory;
    const { actor, key, id, reruns, dueAt } = message;
    // One more rerun makes the message a dead letter, so wait until the last one has finished or timed out.
    if (reruns.length >= MAX_RERUNS && store.logTime < dueAt + options.turnTimeout) this.#messages = [];
    else {
      this.#isWaiting = true;
      this.context.countMetric('actors.reruns');
      const bytes = maxJsonBytes(actor.length + key.length);
      store.queueOperation({ kind: 'recordMessageRerun', actor, message: { key, id }, processId }, bytes, (result) => {
        if (result !== 'done') this.#messages = [];
        else if (this.#messages[0] === message) this.#messages[0] = { ...message, reruns: [processId] };
        this.#stopWaiting();
      });
    }
    return true;
  }

  /** Passes on work that this node's code cannot handle. A message that no host can handle fails, and is eventually a dead letter. */
  #passToCompatibleHost(speculative: SpeculativeState, work: CallOrMessage, error: RefusedError): void {
    if (isCall(work)) return work.reply('unsupported', encodeFailure(error));
    this.#messages = [];
    const skipped = [...this.#skipped, this.context.self];
    const next = this.context.directory.ownerOf(this.actor, skipped);
    this.#skipped = [];
    if (next === undefined) this.#finishTurn(speculative, work, { outcome: encodeFailure(error), error });
    else this.context.send(next, { kind: 'handoff', actor: this.actor, skipped });
  }

  #runTurn(speculative: SpeculativeState, work: CallOrMessage, method: ActorMethod): void {
    const invocation = isCall(work) ? work.request : work;
    const turn = new Turn(this.context, this.#class as RegisteredClass, invocation, speculative.stored, (result) => {
      if (this.#turn !== turn) return;
      this.#turn = undefined;
      this.#finishTurn(speculative, work, result);
      if (this.context.asyncMethods.get(method)) this.host.scheduleActivation(this);
    });
    this.#turn = turn;
    turn.run(method, isCall(work));
  }

  #finishTurn(speculative: SpeculativeState, work: CallOrMessage, result: TurnResult): void {
    if (result.error !== undefined) this.#reportFailure(work, result.error);
    // A retry must commit even without effects, because an earlier attempt may still be in flight with a different outcome.
    // Spec rule "reply: it is a first attempt"
    if (!isCall(work) || result.effects !== undefined || work.request.incarnation === undefined) this.#commit(speculative, work, result);
    else this.#replyAfterReadBarrier(speculative, work, result.outcome);
  }

  #commit(speculative: SpeculativeState, work: CallOrMessage, { outcome, effects = {}, effectBytes = 0, error }: TurnResult): void {
    const { store, options, scheduler } = this.context;
    const { deletes, state, cancels, outgoing } = effects;
    const message = isCall(work) ? undefined : work;
    const isLastAttempt = message === undefined || message.failures + 1 >= options.maxAttempts;
    const commit: Commit = {
      kind: 'commit',
      actor: this.actor,
      base: speculative.token,
      writer: speculative.writer,
      deletes,
      state,
      cancels,
      outgoing,
      outcome,
      call: isCall(work) ? { id: work.request.id, expiresAt: work.request.expiresAt } : undefined,
      message: message && { key: message.key, id: message.id },
      retryInMs: isLastAttempt ? undefined : Math.min(options.minBackoff * 2 ** message.failures, options.maxBackoff),
    };
    // Drop the timers that this turn has cancelled or replaced, and the messages that its failure holds back.
    if (message !== undefined)
      this.#messages = this.#messages.filter(({ key, sender }) =>
        sender === undefined
          ? !(deletes || cancels?.includes(key) || outgoing?.some((each) => each.key === key))
          : sender !== message.sender || error === undefined,
      );

    const bytes = effectBytes + maxJsonBytes(this.actor.length + (state?.length ?? 0) + outcome.length + (message?.key.length ?? 0));
    const readers: SpeculativeState['readers'] = [];
    speculative.token = { writer: speculative.writer, revision: speculative.token.revision + 1 };
    speculative.stored = state ?? (deletes ? undefined : speculative.stored);
    speculative.readers = readers;
    this.#commitBytes += bytes;
    store.queueOperation(commit, bytes, (result, appliedCommands) => {
      const isDone = result === 'done';
      this.#commitBytes -= bytes;
      this.#isStateRecent = isDone;
      this.#requiredCommands = Math.max(this.#requiredCommands, appliedCommands);
      if (result instanceof Error && message !== undefined) this.#pausedUntil = scheduler.now() + PAUSE_AFTER_REFUSAL_MS;
      if (isDone || result === 'conflict') this.context.countMetric(isDone ? 'actors.writes' : 'actors.conflicts');
      if (!isDone) [this.#speculative, this.#messages] = [undefined, []];
      if (speculative.readers === readers) speculative.readers = undefined;
      if (isCall(work)) replyWithResult(work, result, outcome);
      // The commit exceeds `commandBytes`, so the attempt fails. The new writer keeps the turns that ran on its effects from committing.
      else if (isTooLarge(result) && !isTooLarge(error))
        this.#finishTurn(this.#newSpeculativeState(commit.base, undefined), work, { outcome: encodeFailure(result), error: result });
      for (const reader of readers) reader(isDone);
      this.host.scheduleActivation(this);
    });
  }

  /** Releases the outcome of a turn without effects, once a linearizable read has shown that the state it saw was current. */
  #replyAfterReadBarrier({ token, writer, readers }: SpeculativeState, work: QueuedCall, outcome: EncodedOutcome): void {
    const { store, replica } = this.context;
    const end = (isCurrent: boolean): void => {
      this.context.countMetric(isCurrent ? 'actors.reads' : 'actors.conflicts');
      if (isCurrent) work.reply('unlogged', outcome);
      else work.reply('conflict');
    };
    const onBarrier = (isReplicaCurrent: boolean): void => {
      const { actors } = replica.tables;
      // The actor must still have the token that the turn saw, or a later one of the same writer.
      // Spec rule "reply: the state that the turn saw is current"
      if (isReplicaCurrent) end(actors.isCurrent(this.actor, token) || actors.get(this.actor).writer === writer);
      else work.reply('declined');
    };
    // Spec rule "reply: the earlier turns have committed"
    if (readers === undefined) store.queueReadBarrier(onBarrier);
    else readers.push((hasCommitted) => (hasCommitted ? store.queueReadBarrier(onBarrier) : end(false)));
  }

  #reportFailure(work: CallOrMessage, { cause, message }: RefusedError): void {
    const { options, logger } = this.context;
    this.context.countMetric('actors.failures');
    // Callers receive their errors, but not the stack that locates a bug.
    if (isCall(work) && !(cause instanceof TypeError || cause instanceof ReferenceError)) return;
    const method = isCall(work) ? work.request.method : `${work.method} (attempt ${work.failures + 1} of ${options.maxAttempts})`;
    logger.warn(`method ${method} of ${JSON.stringify(this.actor)} failed: ${(cause instanceof Error && cause.stack) || message}`);
  }

  #stopWaiting(): void {
    this.#isWaiting = false;
    this.host.scheduleActivation(this);
  }
}

/** Answers a call from the result of its operation. `outcome` is the outcome that the operation would record. */
const replyWithResult = (call: QueuedCall, result: OperationResult | Error, outcome?: EncodedOutcome): void => {
  if (result === 'done') call.reply('logged', outcome);
  else if (result === 'conflict') call.reply('conflict');
  else if (result === 'expired') call.reply('declined', encodeFailure(new RefusedError('UNAVAILABLE', EXPIRED_MESSAGE)));
  else if (result instanceof RefusedError) {
    // A refusal is the outcome of a first attempt, unless it only means that the command timed out, which may be long before the call does.
    const isFinal = call.request.incarnation !== undefined && result.code !== 'UNAVAILABLE';
    call.reply(isFinal ? 'unlogged' : 'declined', encodeFailure(result));
  } else if (result instanceof Error) call.reply('unknown');
  else call.reply('logged', result.outcome);
};

const EXPIRED_MESSAGE = 'the call expired in log time before it could commit; nothing happened. Check the clocks of the nodes';
