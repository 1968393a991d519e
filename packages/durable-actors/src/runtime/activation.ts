import { RefusedError } from '@synod/core';
import { type ActorId, kindOf } from '../actor-id.js';
import type { ActorKind, ActorMethod } from '../actor-kind.js';
import { failure, type Outcome } from '../outcome.js';
import { MAX_RERUNS } from '../store/actor-store.js';
import { isSameToken } from '../store/actor-table.js';
import type { Commit, Token, TurnEffects, Verdict } from '../store/commands.js';
import type { Message } from '../store/message-table.js';
import type { Reply, Request } from './packets.js';
import { type CachedState, Turn, type TurnResult, type TurnServices } from './turn.js';

/** A call that waits for its turn, or for the end of its turn. */
export interface CallWork {
  readonly type: 'call';
  readonly invocation: Request;
  /** The time at which the caller stops waiting, on the scheduler's clock. */
  readonly deadline: number;
  reply(status: Reply['status'], outcome: Outcome): void;
}

/** Loads the deliverable messages of the inbox, when it reaches the front of the queue. `skipped` hosts cannot handle them. */
interface DrainWork {
  readonly type: 'drain';
  skipped: readonly string[];
}

interface MessageWork {
  readonly type: 'message';
  readonly invocation: Message;
  readonly skipped: readonly string[];
  /** True if the turn may have hung another process, and the log does not yet record that this one runs it. */
  isUnrecordedRerun: boolean;
}

type TurnWork = CallWork | MessageWork;

/** The actor as this host believes it to be, including the turns whose commits are in flight. */
interface View {
  readonly writer: number;
  token: Token;
  state: CachedState;
  /** The turns without effects that saw the last commit, while that is in flight. Each learns whether it has committed. */
  readers: ((hasCommitted: boolean) => void)[] | undefined;
}

/** The facilities of the host that an activation needs. */
export interface ActivationHost extends TurnServices {
  /** Identifies this process in the records of reruns. */
  readonly processId: string;
  /** Messages that were due by this log time may have been started by another process. */
  readonly ownerSince: number;
  /** Calls `activation.step` soon. Methods thus never run inside a callback of the log. */
  schedule(activation: Activation): void;
  /** Passes an inbox to the next host. Returns false if there is none. */
  handOff(actor: ActorId, skipped: readonly string[]): boolean;
  count(event: 'writes' | 'reads' | 'failures' | 'conflicts' | 'reruns'): void;
  /** Reports a failed command or query. Returns the error as a refusal, or undefined if a command may have taken effect. */
  storeFailed(error: Error): Outcome | undefined;
}

const MAX_MESSAGES_PER_LOAD = 100;
/** Size of an actor's commits in flight at which its next turn waits. */
const MAX_PIPELINED_BYTES = 1024 * 1024;
/** Time for which an actor receives no messages after the log has refused a commit, so that its methods do not rerun in a tight loop. */
const PAUSE_AFTER_REFUSAL_MS = 1000;
const NO_EFFECTS: TurnEffects = { deletes: false, state: undefined, cancels: [], postings: [] };

export const noSuchMethod = (actor: ActorId, method: string): RefusedError =>
  new RefusedError('NO_SUCH_METHOD', `no live node has the method ${kindOf(actor)}.${method}. Deploy code that has it`);

/**
 * One actor on one host. Runs its turns one at a time, commits their effects by compare-and-set, and releases each outcome once the log has
 * confirmed it. Another host may activate the same actor: one of the two commits then loses, and its turn runs again on the new state.
 */
export class Activation {
  /** The memory of the waiting calls. Maintained by the host. */
  callBytes = 0;
  /** The memory that the host has accounted for this activation in its cache. */
  cachedBytes = 0;
  lastUsedAt = 0;
  #queue: (TurnWork | DrainWork)[] = [];
  /** The calls whose turns ran on a state that proved stale. They run again after a reload. */
  #conflicted: CallWork[] = [];
  /** Undefined if the actor must be loaded. */
  #view: View | undefined;
  #drain: DrainWork | undefined;
  #turn: Turn | undefined;
  /** True while the front of the queue waits for the log. */
  #isWaiting = false;
  #commits = 0;
  #commitBytes = 0;
  #confirmations = 0;
  #messagesInFlight = 0;
  #pausedUntil = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly host: ActivationHost,
    readonly actor: ActorId,
    /** Undefined if this node's code does not have the actor's class. */
    private readonly kind: ActorKind | undefined,
  ) {}

  get isIdle(): boolean {
    return !this.#isBlocked && this.#queue.length + this.#conflicted.length + this.#commits + this.#confirmations === 0;
  }

  get isDelivering(): boolean {
    return this.#drain !== undefined || this.#messagesInFlight > 0 || this.#queue[0]?.type === 'message';
  }

  get stateBytes(): number {
    const { stored, hydrated } = this.#view?.state ?? {};
    return (stored?.length ?? 0) + (hydrated?.own.length ?? 0);
  }

  get #isBlocked(): boolean {
    return this.#isWaiting || this.#turn !== undefined;
  }

  /** Returns true if a commit with this token has made the cached state stale. */
  isOutdatedBy(token: Token): boolean {
    return this.#view !== undefined && token.writer !== this.#view.writer && !isSameToken(token, this.#view.token);
  }

  call(work: CallWork): void {
    this.#queue.push(work);
    this.host.schedule(this);
  }

  drain(skipped: readonly string[]): void {
    if (this.host.environment.scheduler.now() < this.#pausedUntil) return this.host.schedule(this);
    if (this.#drain === undefined) this.#queue.push((this.#drain = { type: 'drain', skipped }));
    else if (skipped.length > this.#drain.skipped.length) this.#drain.skipped = skipped;
    this.host.schedule(this);
  }

  abandon(reason: RefusedError): void {
    const turn = this.#turn;
    this.#turn = undefined;
    turn?.abandon(reason);
  }

  /** Starts all the work that can start now. */
  step(): void {
    while (!this.#isBlocked && this.#startNext());
  }

  #startNext(): boolean {
    const view = this.#view;
    // Wait for every verdict before a reload, so that the calls that run again keep their order.
    if (view === undefined && this.#commits + this.#confirmations > 0) return false;
    if (view === undefined || this.#conflicted.length > 0) this.#dropMessages(() => true);
    if (this.#conflicted.length > 0) this.#queue = [...this.#conflicted.splice(0), ...this.#queue];
    const work = this.#queue[0];
    if (work === undefined) return false;
    if (view === undefined || work.type === 'drain') return this.#commits === 0 && this.#load(work.type === 'drain' ? work : undefined);

    const { kind } = this;
    const method = kind?.methods.get(work.invocation.method);
    const obstacle = method === undefined ? noSuchMethod(this.actor, work.invocation.method) : kind?.checkVersion(view.state.stored);
    // Only a synchronous method may run on uncommitted state. Any other may have effects outside the cluster.
    const mayPipeline = method?.isAsync === false && obstacle === undefined && this.#commitBytes < MAX_PIPELINED_BYTES;
    if (this.#commits > 0 && !mayPipeline) return false;
    if (obstacle === undefined && work.type === 'message' && work.isUnrecordedRerun) return this.#recordRerun(work);
    this.#queue.shift();
    if (obstacle !== undefined) this.#decline(view, work, obstacle);
    else if (work.type === 'call' && work.deadline < this.host.environment.scheduler.now()) work.reply('unknown', '');
    else this.#run(view, work, kind as ActorKind, method as ActorMethod);
    return true;
  }

  #load(drain: DrainWork | undefined): true {
    const { host } = this;
    if (drain !== undefined) {
      this.#queue.shift();
      this.#drain = undefined;
    }
    this.#isWaiting = true;
    host.store.query$(['load', this.actor, drain === undefined ? 0 : MAX_MESSAGES_PER_LOAD]).subscribe({
      next: ({ record: { writer, revision, state: stored }, messages }) => {
        const token = { writer, revision };
        if (this.#view === undefined || !isSameToken(this.#view.token, token))
          this.#view = { writer: this.#newWriter(), token, state: { stored, hydrated: undefined }, readers: undefined };
        const works = messages.map((message): MessageWork => {
          const isUnrecordedRerun =
            (message.dueAt <= host.ownerSince || message.reruns.length > 0) && !message.reruns.includes(host.processId);
          return { type: 'message', invocation: message, skipped: drain?.skipped ?? [], isUnrecordedRerun };
        });
        this.#queue.unshift(...works);
        this.#resume();
      },
      error: (error) => {
        const reason = host.storeFailed(error);
        this.#drain = undefined;
        for (const work of this.#queue.splice(0)) if (work.type === 'call') this.#replyWithout(work, reason);
        this.#resume();
      },
    });
    return true;
  }

  #recordRerun(work: MessageWork): true {
    const { host, actor } = this;
    const proceed = (mayRun: boolean): void => {
      if (mayRun) work.isUnrecordedRerun = false;
      else this.#dropMessages(() => true);
      this.#resume();
    };
    const { reruns, dueAt } = work.invocation;
    // One more rerun makes the message a dead letter, so wait until the last one has finished or timed out.
    if (reruns.length >= MAX_RERUNS && host.store.time < dueAt + host.settings.turnTimeout) {
      this.#dropMessages(() => true);
      return true;
    }
    this.#isWaiting = true;
    host.count('reruns');
    host.store.submit(
      { kind: 'rerunMessage', actor, message: work.invocation, host: host.processId },
      ([status]) => proceed(status === 'done'),
      (error) => {
        host.storeFailed(error);
        proceed(false);
      },
    );
    return true;
  }

  /** Passes on work that this node's code cannot handle. A message that no host can handle fails, and is eventually a dead letter. */
  #decline(view: View, work: TurnWork, reason: RefusedError): void {
    if (work.type === 'call') return work.reply('unsupported', failure(reason));
    this.#dropMessages(() => true);
    if (this.host.handOff(this.actor, work.skipped)) return;
    this.#messagesInFlight++;
    this.#finish(view, work, { ...view.state, outcome: failure(reason), effects: undefined, error: reason });
  }

  #run(view: View, work: TurnWork, kind: ActorKind, method: ActorMethod): void {
    if (work.type === 'message') this.#messagesInFlight++;
    const turn = new Turn(this.host, kind, this.actor, work.invocation, view.state, (result) => {
      if (this.#turn !== turn) return;
      this.#turn = undefined;
      this.#finish(view, work, result);
      if (method.isAsync) this.host.schedule(this);
    });
    this.#turn = turn;
    turn.run(method, work.type === 'call');
  }

  #finish(view: View, work: TurnWork, result: TurnResult): void {
    view.state = { stored: result.stored, hydrated: result.hydrated };
    if (result.error !== undefined) this.#reportFailure(work, result.error);
    // A retry must commit even without effects, because an earlier attempt may still be in flight with a different outcome.
    // Spec rule "reply: it is a first attempt"
    const needsCommit = work.type === 'message' || result.effects !== undefined || work.invocation.incarnation === undefined;
    if (needsCommit) this.#commit(view, work, result);
    else this.#confirm(view, work as CallWork, result.outcome);
  }

  #commit(view: View, work: TurnWork, { outcome, effects = NO_EFFECTS, error }: TurnResult): void {
    const { host } = this;
    const { settings } = host;
    const message = work.type === 'message' ? work.invocation : undefined;
    const isLastAttempt = message === undefined || message.failures + 1 >= settings.maxAttempts;
    const commit: Commit = {
      kind: 'commit',
      actor: this.actor,
      base: view.token,
      writer: view.writer,
      deletes: effects.deletes,
      state: effects.state,
      cancels: effects.cancels,
      postings: effects.postings,
      outcome,
      call: work.type === 'call' ? work.invocation : undefined,
      message,
      retryInMs: isLastAttempt ? undefined : Math.min(settings.minBackoff * 2 ** message.failures, settings.maxBackoff),
      maxInboxMessages: settings.maxInboxMessages,
      maxStoredBytes: settings.maxStoredBytes,
    };
    if (message !== undefined)
      this.#dropMessages(({ key, sender }) =>
        sender === undefined
          ? effects.deletes || effects.cancels.includes(key) || effects.postings.some((posting) => posting.key === key)
          : sender === message.sender && error !== undefined,
      );

    const bytes = effects.postings.reduce((sum, { args }) => sum + args.length, (effects.state?.length ?? 0) + outcome.length);
    const readers: View['readers'] = [];
    view.token = { writer: view.writer, revision: view.token.revision + 1 };
    view.readers = readers;
    this.#commits++;
    this.#commitBytes += bytes;
    const end = (hasCommitted: boolean): void => {
      this.#commits--;
      this.#commitBytes -= bytes;
      if (message !== undefined) this.#messagesInFlight--;
      if (view.readers === readers) view.readers = undefined;
      if (hasCommitted) host.count('writes');
      else this.#invalidate(view);
      for (const reader of readers) reader(hasCommitted);
      host.schedule(this);
    };
    const onVerdict = (verdict: Verdict): void => {
      if (verdict[0] === 'conflict') host.count('conflicts');
      if (work.type === 'call') this.#answer(work, verdict, outcome);
      end(verdict[0] === 'done');
    };
    host.store.submit(commit, onVerdict, (storeError) => {
      const refusal = host.storeFailed(storeError);
      if (work.type === 'message') this.#pausedUntil = host.environment.scheduler.now() + PAUSE_AFTER_REFUSAL_MS;
      // Pass a refusal on to the caller instead of running the method again, unless an earlier attempt is in doubt.
      else if (refusal !== undefined && work.invocation.incarnation !== undefined) work.reply('unlogged', refusal);
      else this.#replyWithout(work, refusal);
      end(false);
    });
  }

  #answer(work: CallWork, verdict: Verdict, outcome: Outcome): void {
    if (verdict[0] === 'conflict') this.#conflicted.push(work);
    else if (verdict[0] === 'expired') work.reply('declined', expired());
    else work.reply('logged', verdict[0] === 'settled' ? verdict[2] : outcome);
  }

  /** Releases the outcome of a turn without effects, once a linearizable read has shown that the state it saw was current. */
  #confirm(view: View, work: CallWork, outcome: Outcome): void {
    const { host } = this;
    const { token, writer } = view;
    const end = (isCurrent: boolean | Error): void => {
      this.#confirmations--;
      // Spec rule "reply: the state that the turn saw is current"
      if (isCurrent === true) {
        host.count('reads');
        work.reply('unlogged', outcome);
      } else if (isCurrent === false) {
        host.count('conflicts');
        this.#invalidate(view);
        this.#conflicted.push(work);
      } else this.#replyWithout(work, host.storeFailed(isCurrent));
      host.schedule(this);
    };
    const read = (): void => void host.store.query$(['confirm', this.actor, token, writer]).subscribe({ next: end, error: end });
    this.#confirmations++;
    // Spec rule "reply: the earlier turns have committed"
    if (view.readers === undefined) read();
    else view.readers.push((hasCommitted) => (hasCommitted ? read() : end(false)));
  }

  /** Ends an attempt that has no outcome, because the store failed. */
  #replyWithout(work: CallWork, refusal: Outcome | undefined): void {
    work.reply(refusal === undefined ? 'unknown' : 'declined', refusal ?? '');
  }

  #reportFailure(work: TurnWork, error: RefusedError): void {
    const { cause } = error;
    this.host.count('failures');
    // Callers receive their errors, but not the stack that locates a bug.
    if (work.type === 'call' && !(cause instanceof TypeError || cause instanceof ReferenceError)) return;
    const attempt = work.type === 'message' ? ` (attempt ${work.invocation.failures + 1} of ${this.host.settings.maxAttempts})` : '';
    const details = (cause instanceof Error && cause.stack) || error.message;
    this.host.environment.logger.warn(`method ${work.invocation.method} of ${JSON.stringify(this.actor)} failed${attempt}: ${details}`);
  }

  /** Removes loaded messages from the queue. Those that are still in the inbox are loaded again later. */
  #dropMessages(isObsolete: (message: Message) => boolean): void {
    // Loaded messages are always at the front of the queue.
    let count = 0;
    while (this.#queue[count]?.type === 'message') count++;
    const kept = (this.#queue.slice(0, count) as MessageWork[]).filter(({ invocation }) => !isObsolete(invocation));
    if (kept.length < count) this.#queue.splice(0, count, ...kept);
  }

  #invalidate(view: View): void {
    if (this.#view === view) this.#view = undefined;
  }

  #resume(): void {
    this.#isWaiting = false;
    this.host.schedule(this);
  }

  /** Returns a random integer from 1 to 2^52. */
  #newWriter(): number {
    const { random } = this.host.environment;
    return (random.uint32() >>> 12) * 2 ** 32 + random.uint32() + 1;
  }
}

export const expired = (): Outcome =>
  failure(
    new RefusedError('UNAVAILABLE', 'the call expired in log time before it could commit; nothing happened. Check the clocks of the nodes'),
  );
