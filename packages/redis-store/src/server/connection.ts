import type { Socket } from 'node:net';
import { QueryError } from '@synod/core';
import type { Failure, Reply } from '../store/reply.js';
import { accessOf } from './batch.js';
import { interpret, protocolError } from './interpreter.js';
import { LIMITS, UNAUTHENTICATED_LIMITS } from './limits.js';
import { failureFrom, unavailable } from './outcome.js';
import { notifyPendingWrites } from './pending-writes.js';
import { ProtocolError, RequestReader } from './request-reader.js';
import { NO_REPLY, type ServerReply, toResp } from './resp.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';
import type { StoreTask } from './store-task.js';
import { FollowUp, replyTask, TaskQueue } from './tasks.js';

/** Grace period in ms for a client to read its last replies and close its end of the connection. */
const CLOSE_GRACE_MS = 1_000;

const NO_BUFFERED_BYTES = { received: 0, unsent: 0 } as const;

/** Max bytes from an unauthenticated client to parse at once. A retained argument keeps its whole chunk in memory. */
const UNAUTHENTICATED_CHUNK_BYTES = 4_096;

const CLIENT_EVICTED = unavailable(
  'the clients of this node exceed its memory limit for unfinished commands and unread replies, and this client uses the most. Its unanswered commands were not executed',
);

const PREVIOUS_OUTCOME_UNKNOWN = unavailable('the outcome of the command before it is unknown, so nothing happened');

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
  #messages = '';
  #running = false;
  /** Size in bytes of the store request in flight; 0 if there is none. */
  #askedBytes = 0;
  /** True once the connection is closing, and further input is ignored. */
  #ending = false;
  /** True while input from an unauthenticated client is being parsed. */
  #isStranger = false;

  constructor(
    private readonly serverState: ServerState,
    private readonly socket: Socket,
  ) {
    this.#session = serverState.enter(socket, {
      end: () => this.#end(),
      cut: () => socket.destroy(),
      push: (reply) => this.#push(reply),
      held: () =>
        socket.destroyed
          ? NO_BUFFERED_BYTES
          : { received: this.#reader.held + this.#queue.bytes, unsent: socket.writableLength + this.#messages.length },
      turnAway: () => this.#turnAway(),
    });
    this.#queue = new TaskQueue((words) => interpret(words, this.#session, serverState));
    this.#reader = new RequestReader((words) => {
      this.#queue.push(words);
      if (this.#isStranger) this.#admit();
    });
    socket.on('data', (chunk: Buffer) => this.#received(chunk));
    socket.on('end', () => {
      this.#ending = true;
      // A client that has closed its end is gone, or about to be, so its blocked command must not consume any data.
      this.#session.unblock?.(NO_REPLY);
      if (!this.#running) this.#close();
    });
    // A client that disappears is not reported. As in Redis, the commands that it sent are still executed.
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      this.#ending = true;
      this.#session.unblock?.(NO_REPLY);
      serverState.leave(this.#session);
    });
    this.#limitIdleness(serverState.settings.timeout * 1000);
  }

  #received(chunk: Buffer): void {
    if (this.#ending) return;
    try {
      if (this.#session.user === undefined && !this.#running) this.#hearStranger(chunk);
      else this.#reader.push(chunk);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      if (!this.#ending) this.#queue.push(protocolError(error.message, this.#session));
      this.#ending = true;
    }
    if (this.#full()) this.socket.pause();
    if (!this.#running && this.#queue.length > 0) void this.#run();
    this.serverState.crowd.moved(chunk.length);
  }

  /**
   * Parses input from an unauthenticated client under tight limits: commands must be small and run one at a time, and few replies may be
   * left unread.
   */
  #hearStranger(chunk: Buffer): void {
    const { socket } = this;
    this.#isStranger = true;
    this.#reader.bounds = UNAUTHENTICATED_LIMITS;
    socket.cork();
    try {
      for (let at = 0; at < chunk.length && !this.#ending && !socket.destroyed; at += UNAUTHENTICATED_CHUNK_BYTES) {
        this.#reader.push(chunk.subarray(at, at + UNAUTHENTICATED_CHUNK_BYTES));
        if (this.#isStranger && socket.writableLength > UNAUTHENTICATED_LIMITS.unsentBytes) socket.destroy();
      }
    } finally {
      this.#isStranger = false;
      socket.uncork();
    }
  }

  /**
   * Runs the command of an unauthenticated client at once. If it authenticates the client, the normal limits apply to the commands after
   * it.
   */
  #admit(): void {
    if (this.#ending) this.#queue.clear();
    else if (!this.#running) void this.#run();
    if (this.#session.user === undefined) return;
    this.#isStranger = false;
    this.#reader.bounds = LIMITS;
  }

  #full(): boolean {
    return this.#queue.length > LIMITS.waitingCommands || this.#queue.bytes + this.#askedBytes > LIMITS.waitingBytes;
  }

  /**
   * Runs the queued tasks. Nearly every `await` is in this one function, because an async function per step would cost an unpipelined
   * command more than the step itself.
   */
  async #run(): Promise<void> {
    this.#running = true;
    while (this.#queue.length > 0 && !this.socket.destroyed) {
      const tasks = this.#queue.take();
      if (tasks[0]!.access === 'door') {
        const running = tasks[0]!.run();
        if (running instanceof Promise) this.#flush();
        const reply = running instanceof Promise ? await running.catch(failureFrom) : running;
        if (reply instanceof FollowUp) this.#queue.putBack([reply.task]);
        else this.#answer(reply);
      } else {
        const batch = tasks as readonly StoreTask[];
        this.#flush();
        for (const { bytes } of batch) this.#askedBytes += bytes;
        let replies: readonly Reply[] = [];
        let isSplit = false;
        try {
          replies = await this.#ask(batch);
        } catch (error) {
          // One read, such as an HSCAN whose reply is too large, fails the whole query. Sent one by one, only that read fails.
          isSplit = error instanceof QueryError && batch.length > 1 && accessOf(batch) !== 'write';
          if (!isSplit) replies = this.#refusals(batch, failureFrom(error));
        }
        for (let i = 0; i < replies.length; i++) {
          const { finish } = batch[i]!;
          const reply = finish === undefined ? replies[i]! : finish(replies[i]!);
          this.#answer(reply instanceof Promise ? await reply.catch(failureFrom) : reply);
        }
        if (isSplit) this.#queue.putBack(batch.map((task) => ({ ...task, alone: true })));
        else if (replies.length < batch.length) this.#queue.putBack(batch.slice(replies.length));
        this.#askedBytes = 0;
        this.#out += this.#messages;
        this.#messages = '';
      }
      if (this.#out.length > LIMITS.batchBytes) this.#flush();
      if (this.socket.writableLength > this.serverState.crowd.unsentBytes) await this.#drained();
      if (this.socket.isPaused() && !this.#full()) this.socket.resume();
    }
    this.#flush();
    this.#running = false;
    if (this.#reader.held === 0) this.#session.transaction.allTold();
    if (this.#ending) this.#close();
  }

  #answer(reply: ServerReply): void {
    if (this.#session.silence > 0) this.#session.silence--;
    else this.#say(reply);
  }

  #say(reply: ServerReply): void {
    this.#out += toResp(reply, this.#session.protocol);
  }

  /** Sends a pub/sub message between replies. Disconnects a client that leaves too much output unread. */
  #push(reply: ServerReply): void {
    if (this.#askedBytes > 0) this.#messages += toResp(reply, this.#session.protocol);
    else this.#say(reply);
    this.#flush();
    if (this.socket.writableLength + this.#messages.length > this.serverState.crowd.unsentBytes) this.socket.destroy();
  }

  #ask(batch: readonly StoreTask[]): Promise<readonly Reply[]> {
    const { client, audience } = this.serverState.backend;
    const access = accessOf(batch);
    const requests = batch.map(({ request }) => request);
    if (access === 'write') {
      const replies = client.submit(requests);
      if (audience !== undefined) notifyPendingWrites(requests, audience.awaited);
      return replies;
    }
    return client.query(requests, access === 'read' ? LINEARIZABLE : LOCAL);
  }

  #refusals(batch: readonly StoreTask[], failure: Failure): readonly Reply[] {
    // The command that timed out may still be in flight. To preserve order, refuse the queued commands, which could overtake it.
    if (failure.error.startsWith('TIMEOUT')) {
      this.#queue.refuse(PREVIOUS_OUTCOME_UNKNOWN);
      // The client has sent more than was parsed. That input must not overtake the command either, so close the connection.
      if (this.socket.isPaused() || this.#reader.held > 0) this.#ending = true;
    }
    // Reads that were batched with writes had no effect, so their outcome is not in doubt.
    const isUnknown = failure.error.startsWith('TIMEOUT') && accessOf(batch) === 'write';
    return batch.map(({ access }) => (isUnknown && access === 'read' ? PREVIOUS_OUTCOME_UNKNOWN : failure));
  }

  /** Writes all buffered output to the socket in one call. */
  #flush(): void {
    if (this.#out === '' || this.socket.destroyed) return;
    this.socket.write(this.#out, 'latin1');
    const { length } = this.#out;
    this.#out = '';
    this.serverState.crowd.moved(length);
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
    this.#hearNoMore();
    if (!this.#running) this.#close();
  }

  #hearNoMore(): void {
    this.#ending = true;
    // A blocked command has had no effect yet, so the client can safely retry at another node.
    this.#session.unblock?.(NO_REPLY);
    this.#queue.clear();
  }

  /** Evicts the client to free its buffers. Sends an error first, unless the client already has unread output. */
  #turnAway(): void {
    if (this.socket.writableLength > 0) {
      this.socket.destroy();
      return;
    }
    this.#hearNoMore();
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
  #limitIdleness(timeout: number): void {
    if (timeout === 0) return;
    const { socket } = this;
    socket.setTimeout(timeout, () =>
      this.#askedBytes > 0 || this.#session.unblock !== undefined ? socket.setTimeout(timeout) : socket.destroy(),
    );
  }
}
