import type { Socket } from 'node:net';
import { MemoryFullError, QueryError, RefusedError } from '@synod/core';
import type { Failure, Reply } from '../store/reply.js';
import { accessOf } from './command-batch.js';
import { interpret, protocolError } from './command-dispatch.js';
import { failureFrom, unavailable } from './error-replies.js';
import { LIMITS, UNAUTHENTICATED_LIMITS } from './limits.js';
import { notifyPendingWrites } from './notify-pending-writes.js';
import { ProtocolError, RequestReader } from './request-reader.js';
import { NO_REPLY, type ServerReply, toResp } from './resp-encoder.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';
import { executedCommandsOf, type StoreTask } from './store-task.js';
import { submitWhileFull } from './submit-while-full.js';
import { FollowUpTask, replyTask, TaskQueue } from './task-queue.js';

/** Grace period in ms for a client to read its last replies and close its end of the connection. */
const CLOSE_GRACE_MS = 1_000;

const NO_BUFFERED_BYTES = { received: 0, unsent: 0 } as const;

/**
 * Max bytes from an unauthenticated client to parse at once. Chunks are kept small because a stored argument keeps its whole chunk in
 * memory.
 */
const UNAUTHENTICATED_CHUNK_BYTES = 4_096;

const CLIENT_EVICTED = unavailable(
  'the clients of this node exceed its memory limit for unfinished commands and unread replies, and this client uses the most. Its unanswered commands were not executed',
);

const PREVIOUS_OUTCOME_UNKNOWN = unavailable('the outcome of the command before it is unknown, so nothing happened');
const PREVIOUS_WRITE_REFUSED = unavailable('a write before it was refused, so nothing happened');

const LINEARIZABLE = { consistency: 'linearizable' } as const;
const LOCAL = { consistency: 'local' } as const;

/**
 * The connection of one Redis client, with pipelining. Commands take effect and are answered in order: one batch is in flight to the store
 * at a time, and commands that arrive meanwhile form the next. Consecutive writes, with any small reads between them, become one log
 * command; consecutive reads become one query.
 */
export class Connection {
  readonly #queue: TaskQueue;
  readonly #reader: RequestReader;
  readonly #session: Session;
  #out = '';
  /** Pub/sub messages held back while a store request is in flight. This client may have published them, and must get its reply first. */
  #deferredMessages = '';
  #running = false;
  /** Size in bytes of the store request in flight; 0 if there is none. */
  #inFlightBytes = 0;
  /** True once the connection is closing, and further input is ignored. */
  #ending = false;
  /** True while input from an unauthenticated client is being parsed. Each of its commands then runs at once, instead of being queued. */
  #isPreAuth = false;

  constructor(
    private readonly serverState: ServerState,
    private readonly socket: Socket,
  ) {
    this.#session = serverState.openSession(socket, {
      end: () => this.#end(),
      destroy: () => socket.destroy(),
      push: (reply) => this.#push(reply),
      bufferedBytes: () =>
        socket.destroyed
          ? NO_BUFFERED_BYTES
          : { received: this.#reader.bufferedBytes + this.#queue.bytes, unsent: socket.writableLength + this.#deferredMessages.length },
      evict: () => this.#evict(),
    });
    this.#queue = new TaskQueue((words) => interpret(words, this.#session, serverState));
    this.#reader = new RequestReader((words) => {
      this.#queue.push(words);
      if (this.#isPreAuth) this.#runUnauthenticated();
    });
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    socket.on('end', () => {
      this.#ending = true;
      // A client that has closed its end is gone, or about to be, so its blocked command must not consume any data.
      this.#session.unblock?.(NO_REPLY);
      if (!this.#running) this.#close();
    });
    // Socket errors, as when a client disappears, are not logged. As in Redis, the commands that the client sent are still executed.
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      this.#ending = true;
      this.#session.unblock?.(NO_REPLY);
      serverState.closeSession(this.#session);
    });
    this.#setIdleTimeout(serverState.settings.timeout * 1000);
  }

  #onData(chunk: Buffer): void {
    if (this.#ending) return;
    try {
      if (this.#session.user === undefined && !this.#running) this.#parseUnauthenticated(chunk);
      else this.#reader.push(chunk);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      if (!this.#ending) this.#queue.push(protocolError(error.message, this.#session));
      this.#ending = true;
    }
    if (this.#isFull()) this.socket.pause();
    if (!this.#running && this.#queue.length > 0) void this.#run();
    this.serverState.memoryLimit.recordTraffic(chunk.length);
  }

  /**
   * Parses input from an unauthenticated client under tight limits: commands must be small and run one at a time, and few replies may be
   * left unread.
   */
  #parseUnauthenticated(chunk: Buffer): void {
    const { socket } = this;
    this.#isPreAuth = true;
    this.#reader.bounds = UNAUTHENTICATED_LIMITS;
    socket.cork();
    try {
      for (let at = 0; at < chunk.length && !this.#ending && !socket.destroyed; at += UNAUTHENTICATED_CHUNK_BYTES) {
        this.#reader.push(chunk.subarray(at, at + UNAUTHENTICATED_CHUNK_BYTES));
        if (this.#isPreAuth && socket.writableLength > UNAUTHENTICATED_LIMITS.unsentBytes) socket.destroy();
      }
    } finally {
      this.#isPreAuth = false;
      socket.uncork();
    }
  }

  /**
   * Runs the command of an unauthenticated client at once. If it authenticates the client, the normal limits apply to the commands after
   * it.
   */
  #runUnauthenticated(): void {
    if (this.#ending) this.#queue.clear();
    else if (!this.#running) void this.#run();
    if (this.#session.user === undefined) return;
    this.#isPreAuth = false;
    this.#reader.bounds = LIMITS;
  }

  #isFull(): boolean {
    return this.#queue.length > LIMITS.waitingCommands || this.#queue.bytes + this.#inFlightBytes > LIMITS.waitingBytes;
  }

  /**
   * Runs the queued tasks. Nearly every `await` is in this one function, because an async function per step would cost an unpipelined
   * command more than the step itself.
   */
  async #run(): Promise<void> {
    this.#running = true;
    while (this.#queue.length > 0 && !this.socket.destroyed) {
      const tasks = this.#queue.takeBatch();
      if (tasks[0]!.access === 'door') {
        const running = tasks[0]!.run();
        if (running instanceof Promise) this.#flush();
        const reply = running instanceof Promise ? await running.catch(failureFrom) : running;
        if (reply instanceof FollowUpTask) this.#queue.requeue([reply.task]);
        else this.#answer(reply);
      } else {
        const batch = tasks as readonly StoreTask[];
        this.#flush();
        for (const { bytes } of batch) this.#inFlightBytes += bytes;
        let replies: readonly Reply[] = [];
        let isSplit = false;
        try {
          replies = await this.#sendToStore(batch);
          for (let i = 0; i < replies.length; i++) this.serverState.executedCommands += executedCommandsOf(batch[i]!, replies[i]!);
        } catch (error) {
          // One failing read, such as an HSCAN whose reply is too large, fails the whole query. Retry the reads one by one, so that only
          // that read fails.
          isSplit = error instanceof QueryError && batch.length > 1 && accessOf(batch) !== 'write';
          if (error instanceof MemoryFullError) replies = await this.#sendWhileFull(batch);
          else if (!isSplit) replies = this.#failBatch(batch, error);
        }
        for (let i = 0; i < replies.length; i++) {
          const { finish } = batch[i]!;
          const reply = finish === undefined ? replies[i]! : finish(replies[i]!);
          this.#answer(reply instanceof Promise ? await reply.catch(failureFrom) : reply);
        }
        if (isSplit) this.#queue.requeue(batch.map((task) => ({ ...task, alone: true })));
        else if (replies.length < batch.length) this.#queue.requeue(batch.slice(replies.length));
        this.#inFlightBytes = 0;
        this.#out += this.#deferredMessages;
        this.#deferredMessages = '';
      }
      if (this.#out.length > LIMITS.batchBytes) this.#flush();
      if (this.socket.writableLength > this.serverState.memoryLimit.unsentBytes) await this.#drained();
      if (this.socket.isPaused() && !this.#isFull()) this.socket.resume();
    }
    this.#flush();
    this.#running = false;
    if (this.#reader.bufferedBytes === 0) this.#session.transaction.dropFailedWatches();
    if (this.#ending) this.#close();
  }

  #answer(reply: ServerReply): void {
    if (this.#session.suppressedReplies > 0) this.#session.suppressedReplies--;
    else this.#bufferReply(reply);
  }

  #bufferReply(reply: ServerReply): void {
    this.#out += toResp(reply, this.#session.protocol);
  }

  /** Sends a pub/sub message between replies. Disconnects a client that leaves too much output unread. */
  #push(reply: ServerReply): void {
    if (this.#inFlightBytes > 0) this.#deferredMessages += toResp(reply, this.#session.protocol);
    else this.#bufferReply(reply);
    this.#flush();
    if (this.socket.writableLength + this.#deferredMessages.length > this.serverState.memoryLimit.unsentBytes) this.socket.destroy();
  }

  #sendToStore(batch: readonly StoreTask[]): Promise<readonly Reply[]> {
    const { client, listeners } = this.serverState.backend;
    const access = accessOf(batch);
    const requests = batch.map(({ request }) => request);
    if (access === 'write') {
      const replies = client.submit(requests);
      if (listeners !== undefined) notifyPendingWrites(requests, listeners.awaited);
      return replies;
    }
    return client.query(requests, access === 'read' ? LINEARIZABLE : LOCAL);
  }

  #sendWhileFull(batch: readonly StoreTask[]): Promise<readonly Reply[]> {
    const requests = batch.map(({ request }) => request);
    return submitWhileFull(this.serverState.backend, requests).catch((error) => this.#failBatch(batch, error));
  }

  #failBatch(batch: readonly StoreTask[], error: unknown): readonly Reply[] {
    const failure = failureFrom(error);
    // The command that timed out may still be in flight. To preserve order, refuse the queued commands, which could overtake it.
    if (failure.error.startsWith('TIMEOUT')) this.#stopPipeline(PREVIOUS_OUTCOME_UNKNOWN);
    // An overloaded group refuses some batches and accepts the next, which would leave gaps in the pipeline's writes.
    else if (error instanceof RefusedError && error.isShed && accessOf(batch) === 'write') this.#stopPipeline(PREVIOUS_WRITE_REFUSED);
    // If a batch with writes timed out, its reads get an UNAVAILABLE error instead of TIMEOUT, because a read certainly had no effect.
    const isUnknown = failure.error.startsWith('TIMEOUT') && accessOf(batch) === 'write';
    return batch.map(({ access }) => (isUnknown && access === 'read' ? PREVIOUS_OUTCOME_UNKNOWN : failure));
  }

  /** Fails the queued commands that need the store. Unparsed input must not run either, so the connection is closed if there is any. */
  #stopPipeline(failure: Failure): void {
    this.#queue.failStoreTasks(failure);
    if (this.socket.isPaused() || this.#reader.bufferedBytes > 0) this.#ending = true;
  }

  /** Writes all buffered output to the socket in one call. */
  #flush(): void {
    if (this.#out === '' || this.socket.destroyed) return;
    this.socket.write(this.#out, 'latin1');
    const { length } = this.#out;
    this.#out = '';
    this.serverState.memoryLimit.recordTraffic(length);
  }

  #drained(): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        this.socket.off('drain', done).off('close', done);
        resolve();
      };
      this.socket.on('drain', done).on('close', done);
    });
  }

  /** Closes the connection after the command in flight. Commands queued after it are discarded. */
  #end(): void {
    this.#stopReading();
    if (!this.#running) this.#close();
  }

  #stopReading(): void {
    this.#ending = true;
    // The connection is closing, so cancel any blocked command such as BLPOP. It has had no effect yet, so the client can safely retry at
    // another node.
    this.#session.unblock?.(NO_REPLY);
    this.#queue.clear();
  }

  /** Evicts the client to free its buffers. Sends an error first, unless the client already has unread output. */
  #evict(): void {
    if (this.socket.writableLength > 0) {
      this.socket.destroy();
      return;
    }
    this.#stopReading();
    this.#reader.clear();
    this.#queue.push(replyTask(CLIENT_EVICTED));
    if (!this.#running) void this.#run();
  }

  /**
   * Sends the remaining output and closes the socket, whether or not the client closes its end. Input is drained meanwhile, because closing
   * a socket with unread data resets the connection and can discard the reply.
   */
  #close(): void {
    const { socket } = this;
    socket.resume();
    socket.end(() => setTimeout(() => socket.destroy(), CLOSE_GRACE_MS).unref());
  }

  /** Disconnects the client after `timeout` ms of inactivity. A client that is blocked or waiting for the store does not count as idle. */
  #setIdleTimeout(timeoutMs: number): void {
    if (timeoutMs === 0) return;
    const { socket } = this;
    socket.setTimeout(timeoutMs, () =>
      this.#inFlightBytes > 0 || this.#session.unblock !== undefined ? socket.setTimeout(timeoutMs) : socket.destroy(),
    );
  }
}
