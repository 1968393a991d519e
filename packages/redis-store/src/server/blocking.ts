import { type Awaited, groupShare } from '../store/awaited.js';
import { keysAt } from '../store/command.js';
import { STORE_COMMANDS } from '../store/commands.js';
import { Failure, type Reply, WRONG_TYPE } from '../store/reply.js';
import type { Call } from '../store/request.js';
import { parseReading } from '../store/streams/reading.js';
import { parseTimeout } from '../store/timeouts.js';
import type { Door } from './door.js';
import { shaped } from './reply-shape.js';
import { type DoorReply, NO_ARRAY } from './resp.js';
import type { Session } from './session.js';
import type { DoorTask } from './tasks.js';

/** ms between two looks where no replica of this node says when there is something. */
const POLL = 100;

/** What a command waits for. */
interface Wait {
  readonly keys: readonly string[];
  /** ms; 0 for as long as it takes. */
  readonly timeout: number;
  /** See `Waiter`. */
  readonly share: string | undefined;
  /** Whether the store must be asked though none of the keys is there: at first, to say what is wrong with the words, or each time. */
  readonly asks: 'never' | 'at first' | 'always';
}

const waitOf = ({ command, args }: Call): Wait | Failure | undefined => {
  if (command.name === 'XREAD' || command.name === 'XREADGROUP') {
    const reading = parseReading(args, command.name);
    if (reading instanceof Failure || reading.block === undefined) return undefined;
    return { keys: reading.keys, timeout: reading.block, share: reading.group && groupShare(reading.group.name), asks: 'always' };
  }
  const isFirst = /^B[LZ]MPOP$/.test(command.name);
  const timeout = parseTimeout(args.at(isFirst ? 0 : -1)!);
  if (timeout instanceof Failure) return timeout;
  const taking = { share: command.group, asks: isFirst || command.name === 'BLMOVE' ? 'at first' : 'never' } as const;
  if (isFirst) return { keys: args.slice(2, 2 + Number(args[1])), timeout, ...taking };
  // Of two keys, something has to come to the first.
  return { keys: /^(BRPOPLPUSH|BLMOVE)$/.test(command.name) ? args.slice(0, 1) : keysAt(command.keys, args), timeout, ...taking };
};

/** The task of a command that waits; undefined if it does not. It waits here, and the log has only what is done in the end. */
export const blocking = (call: Call, session: Session, door: Door): DoorTask | undefined => {
  if (!call.command.flags.includes('blocking')) return undefined;
  const wait = waitOf(call);
  if (wait === undefined) return undefined;
  return {
    access: 'door',
    run: wait instanceof Failure ? () => wait : () => new BlockedCall(call, wait, session, door).run(),
    forStore: true,
  };
};

class BlockedCall {
  readonly #takes: boolean;
  readonly #until: number;
  /** Whether somebody has written since the last look. */
  #isWoken = false;
  /** Whether a command is on its way that may bring something: once in a wait, since most bring nothing. */
  #isForetold: 'not yet' | 'now' | 'before' = 'not yet';
  #ended: DoorReply | undefined;
  #goOn: () => void = () => {};

  constructor(
    private readonly call: Call,
    private readonly wait: Wait,
    private readonly session: Session,
    private readonly door: Door,
  ) {
    this.#takes = call.command.access === 'write';
    this.#until = wait.timeout === 0 ? Number.POSITIVE_INFINITY : performance.now() + wait.timeout;
  }

  async run(): Promise<DoorReply> {
    const { session, call } = this;
    const awaited = this.door.backend.audience?.awaited;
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
      return reply === null ? (this.#ended ?? NO_ARRAY) : shaped(call, reply);
    } finally {
      session.unblock = undefined;
      awaited?.delete(keys, waiter);
      // It was woken alone, also for what it has left. To look costs the next one little, unless it must ask the log.
      if (this.#takes && (this.#isWoken || reply instanceof Failure || this.wait.asks !== 'always'))
        for (const key of keys) awaited?.written(key);
    }
  }

  /** Looks at this replica, and goes to the log when there is something. Null if nothing has come. */
  async #take(awaited: Awaited | undefined): Promise<Reply> {
    for (let isFirst = true; ; isFirst = false) {
      this.#isWoken = false;
      // At the end of its time it must not miss what others were told of.
      const isLast = performance.now() >= this.#until;
      const { asks } = this.wait;
      const mustAsk = asks === 'always' || (asks === 'at first' && isFirst) || this.#isForetold === 'now';
      if (this.#isForetold === 'now') this.#isForetold = 'before';
      if ((mustAsk || (await this.#isThere(isLast ? 'linearizable' : 'local'))) && this.#ended === undefined) {
        const [reply] = await this.door.backend.client.submit([this.call]);
        if (reply !== null && reply !== undefined && (isFirst || !this.#isNothing(reply))) return reply;
      }
      if (this.#ended !== undefined || isLast) return null;
      await this.#pause(awaited);
    }
  }

  async #read(awaited: Awaited | undefined): Promise<Reply> {
    const call = await this.#withLastIds();
    for (let isFirst = true; ; isFirst = false) {
      this.#isWoken = false;
      const isLast = performance.now() >= this.#until;
      const [reply] = await this.door.backend.client.query([call]);
      if (reply !== null && reply !== undefined && (isFirst || !this.#isNothing(reply))) return reply;
      if (this.#ended !== undefined || isLast) return null;
      await this.#pause(awaited);
    }
  }

  /** Something else has come to a key, as if nothing had come. Whoever moves an item, or reads as one of a group, is told of it. */
  #isNothing(reply: Reply): boolean {
    return reply instanceof Failure && reply.error === WRONG_TYPE.error && !/^(BRPOPLPUSH|BLMOVE|XREADGROUP)$/.test(this.call.command.name);
  }

  async #isThere(consistency: 'linearizable' | 'local'): Promise<boolean> {
    const { database = 0 } = this.call;
    const request = { command: STORE_COMMANDS.get('EXISTS')!, args: this.wait.keys, database };
    const [count] = await this.door.backend.client.query([request], { consistency });
    return count !== 0;
  }

  /** `$` is the last id that there is now. */
  async #withLastIds(): Promise<Call> {
    const { call } = this;
    const { keys } = this.wait;
    const first = call.args.length - keys.length;
    if (!call.args.slice(first).includes('$')) return call;
    const command = this.door.asKnown(STORE_COMMANDS.get('XREVRANGE')!)!;
    const requests = keys.map((key) => ({ ...call, command, args: [key, '+', '-', 'COUNT', '1'] }));
    const last = await this.door.backend.client.query(requests);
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

  /** The command here goes to the log right behind the other, and so does not wait for the disks twice. */
  #foretell(): void {
    if (this.#isForetold !== 'not yet') return;
    this.#isForetold = 'now';
    this.#goOn();
  }

  /** Until there may be something, its time is over, or it is to end. */
  async #pause(awaited: Awaited | undefined): Promise<void> {
    if (this.#isWoken || this.#isForetold === 'now' || this.#ended !== undefined) return;
    const left = Math.min(this.#until - performance.now(), awaited?.isFed ? Number.POSITIVE_INFINITY : POLL);
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#goOn = resolve;
      // Timers take 24 days at most; then it looks, and goes on.
      if (left < Number.POSITIVE_INFINITY) timer = setTimeout(resolve, Math.min(Math.max(0, left), 2 ** 31 - 1));
    });
    clearTimeout(timer);
  }
}
