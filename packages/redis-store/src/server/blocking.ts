import { type BlockedClients, groupShare } from '../store/blocked-clients.js';
import { parseTimeout } from '../store/blocking-timeouts.js';
import { keysAt } from '../store/command-definition.js';
import { STORE_COMMANDS } from '../store/commands.js';
import { Failure, type Reply, WRONG_TYPE } from '../store/reply.js';
import type { Call } from '../store/request-types.js';
import { parseReadOptions } from '../store/streams/reading.js';
import { shapeReply } from './reply-shape.js';
import { NULL_ARRAY, type ServerReply } from './resp-encoder.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';
import type { LocalTask } from './task-queue.js';

/** Polling interval in ms for blocked commands on a node that has no replica to wake them. */
const POLL_INTERVAL_MS = 100;

interface WaitCondition {
  readonly keys: readonly string[];
  /** Timeout in ms; 0 waits indefinitely. */
  readonly timeout: number;
  /**
   * Identifies the blocked clients that compete with this one for the same data, such as the members of a consumer group. Only the first of
   * them is woken. See `Waiter`.
   */
  readonly share: string | undefined;
  /**
   * When a blocking command is submitted to the store even though none of its keys exists: never, on the first attempt (to validate the
   * arguments), or on every attempt.
   */
  readonly asks: 'never' | 'at first' | 'always';
}

const waitOf = ({ command, args }: Call): WaitCondition | Failure | undefined => {
  if (command.name === 'XREAD' || command.name === 'XREADGROUP') {
    const options = parseReadOptions(args, command.name);
    if (options instanceof Failure || options.block === undefined) return undefined;
    return { keys: options.keys, timeout: options.block, share: options.group && groupShare(options.group.name), asks: 'always' };
  }
  const isTimeoutFirst = /^B[LZ]MPOP$/.test(command.name);
  const timeout = parseTimeout(args.at(isTimeoutFirst ? 0 : -1)!);
  if (timeout instanceof Failure) return timeout;
  const popOptions = { share: command.group, asks: isTimeoutFirst || command.name === 'BLMOVE' ? 'at first' : 'never' } as const;
  if (isTimeoutFirst) return { keys: args.slice(2, 2 + Number(args[1])), timeout, ...popOptions };
  // BRPOPLPUSH and BLMOVE take two keys, but wait only for the source.
  return { keys: /^(BRPOPLPUSH|BLMOVE)$/.test(command.name) ? args.slice(0, 1) : keysAt(command.keys, args), timeout, ...popOptions };
};

/**
 * Returns the task for a blocking command such as BLPOP, or undefined if the command does not block. The waiting happens in the server; the
 * log only sees non-blocking attempts.
 */
export const blockingTask = (call: Call, session: Session, serverState: ServerState): LocalTask | undefined => {
  if (!call.command.flags.includes('blocking')) return undefined;
  const wait = waitOf(call);
  if (wait === undefined) return undefined;
  return {
    access: 'door',
    run: wait instanceof Failure ? () => wait : () => new BlockedCall(call, wait, session, serverState).run(),
    forStore: true,
  };
};

class BlockedCall {
  readonly #consumes: boolean;
  readonly #deadline: number;
  /** True if a key that the blocked command waits on was written since the command was last tried, so that it must be tried again. */
  #isWoken = false;
  /**
   * Tracks the early attempt: a retry of the blocked command that is submitted right behind an in-flight write to one of its keys. It is
   * made at most once per wait, because most such writes supply no data.
   */
  #earlyAttempt: 'not yet' | 'now' | 'before' = 'not yet';
  #unblockReply: ServerReply | undefined;
  #resume: () => void = () => {};

  constructor(
    private readonly call: Call,
    private readonly wait: WaitCondition,
    private readonly session: Session,
    private readonly serverState: ServerState,
  ) {
    this.#consumes = call.command.access === 'write';
    this.#deadline = wait.timeout === 0 ? Number.POSITIVE_INFINITY : performance.now() + wait.timeout;
  }

  async run(): Promise<ServerReply> {
    const { session, call } = this;
    const blockedClients = this.serverState.backend.listeners?.awaited;
    const { keys } = this.wait;
    const waiter = { share: this.wait.share, wake: () => this.#wake(), ...(this.#consumes && { foretell: () => this.#attemptEarly() }) };
    blockedClients?.add(keys, waiter);
    session.unblock = (reply) => {
      this.#unblockReply = reply;
      this.#resume();
    };
    let reply: Reply = null;
    try {
      reply = await (this.#consumes ? this.#awaitKeysAndSubmit(blockedClients) : this.#read(blockedClients));
      return reply === null ? (this.#unblockReply ?? NULL_ARRAY) : shapeReply(call, reply);
    } finally {
      session.unblock = undefined;
      blockedClients?.delete(keys, waiter);
      // A write wakes only the first of the clients that compete for a key's data, so wake the next one in case data is left. For
      // XREADGROUP, whose retry costs a log entry, do so only after a further write or an error.
      if (this.#consumes && (this.#isWoken || reply instanceof Failure || this.wait.asks !== 'always'))
        for (const key of keys) blockedClients?.wakeKey(key);
    }
  }

  /**
   * Waits until one of the blocked command's keys exists at the local replica, and then submits the command to the log. Returns null if no
   * data arrived.
   */
  async #awaitKeysAndSubmit(blockedClients: BlockedClients | undefined): Promise<Reply> {
    for (let isFirst = true; ; isFirst = false) {
      this.#isWoken = false;
      // Once the timeout has expired, check the keys a last time with a linearizable read, so that the blocked command never misses a write
      // that was already acknowledged to another client.
      const isLast = performance.now() >= this.#deadline;
      const { asks } = this.wait;
      const mustSubmit = asks === 'always' || (asks === 'at first' && isFirst) || this.#earlyAttempt === 'now';
      if (this.#earlyAttempt === 'now') this.#earlyAttempt = 'before';
      if ((mustSubmit || (await this.#anyKeyExists(isLast ? 'linearizable' : 'local'))) && this.#unblockReply === undefined) {
        const [reply] = await this.serverState.backend.client.submit([this.call]);
        if (reply !== null && reply !== undefined && (isFirst || !this.#isIgnorableWrongType(reply))) return reply;
      }
      if (this.#unblockReply !== undefined || isLast) return null;
      await this.#pause(blockedClients);
    }
  }

  async #read(blockedClients: BlockedClients | undefined): Promise<Reply> {
    const call = await this.#withLastIds();
    for (let isFirst = true; ; isFirst = false) {
      this.#isWoken = false;
      const isLast = performance.now() >= this.#deadline;
      const [reply] = await this.serverState.backend.client.query([call]);
      if (reply !== null && reply !== undefined && (isFirst || !this.#isIgnorableWrongType(reply))) return reply;
      if (this.#unblockReply !== undefined || isLast) return null;
      await this.#pause(blockedClients);
    }
  }

  /**
   * True if the reply is a WRONGTYPE error that should be ignored: a key received a value of another type, so the client keeps waiting.
   * BRPOPLPUSH, BLMOVE and XREADGROUP report the error instead.
   */
  #isIgnorableWrongType(reply: Reply): boolean {
    return reply instanceof Failure && reply.error === WRONG_TYPE.error && !/^(BRPOPLPUSH|BLMOVE|XREADGROUP)$/.test(this.call.command.name);
  }

  async #anyKeyExists(consistency: 'linearizable' | 'local'): Promise<boolean> {
    const { database = 0 } = this.call;
    const request = { command: STORE_COMMANDS.get('EXISTS')!, args: this.wait.keys, database };
    const [count] = await this.serverState.backend.client.query([request], { consistency });
    return count !== 0;
  }

  /** Returns the call with each `$` replaced by the current last id of its stream. */
  async #withLastIds(): Promise<Call> {
    const { call } = this;
    const { keys } = this.wait;
    const first = call.args.length - keys.length;
    if (!call.args.slice(first).includes('$')) return call;
    const command = STORE_COMMANDS.get('XREVRANGE')!;
    const requests = keys.map((key) => ({ ...call, command, args: [key, '+', '-', 'COUNT', '1'] }));
    const last = await this.serverState.backend.client.query(requests);
    const idOf = (index: number): string => {
      const [entry] = (Array.isArray(last[index]) ? last[index] : []) as readonly (readonly [string])[];
      return entry?.[0] ?? '0-0';
    };
    return { ...call, args: call.args.map((word, i) => (i >= first && word === '$' ? idOf(i - first) : word)) };
  }

  #wake(): void {
    this.#isWoken = true;
    this.#resume();
  }

  /**
   * Retries the blocked command right behind an in-flight write to its key, without waiting for that write to commit. The client then waits
   * for one round of disk writes instead of two.
   */
  #attemptEarly(): void {
    if (this.#earlyAttempt !== 'not yet') return;
    this.#earlyAttempt = 'now';
    this.#resume();
  }

  /** Sleeps between two attempts of a blocking command: until its keys may have data, its timeout expires, or its client is unblocked. */
  async #pause(blockedClients: BlockedClients | undefined): Promise<void> {
    if (this.#isWoken || this.#earlyAttempt === 'now' || this.#unblockReply !== undefined) return;
    const remainingMs = Math.min(this.#deadline - performance.now(), blockedClients?.isFed ? Number.POSITIVE_INFINITY : POLL_INTERVAL_MS);
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#resume = resolve;
      // Cap the delay at the max of `setTimeout`, about 24 days. After that the command checks its keys and waits again.
      if (remainingMs < Number.POSITIVE_INFINITY) timer = setTimeout(resolve, Math.min(Math.max(0, remainingMs), 2 ** 31 - 1));
    });
    clearTimeout(timer);
  }
}
