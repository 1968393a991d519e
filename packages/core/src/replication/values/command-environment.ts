import type { CommandContext } from '../command-context.js';
import { drawNumber, drawUuid, type SeededStream, seededStream } from '../legacy/group-secret.js';
import type { LogPosition } from '../state-machine.js';
import { type CommandSources, replaceGlobals, restoreGlobals, running, type SeededSources } from './command-globals.js';
import { DraftEnvironment } from './draft-environment.js';

/** The time and the randomness of the commands of one value, if every replica runs them. */
export class CommandEnvironment implements CommandSources, SeededSources {
  readonly seeded: SeededSources = this;
  /** The slot of the last command, and that command's number within it. */
  index = -1;
  nth = 0;
  #time = 0;
  #stream: SeededStream | undefined;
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
    if (running.command instanceof DraftEnvironment) return running.command.migrate(version, context, migrate);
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

  readonly random = (): number => drawNumber(this.#streamFor('Math.random()'));

  randomUUID(): string {
    return drawUuid(this.#streamFor('crypto.randomUUID()'));
  }

  #streamFor(caller: string): SeededStream {
    if (this.secret === undefined)
      throw new TypeError(`${caller} in a command needs multiPaxos() or fastPaxos(). Pass the random data in the argument`);
    return (this.#stream ??= seededStream(this.secret, [this.index, this.#time, this.nth]));
  }
}

/** Returns the context of the running command, unless its group has no secret. */
export const seededContext = (at: LogPosition): CommandContext | undefined => running.command?.contextAt(at);
