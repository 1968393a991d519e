import { blake3 } from '@noble/hashes/blake3.js';
import type { CommandContext } from '../command-context.js';
import type { LogPosition } from '../state-machine.js';
import { type CommandSources, replaceGlobals, restoreGlobals, running } from './command-globals.js';

export const SECRET_BYTES = 32;

const keyedHash = (secret: Uint8Array, numbers: readonly number[]): ReturnType<typeof blake3.create> => {
  const input = new DataView(new ArrayBuffer(8 * numbers.length));
  for (const [i, number] of numbers.entries()) input.setFloat64(8 * i, number);
  return blake3.create({ key: secret }).update(new Uint8Array(input.buffer));
};

/** Returns the secret of one partition of a log. Partitions that shared a secret would draw the same numbers in a slot. */
export const secretOfPartition = (secret: Uint8Array, partition: number): Uint8Array => keyedHash(secret, [partition]).digest();

const [DRAWN, UUID] = [new Uint8Array(8), new Uint8Array(16)];
const DRAWN_WORDS = new DataView(DRAWN.buffer);

/**
 * The time and the randomness of the commands of one value. Each command reads its own stream of BLAKE3, keyed with the group's secret, over
 * its slot, its log time and its number within the slot. This derivation is part of log format 11.
 */
export class CommandEnvironment implements CommandSources {
  /** The slot of the last command, and that command's number within it. */
  index = -1;
  nth = 0;
  #time = 0;
  #stream: ReturnType<typeof keyedHash> | undefined;
  #failure: Error | undefined;

  /** A protocol without log formats has no secret, so its commands have only the time. */
  constructor(private readonly secret: Uint8Array | undefined) {}

  get time(): number {
    return Math.floor(this.#time);
  }

  /** Returns the context for a command's third parameter, or undefined without a secret. */
  contextAt({ index, time }: LogPosition): CommandContext | undefined {
    return this.secret && { index, time, random: this.random };
  }

  /** Runs the next command. The caller has replaced the globals. */
  run<State, Command, Result>(
    apply: (state: State, command: Command, at: LogPosition) => Result,
    state: State,
    command: Command,
    at: LogPosition,
  ): Result {
    this.nth = this.index === at.index ? this.nth + 1 : 0;
    this.index = at.index;
    this.#time = at.time;
    this.#stream = this.#failure = undefined;
    const outer = running.command;
    running.command = this;
    try {
      const result = apply(state, command, at);
      if (this.#failure !== undefined) throw this.#failure;
      return result;
    } finally {
      running.command = outer;
    }
  }

  /** Runs the migration to `version`, whose stream differs from those of all commands. */
  migrate<State>(version: number, context: CommandContext, migrate: (context: CommandContext) => State): State {
    const own = new CommandEnvironment(this.secret);
    [own.index, own.nth] = [context.index, -1 - version];
    replaceGlobals();
    try {
      return own.run(migrate, own.contextAt(context) ?? context, undefined, context);
    } finally {
      restoreGlobals();
    }
  }

  failLater(error: Error): void {
    this.#failure ??= error;
  }

  readonly random = (): number => {
    this.#fill(DRAWN, 'Math.random()');
    return (DRAWN_WORDS.getUint32(0) * 0x20_0000 + (DRAWN_WORDS.getUint32(4) >>> 11)) / 0x20_0000_0000_0000;
  };

  /** Returns a UUID of version 4. */
  randomUUID(): string {
    this.#fill(UUID, 'crypto.randomUUID()');
    UUID[6] = ((UUID[6] as number) & 0x0f) | 0x40;
    UUID[8] = ((UUID[8] as number) & 0x3f) | 0x80;
    return UUID.toHex().replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  }

  #fill(bytes: Uint8Array, caller: string): void {
    if (this.secret === undefined)
      throw new TypeError(`${caller} in a command needs multiPaxos() or fastPaxos(). Pass the random data in the argument`);
    (this.#stream ??= keyedHash(this.secret, [this.index, this.#time, this.nth])).xofInto(bytes);
  }
}

/** Returns the context of the running command, unless its group has no secret. */
export const seededContext = (at: LogPosition): CommandContext | undefined =>
  running.command instanceof CommandEnvironment ? running.command.contextAt(at) : undefined;
