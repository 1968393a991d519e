import { STORE_COMMANDS } from '../store/commands.js';
import type { Reply } from '../store/reply.js';
import type { Call } from '../store/request-types.js';
import type { Backend } from './backend.js';

/**
 * Time in ms for which a measured offset of log time stays valid. Meanwhile log time approaches the wall clock by at most an eighth of
 * this.
 */
const OFFSET_TTL_MS = 10_000;
/** Min offset in ms that counts as clock skew. A smaller one is attributed to reply latency. */
const MIN_SKEW_MS = 2_000;

/**
 * Compensates for clock skew between log time and this machine's clock. A wrong clock may once have pushed log time ahead, and log time
 * never goes back. Until the two converge, absolute expiry times from clients are shifted by the offset; otherwise they would already have
 * passed.
 */
export class LogTime {
  /** How far log time is ahead of the wall clock, in ms; 0 if there is no significant skew. */
  #ahead = 0;
  #knownAt = Number.NEGATIVE_INFINITY;
  #looking: Promise<boolean> | undefined;

  constructor(
    private readonly backend: Backend,
    private readonly takesNewCommands: () => boolean,
  ) {}

  /** True if the offset was measured recently. Always true without a log, where the store uses the wall clocks. */
  get isKnown(): boolean {
    return this.backend.protocol === 'epaxos' || performance.now() - this.#knownAt < OFFSET_TTL_MS;
  }

  /**
   * Measures the offset by submitting TIME to the log. The first log format lacks that command, so there it queries the local replica.
   * Resolves with false if there is no reply, and the offset stays unknown.
   */
  look(): Promise<boolean> {
    this.#looking ??= this.#look().finally(() => {
      this.#looking = undefined;
    });
    return this.#looking;
  }

  async #look(): Promise<boolean> {
    const { client } = this.backend;
    const time = await (this.takesNewCommands()
      ? client.submit([{ command: STORE_COMMANDS.get('TIME')!, args: [] }]).then(([told]) => 1_000 * Number((told as string[])[0]))
      : client
          .query([{ command: STORE_COMMANDS.get('DEBUG')!, args: ['KEYSPACE'] }], { consistency: 'local' })
          .then(([told]) => (told as number[])[2]!)
    ).catch(() => undefined);
    if (time === undefined) return false;
    const ahead = time - Date.now();
    this.#ahead = ahead > MIN_SKEW_MS ? ahead : 0;
    this.#knownAt = performance.now();
    return true;
  }

  /** Returns the call with its absolute expiry time converted to log time. */
  dated(call: Call): Call {
    const at = timestampArgumentIndex(call);
    const date = call.args[at] ?? '';
    if (this.#ahead === 0 || !/^\d{1,15}$/.test(date)) return call;
    const isInMs = /^P/i.test(call.command.name === 'SET' || call.command.name === 'GETEX' ? call.args[at - 1]! : call.command.name);
    return { ...call, args: call.args.with(at, String(Number(date) + Math.ceil(this.#ahead / (isInMs ? 1 : 1_000)))) };
  }

  /**
   * Converts the reply of EXPIRETIME or PEXPIRETIME from log time to wall-clock time. Negative replies are not times, and stay unchanged.
   */
  answered({ command }: Call, reply: Reply): Reply {
    if (typeof reply !== 'number' || reply < 0) return reply;
    return reply - Math.ceil(this.#ahead / (command.name === 'PEXPIRETIME' ? 1 : 1_000));
  }
}

/** True if the command replies with an absolute time. */
export const returnsTimestamp = ({ command }: Call): boolean => command.name === 'EXPIRETIME' || command.name === 'PEXPIRETIME';

/** Returns the index of the argument that holds a Unix time, in seconds or milliseconds; 0 if there is none. */
export const timestampArgumentIndex = ({ command, args }: Call): number => {
  switch (command.name) {
    case 'EXPIREAT':
    case 'PEXPIREAT':
      return 1;
    case 'GETEX':
      return args.length > 2 && isDate(args[1]!) ? 2 : 0;
    case 'SET':
      return args.length > 3 ? placeInOptions(args) : 0;
    default:
      return 0;
  }
};

const isDate = (word: string): boolean => /^(EX|PX)AT$/i.test(word);

const placeInOptions = (args: readonly string[]): number => {
  for (let i = 2; i < args.length - 1; i++) {
    if (isDate(args[i]!)) return i + 1;
    // Skip the option's value, which could look like an option.
    if (/^(EX|PX|IFEQ|IFNE)$/i.test(args[i]!)) i++;
  }
  return 0;
};
