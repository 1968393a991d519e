import type { CommandContext } from '../command-context.js';
import type { LogPosition } from '../state-machine.js';
import { CLOCK_GLOBALS, type CommandSources, running, TEMPORAL_GLOBALS } from './command-globals.js';

const random = (): number => Math.random();

/** The environment of code that only one replica runs. It has log time, and real randomness. */
export class DraftEnvironment implements CommandSources {
  readonly seeded = undefined;
  time = 0;

  contextAt({ index, time }: LogPosition): CommandContext {
    return { index, time, random };
  }

  /** Runs a command. The caller has replaced the globals. */
  run<State, Command, Result>(
    apply: (state: State, command: Command, at: LogPosition) => Result,
    state: State,
    command: Command,
    at: LogPosition,
  ): Result {
    this.time = Math.floor(at.time);
    const outer = running.command;
    running.command = this;
    try {
      return apply(state, command, at);
    } finally {
      running.command = outer;
    }
  }

  migrate<State>(_version: number, context: CommandContext, migrate: (context: CommandContext) => State): State {
    return withLogTime(context.time, () => migrate(this.contextAt(context)));
  }
}

/** Calls `run` with the globals of a draft: `Date` and `Temporal.Now` give `time`. The migrations that it runs get real randomness. */
export const withLogTime = <Result>(time: number, run: () => Result): Result => {
  CLOCK_GLOBALS.replace();
  TEMPORAL_GLOBALS.replace();
  try {
    return new DraftEnvironment().run(() => run(), undefined, undefined, { index: 0, time });
  } finally {
    TEMPORAL_GLOBALS.restore();
    CLOCK_GLOBALS.restore();
  }
};
