import { Subscription, timer } from 'rxjs';
import { BackOff } from '../../../back-off.js';
import { Kind } from '../../messages/kinds.js';
import { type ParkReads, WATCH_POLL_MS, type WatchRequest, type WatchResponse } from '../../messages/watches.js';
import { MESSAGE_CHUNK_BYTES, overflowsMessage } from '../../shared/message-size-limits.js';
import { type ReadCursorPort, sendClose } from '../change-feed/read-cursors.js';
import type { WatchEnvironment } from './watch-calls.js';
import type { WatchedRead } from './watched-read.js';

/** The min time in ms between two requests. It limits the rate of messages while a result changes constantly. */
const MIN_REQUEST_INTERVAL_MS = 5;
/** Limits of the time in ms that a response may take, beyond the time for which the replica may hold the request. */
const SLACK_MS = { least: 350, most: 30_000 };
const SLACK_DECAY = 0.9;
/** Limits of the pause in ms before a new session. An attempt costs two small frames, so the pause stays short. */
const BACKOFF_MS = { least: 20, most: 400 };
/** A session that fails after this time in ms is not a repeated failure. */
const STABLE_AFTER_MS = 2000;
/** The size in bytes of an added read in a request, without its query, and that of a removed id. */
const ADDED_BYTES = 12;
const REMOVED_BYTES = 8;

export interface ConnectionHost {
  /** The highest slot that the log is known to have reached. */
  logEnd(): number;
  reads(): Iterable<WatchedRead>;
  /** Receives the responses in order, including the one that ends a session. Undefined means that the replica is silent. */
  onResponse(response: WatchResponse | undefined): void;
}

class Session {
  sent = 0;
  received = 0;
  token = 0;
  acknowledged = 0;
  /** The number of requests up to the last one with changes. Further changes wait for its acknowledgement. */
  changesEnd = 1;
  /** The position in the last request. */
  atLeast = 0;
  sentAt = 0;
  readonly added = new Set<WatchedRead>();
  readonly removed: number[] = [];

  constructor(
    readonly id: number,
    readonly openedAt: number,
  ) {}
}

/**
 * Keeps one long poll open at a replica, for all watches of a client. After a refusal, a lost message or silence, it opens a new session at
 * the next replica. It sends the reads only once that replica has accepted the session.
 */
export class WatchConnection {
  #session: Session | undefined;
  #failures = 0;
  #slackMs = SLACK_MS.least;
  /** The last sessions that ended in silence. A response to one of them shows that the slack is too short. */
  #silentSessions: readonly number[] = [];
  readonly #backOff: BackOff;
  /** The timer of the next request. */
  #pause = Subscription.EMPTY;
  #timeout = Subscription.EMPTY;

  constructor(
    private readonly host: ConnectionHost,
    private readonly port: Pick<ReadCursorPort<ParkReads>, 'send'>,
    private readonly environment: WatchEnvironment,
  ) {
    this.#backOff = new BackOff(BACKOFF_MS.least, BACKOFF_MS.most, environment.random);
  }

  get isServed(): boolean {
    return this.#session !== undefined && this.#session.received > 0;
  }

  start(): void {
    this.#failures = 0;
    this.#open();
  }

  stop(): void {
    const session = this.#session;
    if (session !== undefined && this.isServed) this.#send(session, { added: [], removed: [], closes: true });
    this.#session = undefined;
    this.#pause.unsubscribe();
    this.#timeout.unsubscribe();
  }

  /** Parks a read, or parks it again, so that the replica sends a result that is at least as new as all that the client has seen. */
  add(read: WatchedRead): void {
    if (this.isServed) this.#session?.added.add(read);
    this.requestSoon();
  }

  remove(read: WatchedRead): void {
    this.#session?.added.delete(read);
    if (this.isServed) this.#session?.removed.push(read.id);
    this.requestSoon();
  }

  onResponse(response: WatchResponse): void {
    const { session: id, status, seq } = response;
    const session = this.#session;
    if (this.#silentSessions.includes(id)) {
      this.#silentSessions = [];
      this.#slackMs = Math.min(2 * this.#slackMs, SLACK_MS.most);
    }
    if (session?.id !== id) return;
    if (this.#now - session.sentAt < WATCH_POLL_MS + this.#slackMs / 4)
      this.#slackMs = Math.max(SLACK_MS.least, SLACK_DECAY * this.#slackMs);
    if (status === 'refused' || status === 'unsupported') return this.#fail(session, response);
    if (seq < session.received) return;
    if (seq > session.received) return this.#fail(session, undefined);
    if (seq === 0) for (const read of this.host.reads()) session.added.add(read);
    [session.received, session.token, session.acknowledged] = [seq + 1, response.token, response.acknowledged];
    this.#expectResponse(session, WATCH_POLL_MS);
    this.requestSoon();
    this.host.onResponse(response);
  }

  /** Sends a request if the last one has been answered, if the reads have changed, or if the replica must reach the slot `atLeast`. */
  requestSoon(atLeast = 0): void {
    const session = this.#session;
    if (session === undefined || !this.#pause.closed || session.acknowledged < session.changesEnd) return;
    if (session.acknowledged < session.sent && session.added.size + session.removed.length === 0 && atLeast <= session.atLeast) return;
    this.#after(session.sentAt + MIN_REQUEST_INTERVAL_MS - this.#now, () => {
      const changes = takeChanges(session);
      const isHeld = session.acknowledged < session.sent;
      this.#send(session, changes);
      if (changes.added.length + changes.removed.length > 0) session.changesEnd = session.sent;
      if (!isHeld) this.#expectResponse(session, WATCH_POLL_MS);
    });
  }

  get #now(): number {
    return this.environment.scheduler.now();
  }

  #open(): void {
    const session = (this.#session = new Session(this.environment.random.uint32(), this.#now));
    this.#expectResponse(session, 0);
    this.#send(session, { added: [], removed: [], closes: false });
  }

  #send(session: Session, changes: Omit<WatchRequest, 'seq' | 'token'>): void {
    [session.sentAt, session.atLeast] = [this.#now, this.host.logEnd()];
    const request = { ...changes, seq: session.sent++, token: session.token };
    // A request that cannot be sent counts as lost.
    sendClose(this.port, { kind: Kind.parkReads, session: session.id, atLeast: session.atLeast, failures: this.#failures, request });
  }

  #expectResponse(session: Session, heldMs: number): void {
    this.#timeout.unsubscribe();
    this.#timeout = timer(heldMs + this.#slackMs, this.environment.scheduler).subscribe(() => {
      this.#silentSessions = [...this.#silentSessions.slice(-15), session.id];
      this.#fail(session, undefined);
    });
  }

  #fail(session: Session, response: WatchResponse | undefined): void {
    const wasStable = this.isServed && this.#now - session.openedAt >= STABLE_AFTER_MS;
    this.#failures = wasStable ? 1 : this.#failures + 1;
    // A replica that cannot park reads holds the request until the log grows, so the next one is the client's long poll.
    if (wasStable || response?.status === 'unsupported') this.#backOff.reset();
    // Waiting for a silent replica counts toward the pause.
    const pauseMs = this.#backOff.next() - (this.isServed ? 0 : this.#now - session.openedAt);
    this.stop();
    this.#after(Math.max(MIN_REQUEST_INTERVAL_MS, pauseMs), () => this.#open());
    this.host.onResponse(response);
  }

  #after(delayMs: number, work: () => void): void {
    this.#pause = timer(Math.max(0, delayMs), this.environment.scheduler).subscribe(() => {
      this.#pause = Subscription.EMPTY;
      work();
    });
  }
}

/** Removes as many unsent changes as fit in one message. */
const takeChanges = (session: Session): Omit<WatchRequest, 'seq' | 'token'> => {
  const removed = session.removed.splice(0, MESSAGE_CHUNK_BYTES / REMOVED_BYTES);
  const added: WatchRequest['added'][number][] = [];
  let bytes = removed.length * REMOVED_BYTES;
  for (const read of session.added) {
    const { id, query } = read;
    if (overflowsMessage(bytes, query.length + ADDED_BYTES)) break;
    bytes += query.length + ADDED_BYTES;
    added.push({ id, query });
    session.added.delete(read);
  }
  return { added, removed, closes: false };
};
