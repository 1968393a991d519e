import { type BlockedClients, groupShare } from '../store/blocked-clients.js';
import { keysAt } from '../store/command.js';
import { STORE_COMMANDS } from '../store/commands.js';
import { Failure, type Reply, WRONG_TYPE } from '../store/reply.js';
import type { Call } from '../store/request-types.js';
import { parseReadOptions } from '../store/streams/reading.js';
import { parseTimeout } from '../store/timeouts.js';
import { shapeReply } from './reply-shape.js';
import { NULL_ARRAY, type ServerReply } from './resp.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';
import type { LocalTask } from './tasks.js';

/** Polling interval in ms for blocked commands on a node that has no replica to wake them. */
const POLL_INTERVAL_MS = 100;

/** The wait condition of a blocking command. */
interface WaitCondition {
  readonly keys: readonly string[];
  /** Timeout in ms; 0 waits indefinitely. */
  readonly timeout: number;
  /** The class of competing waiters that this command belongs to; only the first of a class is woken. See `Waiter`. */
  readonly share: string | undefined;
  /**
   * When the command must be sent to the store even though none of its keys exists: never, on the first attempt (to validate the
   * arguments), or on every attempt.
   */
  readonly asks: 'never' | 'at first' | 'always';
}

const waitOf = ({ command, args }: Call): WaitCondition | Failure | undefined => {
  if (command.name === 'XREAD' || command.name === 'XREADGROUP') {
    const reading = parseReadOptions(args, command.name);
    if (reading instanceof Failure || reading.block === undefined) return undefined;
    return { keys: reading.keys, timeout: reading.block, share: reading.group && groupShare(reading.group.name), asks: 'always' };
  }
  const isFirst = /^B[LZ]MPOP$/.test(command.name);
  const timeout = parseTimeout(args.at(isFirst ? 0 : -1)!);
  if (timeout instanceof Failure) return timeout;
  const taking = { share: command.group, asks: isFirst || command.name === 'BLMOVE' ? 'at first' : 'never' } as const;
  if (isFirst) return { keys: args.slice(2, 2 + Number(args[1])), timeout, ...taking };
  // BRPOPLPUSH and BLMOVE take two keys, but wait only for the source.
  return { keys: /^(BRPOPLPUSH|BLMOVE)$/.test(command.name) ? args.slice(0, 1) : keysAt(command.keys, args), timeout, ...taking };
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
  readonly #takes: boolean;
  readonly #until: number;
  /** True if one of the keys was written since the last attempt. */
  #isWoken = false;
  /**
   * State of the early attempt, which is made when a write that may supply data is in flight. It is made at most once per wait, because
   * most such writes supply nothing.
   */
  #isForetold: 'not yet' | 'now' | 'before' = 'not yet';
  #ended: ServerReply | undefined;
  #goOn: () => void = () => {};

  constructor(
    private readonly call: Call,
    private readonly wait: WaitCondition,
    private readonly session: Session,
    private readonly serverState: ServerState,
  ) {
    this.#takes = call.command.access === 'write';
    this.#until = wait.timeout === 0 ? Number.POSITIVE_INFINITY : performance.now() + wait.timeout;
  }

  async run(): Promise<ServerReply> {
    const { session, call } = this;
    const awaited = this.serverState.backend.audience?.awaited;
    const { keys } = this.wait;
    const waiter = { share: this.wait.share, wake: () => this.#wake(), ...(this.#takes && { foretell: () => this.#foretell() }) };
    awaited?.add(keys, waiter);
    session.unblock = (reply) => {
      this.#ended = reply;
      this.#goOn();
    };
    let reply: Reply = null;
    try {
      reply = await (this.#takes ? this.#take(awaited) : this.#read(awaited));
      return reply === null ? (this.#ended ?? NULL_ARRAY) : shapeReply(call, reply);
    } finally {
      session.unblock = undefined;
      awaited?.delete(keys, waiter);
      // Only this waiter was woken, so wake the next one in case data is left. The check is cheap for that waiter, unless it has to go
      // through the log.
      if (this.#takes && (this.#isWoken || reply instanceof Failure || this.wait.asks !== 'always'))
        for (const key of keys) awaited?.written(key);
    }
  }

  /** Checks the local replica, and submits the command to the log once a key exists. Returns null if no data arrived. */
  async #take(awaited: BlockedClients | undefined): Promise<Reply> {
    for (let isFirst = true; ; isFirst = false) {
      this.#isWoken = false;
      // The last check is linearizable, so that a timeout never misses a write that was already acknowledged to another client.
      const isLast = performance.now() >= this.#until;
      const { asks } = this.wait;
      const mustAsk = asks === 'always' || (asks === 'at first' && isFirst) || this.#isForetold === 'now';
      if (this.#isForetold === 'now') this.#isForetold = 'before';
      if ((mustAsk || (await this.#isThere(isLast ? 'linearizable' : 'local'))) && this.#ended === undefined) {
        const [reply] = await this.serverState.backend.client.submit([this.call]);
        if (reply !== null && reply !== undefined && (isFirst || !this.#isNothing(reply))) return reply;
      }
      if (this.#ended !== undefined || isLast) return null;
      await this.#pause(awaited);
    }
  }

  async #read(awaited: BlockedClients | undefined): Promise<Reply> {
    const call = await this.#withLastIds();
    for (let isFirst = true; ; isFirst = false) {
      this.#isWoken = false;
      const isLast = performance.now() >= this.#until;
      const [reply] = await this.serverState.backend.client.query([call]);
      if (reply !== null && reply !== undefined && (isFirst || !this.#isNothing(reply))) return reply;
      if (this.#ended !== undefined || isLast) return null;
      await this.#pause(awaited);
    }
  }

  /**
   * True if the reply is a WRONGTYPE error that should be ignored: a key received a value of another type, so the client keeps waiting.
   * BRPOPLPUSH, BLMOVE and XREADGROUP report the error instead.
   */
  #isNothing(reply: Reply): boolean {
    return reply instanceof Failure && reply.error === WRONG_TYPE.error && !/^(BRPOPLPUSH|BLMOVE|XREADGROUP)$/.test(this.call.command.name);
  }

  async #isThere(consistency: 'linearizable' | 'local'): Promise<boolean> {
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
    const command = this.serverState.asKnown(STORE_COMMANDS.get('XREVRANGE')!)!;
    const requests = keys.map((key) => ({ ...call, command, args: [key, '+', '-', 'COUNT', '1'] }));
    const last = await this.serverState.backend.client.query(requests);
    const idOf = (place: number): string => {
      const [entry] = (Array.isArray(last[place]) ? last[place] : []) as readonly (readonly [string])[];
      return entry?.[0] ?? '0-0';
    };
    return { ...call, args: call.args.map((word, i) => (i >= first && word === '$' ? idOf(i - first) : word)) };
  }

  #wake(): void {
    this.#isWoken = true;
    this.#goOn();
  }

  /** Submits the blocked command right after an in-flight write to its key, so that the client does not wait for the disks twice. */
  #foretell(): void {
    if (this.#isForetold !== 'not yet') return;
    this.#isForetold = 'now';
    this.#goOn();
  }

  /** Waits until data may be available, the timeout expires, or the command is unblocked. */
  async #pause(awaited: BlockedClients | undefined): Promise<void> {
    if (this.#isWoken || this.#isForetold === 'now' || this.#ended !== undefined) return;
    const left = Math.min(this.#until - performance.now(), awaited?.isFed ? Number.POSITIVE_INFINITY : POLL_INTERVAL_MS);
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#goOn = resolve;
      // A timer lasts at most 24 days. After that the command checks its keys and waits again.
      if (left < Number.POSITIVE_INFINITY) timer = setTimeout(resolve, Math.min(Math.max(0, left), 2 ** 31 - 1));
    });
    clearTimeout(timer);
  }
}
