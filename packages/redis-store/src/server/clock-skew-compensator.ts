import { STORE_COMMANDS } from '../store/commands.js';
import type { Reply } from '../store/reply.js';
import type { Call } from '../store/request-types.js';
import type { Backend } from './backend-interface.js';

/**
 * Time in ms after which the lead of log time (the replicated clock) over the wall clock must be measured again. In that time the lead can
 * shrink by at most an eighth of this interval.
 */
const OFFSET_TTL_MS = 10_000;
/**
 * Min lead in ms of log time (the replicated clock) over the wall clock that counts as clock skew. A smaller one is attributed to reply
 * latency.
 */
const MIN_SKEW_MS = 2_000;

/**
 * Compensates for clock skew between log time and this machine's clock. A wrong clock may once have pushed log time ahead, and log time
 * never goes back. Until the two converge, absolute expiry times from clients are shifted by the offset; otherwise they would already have
 * passed.
 */
export class ClockSkewCompensator {
  /** How far the replicated clock (log time) is ahead of this machine's clock, in ms; 0 if there is no significant skew. */
  #offsetMs = 0;
  #measuredAt = Number.NEGATIVE_INFINITY;
  #measuring: Promise<boolean> | undefined;

  constructor(private readonly backend: Backend) {}

  /**
   * True if the offset between log time (the replicated clock) and the wall clock was measured recently. Always true for EPaxos, which has
   * no log and uses the nodes' wall clocks.
   */
  get isKnown(): boolean {
    return this.backend.protocol === 'epaxos' || performance.now() - this.#measuredAt < OFFSET_TTL_MS;
  }

  /**
   * Measures how far log time (the replicated clock) is ahead of the wall clock, by submitting TIME to the log. Resolves with false if
   * there is no reply.
   */
  measure(): Promise<boolean> {
    this.#measuring ??= this.#measure().finally(() => {
      this.#measuring = undefined;
    });
    return this.#measuring;
  }

  async #measure(): Promise<boolean> {
    const time = await this.backend.client
      .submit([{ command: STORE_COMMANDS.get('TIME')!, args: [] }])
      .then(([reply]) => 1_000 * Number((reply as string[])[0]))
      .catch(() => undefined);
    if (time === undefined) return false;
    const ahead = time - Date.now();
    this.#offsetMs = ahead > MIN_SKEW_MS ? ahead : 0;
    this.#measuredAt = performance.now();
    return true;
  }

  /**
   * Shifts the absolute expiry time in a command's arguments, as in EXPIREAT, from this machine's clock to the replicated clock (log time).
   */
  toLogTime(call: Call): Call {
    const at = timestampArgumentIndex(call);
    const timestamp = call.args[at] ?? '';
    if (this.#offsetMs === 0 || !/^\d{1,15}$/.test(timestamp)) return call;
    const isInMs = /^P/i.test(call.command.name === 'SET' || call.command.name === 'GETEX' ? call.args[at - 1]! : call.command.name);
    return { ...call, args: call.args.with(at, String(Number(timestamp) + Math.ceil(this.#offsetMs / (isInMs ? 1 : 1_000)))) };
  }

  /**
   * Converts the reply of EXPIRETIME or PEXPIRETIME from log time to wall-clock time. Negative replies are not times, and stay unchanged.
   */
  toWallClock({ command }: Call, reply: Reply): Reply {
    if (typeof reply !== 'number' || reply < 0) return reply;
    return reply - Math.ceil(this.#offsetMs / (command.name === 'PEXPIRETIME' ? 1 : 1_000));
  }
}

/** True if the command replies with a Unix time, which must be converted from the replicated clock to this machine's clock. */
export const returnsTimestamp = ({ command }: Call): boolean => command.name === 'EXPIRETIME' || command.name === 'PEXPIRETIME';

/** Returns the index of the argument that holds a Unix time, in seconds or milliseconds; 0 if there is none. */
export const timestampArgumentIndex = ({ command, args }: Call): number => {
  switch (command.name) {
    case 'EXPIREAT':
    case 'PEXPIREAT':
      return 1;
    case 'GETEX':
      return args.length > 2 && isAbsoluteExpiryOption(args[1]!) ? 2 : 0;
    case 'SET':
      return args.length > 3 ? timestampIndexInOptions(args) : 0;
    default:
      return 0;
  }
};

const isAbsoluteExpiryOption = (word: string): boolean => /^(EX|PX)AT$/i.test(word);

const timestampIndexInOptions = (args: readonly string[]): number => {
  for (let i = 2; i < args.length - 1; i++) {
    if (isAbsoluteExpiryOption(args[i]!)) return i + 1;
    // Skip the option's value, which could look like an option.
    if (/^(EX|PX|IFEQ|IFNE)$/i.test(args[i]!)) i++;
  }
  return 0;
};
