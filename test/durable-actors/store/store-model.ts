import { RefusedError } from '@synod/core';
import { encodeFailure, isSuccess } from '../../../packages/durable-actors/src/encoding/outcome.js';
import type {
  CallId,
  ClaimRequest,
  Command,
  Commit,
  HistoryChange,
  Join,
  MessageAmendment,
  MessageId,
  Operation,
  OperationResult,
  OutgoingMessage,
} from '../../../packages/durable-actors/src/store/commands.js';
import { STORE_LIMITS } from '../../../packages/durable-actors/src/store/limits.js';

// Replicas must agree on these numbers, so a change to one of them needs a new version of the store.
const OVERHEAD_BYTES = { actor: 160, message: 500, tombstone: 200, call: 64, history: 600, entry: 32 };
const SMALL_OUTCOME_CHARACTERS = 1024;
const TOMBSTONE_TTL_MS = 600_000;
const OUTCOME_BUCKET_MS = 1000;
const OVERFLOW_RETRY_MS = 60_000;
export const MAX_CALL_LIFETIME_MS = 7_200_000;
/** Max time for which an idle store keeps an expired record. */
const MAX_IDLE_EXPIRY_DELAY_MS = 240_000;

/** The state of an actor on which a turn ran. Unlike the store's token, it names the last commit itself. */
export interface View {
  readonly lastCommit: Commit | undefined;
  /** If the actor had neither state nor a tombstone, the number of tombstones that had ever been written. */
  readonly tombstonesWritten?: number;
}

interface Message extends Omit<OutgoingMessage, 'delayMs'> {
  key: string;
  /** Undefined for a timer. */
  readonly sender: string | undefined;
  /** 0 for a message. */
  setOrder: number;
  status: 'pending timer' | 'due' | 'backing off' | 'waiting for room' | 'dead';
  dueAt: number;
  failures: number;
  neededBytes: number;
  lostSessions: string[];
}

interface Session {
  readonly id: string;
  readonly node: string;
  readonly leaseMs: number;
  commands: number;
  renewedAt: number;
  status: 'active' | 'bypassed' | 'retired';
}

type Claim = ClaimRequest & { readonly session: string };

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
const sizeOfState = (actor: string, state: string | undefined): number =>
  state === undefined ? 0 : OVERHEAD_BYTES.actor + actor.length + state.length;
const sizeOfContent = ({ actor, key, method, args }: Omit<OutgoingMessage, 'delayMs'>): number =>
  OVERHEAD_BYTES.message + actor.length + key.length + method.length + args.length;
const sizeOfMessage = (message: Message): number => sizeOfContent(message) + (message.status === 'due' ? message.neededBytes : 0);
const isInInbox = ({ status }: Message): boolean => status !== 'pending timer' && status !== 'dead';
const classOf = ({ actor }: Message): string | undefined => actor.split('/')[0];
const sizeOfHistory = (actor: string, history: HistoryChange | undefined): number =>
  history === undefined
    ? 0
    : OVERHEAD_BYTES.history + actor.length + history.name.length + sum(history.entries.map(({ length }) => OVERHEAD_BYTES.entry + length));
const forgottenAt = ({ expiresAt }: CallId): number => Math.ceil(expiresAt / OUTCOME_BUCKET_MS) * OUTCOME_BUCKET_MS + 1;

/** A reference implementation of `ActorStore`: flat lists, without tokens, indexes, running totals or snapshots. */
export class StoreModel {
  version: 1 | 2 | 3 | 4 = 1;
  #latestTurnTime = 0;
  time = 0;
  readonly states = new Map<string, string>();
  /** Each actor has at most one history. This has all its entries. */
  readonly histories = new Map<string, HistoryChange>();
  /** In order of arrival in their inboxes. */
  messages: Message[] = [];
  sessions: Session[] = [];
  /** In log order. */
  claims: Claim[] = [];
  readonly calls = new Map<string, { readonly call: CallId; readonly record: string | readonly string[] }>();
  readonly #lastCommits = new Map<string, Commit>();
  readonly #views = new WeakMap<Commit, View>();
  readonly #tombstones: { readonly commit: Commit; readonly dueAt: number }[] = [];
  readonly #acquitted = new Set<string>();
  #purged = 0;
  #enqueued = 0;
  #maxStoredBytes = 0;

  /**
   * `onSituation` receives the name of each rare situation that occurs. If there is room for only one of two messages with equal needs,
   * either may resume, and `isPreferred` decides.
   */
  constructor(
    private readonly onSituation: (name: string) => void,
    private readonly isPreferred: (message: MessageId & { readonly actor: string }) => boolean,
  ) {}

  // ── queries ────────────────────────────────────────────────────────────────────────────────────────────────────────

  get bytes(): number {
    const live = sum([...this.states].map(([actor, state]) => sizeOfState(actor, state))) + sum(this.messages.map(sizeOfMessage));
    if (this.version === 1) return live;
    const calls = sum([...this.calls].map(([id, { record }]) => OVERHEAD_BYTES.call + id.length + record.length));
    const histories = sum([...this.histories].map(([actor, history]) => sizeOfHistory(actor, history)));
    return live + histories + calls + sum(this.#tombstones.map(({ commit }) => OVERHEAD_BYTES.tombstone + commit.actor.length));
  }

  /** The latest log time at which the store must ask for `advance`. */
  get latestDeadline(): number {
    const dueTimes = this.#scheduled.map(({ dueAt }) => dueAt);
    if (this.version === 1) return Math.min(...dueTimes);
    const delay = this.messages.some(({ status }) => status === 'waiting for room') ? 0 : MAX_IDLE_EXPIRY_DELAY_MS;
    const expiries = [...this.#tombstones.map(({ dueAt }) => dueAt), ...[...this.calls.values()].map(({ call }) => forgottenAt(call))];
    const nextExpiry = Math.max(this.time, Math.min(...expiries));
    return Math.min(...dueTimes, ...this.sessions.map((session) => this.#expiryOf(session)), nextExpiry + delay);
  }

  inboxOf(actor: string): Message[] {
    return this.messages.filter((message) => message.actor === actor && isInInbox(message));
  }

  holderOf(actor: string): Claim | undefined {
    return this.claims.find((claim) => claim.actor === actor);
  }

  resultOfEndedCall(call: CallId): OperationResult | undefined {
    const { record } = this.calls.get(call.id) ?? {};
    if (typeof record === 'string') return { outcome: record };
    return this.time > call.expiresAt || call.expiresAt > this.time + MAX_CALL_LIFETIME_MS ? 'expired' : undefined;
  }

  load(actor: string): View {
    const lastCommit = this.#lastCommits.get(actor);
    return this.#hasRecord(actor) ? { lastCommit } : { lastCommit, tombstonesWritten: this.#purged + this.#tombstones.length };
  }

  /** Must be called for each commit before it is applied. */
  recordTurn(commit: Commit, view: View): void {
    this.#views.set(commit, view);
  }

  // ── log entries ────────────────────────────────────────────────────────────────────────────────────────────────────

  apply(command: Command, time: number): OperationResult[] {
    this.time = time;
    this.#maxStoredBytes = command.maxStoredBytes;
    this.#expireRecords(STORE_LIMITS.purgesPerOperation * command.operations.length);
    const session = this.sessions.find(({ id }) => id === command.session);
    if (session !== undefined) Object.assign(session, { commands: session.commands + 1, renewedAt: time });
    const results = command.operations.map((operation) => this.#applyOperation(operation, command));
    this.#resumeWaiting();
    return results;
  }

  advance(time: number): void {
    this.time = time;
    this.#fireTimers();
    if (this.version === 1) return;
    const expired = this.sessions.filter((session) => this.#expiryOf(session) <= time);
    if (expired.length > 1) this.onSituation('two leases expire together');
    this.#endSessions(expired, 'lost');
    const tombstones = this.#tombstones.length;
    this.#expireRecords(STORE_LIMITS.purgesPerStep);
    if (this.#tombstones.length < tombstones) this.onSituation('a tombstone expires without a command');
    this.#resumeWaiting();
  }

  #applyOperation(operation: Operation, command: Command): OperationResult {
    if (operation.kind === 'commit') {
      const result = this.#commit(operation, command);
      if (operation.releases) this.#release(operation.actor, command.session, operation.claim);
      return result;
    }
    if (operation.kind === 'removeDeadLetter') return this.#removeDeadLetter(operation.id, operation.requeues);
    if (operation.kind === 'amendMessage') return this.#amend(operation);
    if (this.version === 1 || command.session === undefined) return 'conflict';
    if (operation.kind === 'join') return this.#join(operation, command.session);
    const session = this.sessions.find(({ id }) => id === command.session);
    if (session === undefined && operation.kind === 'claim') this.onSituation('an ended session claims an actor');
    return session !== undefined && this.#applyInSession(operation, session) ? 'done' : 'conflict';
  }

  // ── commits ────────────────────────────────────────────────────────────────────────────────────────────────────────

  #commit(commit: Commit, command: Command): OperationResult {
    const rejection = this.#checkCommit(commit, command.session);
    if (rejection !== undefined) return rejection;
    const { actor, call } = commit;
    const message = commit.message && this.#findDue(actor, commit.message);
    if (commit.message !== undefined && (message === undefined || this.#isHeldBack(message))) return 'conflict';

    const state = commit.state ?? (commit.deletes ? undefined : this.states.get(actor));
    const history = this.#historyAfter(commit);
    const growth = this.#growthOf(commit, state, message) + sizeOfHistory(actor, history) - sizeOfHistory(actor, this.histories.get(actor));
    const refusal = this.#checkLimits(commit, command, growth);
    const outcome = refusal ?? commit.outcome;
    if (call !== undefined) this.calls.set(call.id, { call, record: outcome });
    if (message !== undefined && isSuccess(outcome)) this.#remove((each) => each === message);
    else if (message !== undefined && refusal !== undefined && this.version > 1)
      this.#suspend(message, { status: 'waiting for room', neededBytes: message.neededBytes + growth }, OVERFLOW_RETRY_MS);
    else if (message !== undefined) this.#failAttempt(message, commit.retryInMs);
    if (refusal !== undefined) return { outcome };

    if (state !== undefined && !this.states.has(actor) && this.#hasRecord(actor)) this.onSituation('an actor is re-created');
    this.#lastCommits.set(actor, commit);
    if (state === undefined) {
      this.states.delete(actor);
      this.#tombstones.push({ commit, dueAt: this.time + TOMBSTONE_TTL_MS });
    } else this.states.set(actor, state);
    if (history === undefined) this.histories.delete(actor);
    else this.histories.set(actor, history);
    if (commit.deletes) this.#cancelTimers(actor);
    this.#latestTurnTime = Math.max(this.#latestTurnTime, commit.now ?? 0);
    if (commit.endsSelfMessages && this.version > 2) this.#endSelfMessages(actor);
    for (const key of commit.cancels ?? []) this.#cancelTimers(actor, key);
    for (const outgoing of commit.outgoing ?? []) this.#enqueue(actor, outgoing);
    return 'done';
  }

  #historyAfter({ actor, deletes, histories: [change] = [] }: Commit): HistoryChange | undefined {
    const before = deletes ? undefined : this.histories.get(actor);
    if (change === undefined) return before;
    const entries = [...(before?.entries ?? []), ...change.entries];
    if (before?.entries.length === 0 && change.entries.length > 0) this.onSituation('an emptied history grows again');
    return { ...change, entries: entries.slice(entries.length - (change.next - change.first)) };
  }

  #checkCommit(commit: Commit, session: string | undefined): OperationResult | undefined {
    const { actor, call } = commit;
    const holder = this.holderOf(actor);
    const isHolder = holder !== undefined && holder.session === session && holder.id === commit.claim;
    const ended = call && this.resultOfEndedCall(call);
    const { lastCommit, tombstonesWritten = -1 } = this.#views.get(commit) as View;
    const isUnchanged = lastCommit === this.#lastCommits.get(actor);
    const isKnownUnchanged = isUnchanged && (this.#hasRecord(actor) || this.#purged <= tombstonesWritten);
    const isEarly = (commit.now ?? 0) > Math.max(this.time, this.#latestTurnTime) && (this.version < 4 || commit.claim === undefined);
    if (isEarly) this.onSituation('a turn is ahead of the log time');
    if (isHolder && commit.isExclusive && typeof ended !== 'object') {
      if (isEarly) return 'conflict';
      if (ended === 'expired') this.onSituation('an exclusive turn outlives its call');
      if (!isKnownUnchanged) this.onSituation('an exclusive turn outlives a tombstone');
      return undefined;
    }
    if (typeof ended === 'object' && call !== undefined && call.expiresAt - this.time < call.expiresAt % OUTCOME_BUCKET_MS)
      this.onSituation('a call is retried around its deadline');
    if (ended !== undefined) return ended;
    if (holder !== undefined && !isHolder) {
      if (isKnownUnchanged) this.onSituation('a claim alone rejects a commit');
      return 'conflict';
    }
    if (!isUnchanged && tombstonesWritten >= 0 && !this.#hasRecord(actor)) this.onSituation('a turn misses the whole life of an actor');
    return isKnownUnchanged && !isEarly ? undefined : 'conflict';
  }

  #growthOf({ actor, call, outcome, outgoing = [] }: Commit, state: string | undefined, consumed: Message | undefined): number {
    const replaced = outgoing.flatMap(({ actor, key }) =>
      this.messages.filter((each) => each.status === 'pending timer' && each.actor === actor && each.key === key),
    );
    const outcomeBytes = call !== undefined && this.version > 1 ? Math.max(0, outcome.length - SMALL_OUTCOME_CHARACTERS) : 0;
    const added = sizeOfState(actor, state) + sum(outgoing.map(sizeOfContent)) + outcomeBytes;
    return added - sizeOfState(actor, this.states.get(actor)) - sum([...replaced, ...(consumed ? [consumed] : [])].map(sizeOfMessage));
  }

  /** Returns the outcome with which a limit refuses a commit. */
  #checkLimits(commit: Commit, { maxInboxMessages, maxStoredBytes }: Command, growth: number): string | undefined {
    const sent = (commit.outgoing ?? []).filter(({ delayMs }) => delayMs === undefined);
    const overflow = sent.find(({ actor }, i) => {
      const remaining = this.inboxOf(actor).filter(({ id }) => id !== commit.message?.id);
      return remaining.length + sent.slice(0, i + 1).filter((each) => each.actor === actor).length > maxInboxMessages;
    });
    if (overflow !== undefined && (commit.call !== undefined || this.version === 1)) {
      this.onSituation('a full inbox refuses a turn');
      const problem = `the inbox of ${overflow.actor} is limited to ${maxInboxMessages} messages. Try again later`;
      return encodeFailure(new RefusedError('INBOX_FULL', problem));
    }
    if (overflow !== undefined) this.onSituation('a message sends to a full inbox');
    if (growth <= 0 || this.#makeRoom(growth)) return undefined;
    this.onSituation('a full store refuses a turn');
    const problem = `the actors are limited to ${maxStoredBytes} bytes. Delete actors, or raise maxStoredBytes`;
    return encodeFailure(new RefusedError('STORE_FULL', problem));
  }

  // ── tombstones and outcomes ────────────────────────────────────────────────────────────────────────────────────────

  #hasRecord(actor: string): boolean {
    return this.states.has(actor) || this.#tombstones.some(({ commit }) => commit === this.#lastCommits.get(actor));
  }

  #makeRoom(bytes: number): boolean {
    const fits = (): boolean => this.bytes + bytes <= this.#maxStoredBytes;
    while (this.version > 1 && this.#tombstones.length > 0 && !fits()) {
      this.onSituation('a full store purges a tombstone early');
      this.#purgeOldestTombstone();
    }
    return fits();
  }

  #expireRecords(maxPurges: number): void {
    for (const [id, { call }] of this.calls) if (forgottenAt(call) <= this.time) this.calls.delete(id);
    for (let i = 0; i < maxPurges && this.#tombstones.some(({ dueAt }) => dueAt <= this.time); i++) this.#purgeOldestTombstone();
  }

  #purgeOldestTombstone(): void {
    const actor = this.#tombstones.shift()?.commit.actor as string;
    if (this.states.has(actor)) this.onSituation('the tombstone of a re-created actor is purged');
    this.#purged++;
  }

  // ── messages and timers ────────────────────────────────────────────────────────────────────────────────────────────

  #findDue(actor: string, { id, key }: MessageId): Message | undefined {
    return this.inboxOf(actor).find((each) => each.id === id && each.key === key && each.status === 'due');
  }

  #isHeldBack(message: Message): boolean {
    return message.sender !== undefined && this.inboxOf(message.actor).find(({ sender }) => sender === message.sender) !== message;
  }

  #remove(isRemoved: (message: Message) => boolean): void {
    this.messages = this.messages.filter((message) => !isRemoved(message));
  }

  #moveToEnd(message: Message): void {
    this.messages = [...this.messages.filter((each) => each !== message), message];
  }

  #enqueue(sender: string, { delayMs, ...content }: OutgoingMessage): void {
    if (delayMs !== undefined) this.#cancelTimers(content.actor, content.key);
    this.messages.push({
      ...content,
      ...(delayMs === undefined ? { sender, status: 'due' } : { sender: undefined, status: 'pending timer' }),
      setOrder: delayMs === undefined ? 0 : ++this.#enqueued,
      dueAt: this.time + (delayMs ?? 0),
      failures: 0,
      neededBytes: 0,
      lostSessions: [],
    });
  }

  /** Cancels the timer with this key, or all of them. */
  #cancelTimers(actor: string, key?: string): void {
    this.#remove((each) => {
      if (each.actor !== actor || each.sender !== undefined || (key ?? each.key) !== each.key) return false;
      if (each.status === 'dead') this.onSituation('a dead timer is cancelled');
      return each.status !== 'dead' || this.version > 1;
    });
  }

  #endSelfMessages(actor: string): void {
    for (const { status } of this.messages.filter((each) => each.actor === actor && each.sender === actor))
      this.onSituation(`a deletion ends a self-message that is ${status}`);
    this.#remove((each) => each.actor === actor && each.sender === actor);
  }

  #failAttempt(message: Message, retryInMs: number | undefined): void {
    const failed = { failures: message.failures + 1, neededBytes: 0 };
    const hasRoom = this.messages.filter(({ status }) => status === 'dead').length < STORE_LIMITS.deadLetters;
    if (retryInMs === undefined && hasRoom) return void Object.assign(message, failed, { status: 'dead', lostSessions: [] });
    if (retryInMs === undefined) this.onSituation('the dead letters are full');
    const delayMs = retryInMs ?? OVERFLOW_RETRY_MS;
    this.#suspend(message, { ...failed, status: 'backing off', dueAt: this.time + delayMs }, delayMs);
  }

  /** If too many timers wait in inboxes, a timer is pending for `delayMs` instead. */
  #suspend(message: Message, changes: Partial<Message>, delayMs: number): void {
    const isFull =
      this.#timerBytes(({ status }) => status === 'backing off' || status === 'waiting for room') >= STORE_LIMITS.suspendedTimerBytes;
    Object.assign(message, changes, { lostSessions: [] });
    if (this.version < 3 || message.sender !== undefined || !isFull) return;
    this.onSituation(`a timer that is ${message.status} becomes pending`);
    Object.assign(message, { status: 'pending timer', dueAt: this.time + delayMs, neededBytes: 0, setOrder: ++this.#enqueued });
  }

  #amend({ actor, id, action }: MessageAmendment): OperationResult {
    const message = this.messages.find((each) => each.actor === actor && each.id === id && each.status !== 'dead');
    if (message === undefined) return 'conflict';
    if (action === 'discard') this.#remove((each) => each === message);
    else if (message.status === 'backing off' || (message.status === 'pending timer' && message.failures > 0))
      this.#makeDue(message, this.time);
    else return 'conflict';
    return 'done';
  }

  #removeDeadLetter(id: string, requeues: boolean): OperationResult {
    const letter = this.messages.find((each) => each.id === id && each.status === 'dead');
    if (letter === undefined) return 'conflict';
    this.#remove((each) => each === letter);
    if (!requeues) return 'done';
    const key = this.version === 1 ? id : letter.key;
    // Version 1 has kept the letter of a timer that was replaced.
    if (this.messages.some((each) => each.actor === letter.actor && each.key === key && each.status !== 'dead')) return 'conflict';
    this.onSituation('a dead letter is retried');
    this.messages.push({ ...letter, key, status: 'due', dueAt: this.time, failures: 0 });
    return 'done';
  }

  #timerBytes(isCounted: (timer: Message) => boolean): number {
    return sum(this.messages.filter((each) => each.sender === undefined && isCounted(each)).map(sizeOfMessage));
  }

  #mayFire(timer: Message): boolean {
    if (this.version < 3 || this.#timerBytes(({ status }) => status === 'due') < STORE_LIMITS.dueTimerBytes) return true;
    const mayFire =
      this.#timerBytes((each) => each.status === 'due' && classOf(each) === classOf(timer)) < STORE_LIMITS.dueTimerBytesPerClass;
    if (timer.dueAt <= this.time)
      this.onSituation(mayFire ? 'a timer fires while other classes are at the limit' : 'a due timer stays pending');
    return mayFire;
  }

  /** The messages that time alone makes due, in that order. */
  get #scheduled(): Message[] {
    const breakTie = (a: Message, b: Message): number => (this.version > 1 && a.setOrder - b.setOrder) || (a.id < b.id ? -1 : 1);
    return this.messages
      .filter((each) => each.status === 'backing off' || (each.status === 'pending timer' && this.#mayFire(each)))
      .sort((a, b) => a.dueAt - b.dueAt || breakTie(a, b));
  }

  #makeDue(message: Message, dueAt: number): void {
    if (message.status === 'pending timer') this.#moveToEnd(message);
    Object.assign(message, { status: 'due', dueAt });
  }

  #fireTimers(): void {
    for (let i = 0; i < STORE_LIMITS.firedPerStep; i++) {
      const [first, ...later] = this.#scheduled;
      if (first === undefined || first.dueAt > this.time) return;
      if (later.some(({ actor, dueAt, status }) => actor === first.actor && dueAt === first.dueAt && status === 'pending timer'))
        this.onSituation('timers of one actor are due together');
      this.#makeDue(first, first.dueAt);
    }
  }

  #resumeWaiting(): void {
    const waiting = this.messages.filter(({ status }) => status === 'waiting for room');
    waiting.sort((a, b) => a.neededBytes - b.neededBytes || Number(this.isPreferred(b)) - Number(this.isPreferred(a)));
    for (const message of waiting) {
      if (!this.#makeRoom(message.neededBytes)) return;
      this.onSituation('a message resumes after waiting for room');
      message.status = 'due';
    }
  }

  // ── sessions and claims ────────────────────────────────────────────────────────────────────────────────────────────

  #expiryOf({ id, status, renewedAt, leaseMs }: Session): number {
    const claims = this.claims.filter(({ session }) => session === id);
    if (claims.length === 0 && status === 'active') return Number.POSITIVE_INFINITY;
    const isAlone = status === 'active' && this.sessions.every((other) => other.id === id || other.status !== 'active');
    if (isAlone && this.version > 2) {
      if (renewedAt + leaseMs < this.time) this.onSituation('a lone host outlasts its lease');
      return Number.POSITIVE_INFINITY;
    }
    return renewedAt + leaseMs * 2 ** Math.max(0, ...claims.map(({ crashes }) => crashes));
  }

  #join({ node, leaseMs, replaces, acquits }: Join, id: string): OperationResult {
    const previous = this.sessions.find((session) => session.node === node);
    if (previous !== undefined && previous.id !== replaces) {
      this.onSituation('a delayed join is refused');
      return 'conflict';
    }
    this.#endSessions(previous ? [previous] : [], 'lost');
    if (acquits !== undefined) this.#acquitted.add(acquits);
    this.sessions.push({ id, node, leaseMs, commands: 1, renewedAt: this.time, status: 'active' });
    return 'done';
  }

  /** Returns false if the operation conflicts. */
  #applyInSession(operation: Operation, session: Session): boolean {
    switch (operation.kind) {
      case 'claim':
        this.claims.push({ ...operation, session: session.id });
        return true;
      case 'release':
        this.#release(operation.actor, session.id, operation.claim);
        return true;
      case 'bypass': {
        const silent = this.sessions.find(({ id, commands }) => id === operation.session && commands === operation.commands);
        if (session.status !== 'active' || silent?.status !== 'active') return false;
        silent.status = 'bypassed';
        if (!this.claims.some((claim) => claim.session === silent.id)) silent.renewedAt = this.time;
        return true;
      }
      case 'resume':
        if (session.status !== 'bypassed') return false;
        session.status = 'active';
        return true;
      case 'retire':
        session.status = 'retired';
        return true;
      case 'leave':
        this.#endSessions([session], 'left');
        return true;
      default:
        return operation.kind === 'renew';
    }
  }

  #release(actor: string, session: string | undefined, id: number | undefined): void {
    this.claims = this.claims.filter((claim) => claim.actor !== actor || claim.session !== session || claim.id !== id);
  }

  /** Blames only the claims that held their actors, because no turn has started under the others. */
  #endSessions(ended: readonly Session[], how: 'lost' | 'left'): void {
    const claims = this.claims.filter(({ session }) => ended.some(({ id }) => id === session));
    if (how === 'lost') for (const claim of claims) if (this.holderOf(claim.actor) === claim) this.#blame(claim);
    this.claims = this.claims.filter((claim) => !claims.includes(claim));
    this.sessions = this.sessions.filter((session) => !ended.includes(session));
  }

  #blame({ actor, turns, session }: Claim): void {
    const withSession = (lost: readonly string[] = []): string[] => [...lost.filter((each) => !this.#acquitted.has(each)), session];
    for (const turn of turns) {
      const message = 'key' in turn ? this.#findDue(actor, turn) : undefined;
      if (message !== undefined) {
        this.onSituation('a message is blamed');
        message.lostSessions = withSession(message.lostSessions);
      } else if ('expiresAt' in turn && this.resultOfEndedCall(turn) === undefined) {
        this.onSituation('a call is blamed');
        this.calls.set(turn.id, { call: turn, record: withSession(this.calls.get(turn.id)?.record as string[] | undefined) });
      }
    }
  }
}
