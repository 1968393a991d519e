import type { Socket } from 'node:net';
import { QueryError } from '@synod/core';
import type { Failure, Reply } from '../store/reply.js';
import { accessOf } from './batch.js';
import type { Door } from './door.js';
import { foretell } from './foretelling.js';
import { interpret, protocolError } from './interpreter.js';
import { LIMITS, STRANGER_LIMITS } from './limits.js';
import { failureFrom, unavailable } from './outcome.js';
import { ProtocolError, RequestReader } from './request-reader.js';
import { type DoorReply, NO_REPLY, toResp } from './resp.js';
import type { Session } from './session.js';
import { answer, Instead, type StoreTask, TaskQueue } from './tasks.js';

/** ms for a client to fetch its last replies and to close its own end. */
const FAREWELL = 1_000;

const NOTHING = { received: 0, unsent: 0 } as const;

/** Bytes of a stranger that are looked at in one go: a word that is kept keeps them all. */
const PIECE = 4_096;

const TURNED_AWAY = unavailable(
  'all clients of this node together hold more than it can, in unfinished commands and replies that they do not read, and this one holds most: it did nothing of what was not answered before',
);

const BEHIND_UNKNOWN = unavailable('the outcome of the command before it is unknown, so nothing happened');

const LINEARIZABLE = { consistency: 'linearizable' } as const;
const LOCAL = { consistency: 'local' } as const;

/**
 * One client. Its commands take effect and are answered in order: one batch at a time is on its way to the store, and what comes
 * in meanwhile gathers for the next. Writes side by side become one command of the log, with small reads between them;
 * reads alone become one query.
 */
export class Connection {
  readonly #queue: TaskQueue;
  readonly #reader: RequestReader;
  readonly #session: Session;
  #out = '';
  /** Messages that came while the store was asked: it may have been this client who sent them, and gets its reply first. */
  #messages = '';
  #running = false;
  /** Of what the store has been asked and has not answered; 0 if it is not waited for. */
  #askedBytes = 0;
  /** Nothing more is read. */
  #ending = false;
  /** What is being read comes from somebody who has not given the password yet. */
  #isStranger = false;

  constructor(
    private readonly door: Door,
    private readonly socket: Socket,
  ) {
    this.#session = door.enter(socket, {
      end: () => this.#end(),
      cut: () => socket.destroy(),
      push: (reply) => this.#push(reply),
      held: () =>
        socket.destroyed
          ? NOTHING
          : { received: this.#reader.held + this.#queue.bytes, unsent: socket.writableLength + this.#messages.length },
      turnAway: () => this.#turnAway(),
    });
    this.#queue = new TaskQueue((words) => interpret(words, this.#session, door));
    this.#reader = new RequestReader((words) => {
      this.#queue.push(words);
      if (this.#isStranger) this.#admit();
    });
    socket.on('data', (chunk: Buffer) => this.#received(chunk));
    socket.on('end', () => {
      this.#ending = true;
      // Whoever sends no more is gone, or as good as that: nothing must be taken for him.
      this.#session.unblock?.(NO_REPLY);
      if (!this.#running) this.#close();
    });
    // A client that goes away is no event; what it sent is carried out, as in Redis.
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      this.#ending = true;
      this.#session.unblock?.(NO_REPLY);
      door.leave(this.#session);
    });
    this.#limitIdleness(door.settings.timeout * 1000);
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
    this.door.crowd.moved(chunk.length);
  }

  /** Whoever has not given the password costs next to nothing: small commands, done one by one, and few replies that wait to be read. */
  #hearStranger(chunk: Buffer): void {
    const { socket } = this;
    this.#isStranger = true;
    this.#reader.bounds = STRANGER_LIMITS;
    socket.cork();
    try {
      for (let at = 0; at < chunk.length && !this.#ending && !socket.destroyed; at += PIECE) {
        this.#reader.push(chunk.subarray(at, at + PIECE));
        if (this.#isStranger && socket.writableLength > STRANGER_LIMITS.unsentBytes) socket.destroy();
      }
    } finally {
      this.#isStranger = false;
      socket.uncork();
    }
  }

  /** A stranger's command may let it in: then what stands behind it may be large. */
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

  /** Nearly all waiting is done here: a function of its own for each step would cost a lone command more than the step. */
  async #run(): Promise<void> {
    this.#running = true;
    while (this.#queue.length > 0 && !this.socket.destroyed) {
      const tasks = this.#queue.take();
      if (tasks[0]!.access === 'door') {
        const running = tasks[0]!.run();
        if (running instanceof Promise) this.#flush();
        const reply = running instanceof Promise ? await running.catch(failureFrom) : running;
        if (reply instanceof Instead) this.#queue.putBack([reply.task]);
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
      if (this.socket.writableLength > this.door.crowd.unsentBytes) await this.#drained();
      if (this.socket.isPaused() && !this.#full()) this.socket.resume();
    }
    this.#flush();
    this.#running = false;
    if (this.#reader.held === 0) this.#session.transaction.allTold();
    if (this.#ending) this.#close();
  }

  #answer(reply: DoorReply): void {
    if (this.#session.silence > 0) this.#session.silence--;
    else this.#say(reply);
  }

  #say(reply: DoorReply): void {
    this.#out += toResp(reply, this.#session.protocol);
  }

  /** Messages stand between replies. Whoever does not read them is cut off. */
  #push(reply: DoorReply): void {
    if (this.#askedBytes > 0) this.#messages += toResp(reply, this.#session.protocol);
    else this.#say(reply);
    this.#flush();
    if (this.socket.writableLength + this.#messages.length > this.door.crowd.unsentBytes) this.socket.destroy();
  }

  #ask(batch: readonly StoreTask[]): Promise<readonly Reply[]> {
    const { client, audience } = this.door.backend;
    const access = accessOf(batch);
    const requests = batch.map(({ request }) => request);
    if (access === 'write') {
      const replies = client.submit(requests);
      if (audience !== undefined) foretell(requests, audience.awaited);
      return replies;
    }
    return client.query(requests, access === 'read' ? LINEARIZABLE : LOCAL);
  }

  #refusals(batch: readonly StoreTask[], failure: Failure): readonly Reply[] {
    // Order is promised: nothing that came in behind a write may overtake it, and this one may still be on its way.
    if (failure.error.startsWith('TIMEOUT')) {
      this.#queue.refuse(BEHIND_UNKNOWN);
      // The client has sent more than was read, which must not overtake it either.
      if (this.socket.isPaused() || this.#reader.held > 0) this.#ending = true;
    }
    // Reads that went along with writes have done nothing.
    const isUnknown = failure.error.startsWith('TIMEOUT') && accessOf(batch) === 'write';
    return batch.map(({ access }) => (isUnknown && access === 'read' ? BEHIND_UNKNOWN : failure));
  }

  /** Everything that there is to say, in one write. */
  #flush(): void {
    if (this.#out === '' || this.socket.destroyed) return;
    this.socket.write(this.#out, 'latin1');
    const { length } = this.#out;
    this.#out = '';
    this.door.crowd.moved(length);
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

  /** What came in behind the command under way does not count. */
  #end(): void {
    this.#hearNoMore();
    if (!this.#running) this.#close();
  }

  #hearNoMore(): void {
    this.#ending = true;
    // It has done nothing, so whoever asks elsewhere loses nothing.
    this.#session.unblock?.(NO_REPLY);
    this.#queue.clear();
  }

  /** Frees what is held for it, and tells it so if it listens. */
  #turnAway(): void {
    if (this.socket.writableLength > 0) {
      this.socket.destroy();
      return;
    }
    this.#hearNoMore();
    this.#reader.clear();
    this.#queue.push(answer(TURNED_AWAY));
    if (!this.#running) void this.#run();
  }

  /**
   * Sends what there is, and lets go of the client whether it closes its end or not. Its last bytes are read meanwhile: a socket that
   * is closed over unread bytes takes the reply back.
   */
  #close(): void {
    const { socket } = this;
    socket.resume();
    socket.end(() => setTimeout(() => socket.destroy(), FAREWELL).unref());
  }

  /** ms; a command that the store takes long for, or that waits, is no idleness. */
  #limitIdleness(timeout: number): void {
    if (timeout === 0) return;
    const { socket } = this;
    socket.setTimeout(timeout, () =>
      this.#askedBytes > 0 || this.#session.unblock !== undefined ? socket.setTimeout(timeout) : socket.destroy(),
    );
  }
}
