import { RefusedError, UnknownOutcomeError } from '@synod/core';
import type { LineCommand, LineResult } from './lock-commands.js';
import { Moment } from './moment.js';
import type { LineClient } from './places.js';
import { pause } from './signals.js';

/** ms between two attempts where nobody answers. */
const TRY_AGAIN = 100;

/** How long a command is asked for. */
export interface Patience {
  /** By `performance.now()`. */
  end: number;
  /** Nobody waits for the answer any more: what cannot have happened is not asked for again. */
  isGivenUp?: boolean;
}

export interface Answer {
  readonly result: LineResult;
  /** What was answered was not executed before. */
  readonly since: Moment;
}

/** Commands whose callers want to know what became of them. */
export class Commands {
  /** `deadline`: ms for an attempt. `waiting` is told why nobody answers. */
  constructor(
    private readonly client: LineClient,
    private readonly deadline: number,
    private readonly waiting: (why: string) => void,
  ) {}

  /**
   * Until it is known what became of it, or patience ends. What is unknown is asked for again under its own number, with `retry`: to
   * submit it anew might have it executed twice, and a second grant would wait for the first. What was refused never happened, and
   * may be submitted anew; so may what nobody can tell any more, once a first grant would be over.
   */
  async submit(command: LineCommand, patience: Patience): Promise<Answer> {
    const options = { deadline: this.deadline };
    const submit = () => this.client.submit(command, options);
    let attempt = submit;
    let since = new Moment();
    /** Of an earlier attempt that may have happened: a later one that did not proves nothing. */
    let doubt: UnknownOutcomeError | undefined;
    for (;;) {
      const asked = performance.now();
      try {
        const result = await attempt();
        // The earlier attempt may have released it in time.
        if (doubt !== undefined && command.do === 'release' && result.is === 'lost') throw doubt;
        return { result, since };
      } catch (error) {
        const now = performance.now();
        const isRefused = error instanceof RefusedError;
        if (error === doubt || now >= patience.end || (isRefused && patience.isGivenUp)) throw isRefused ? (doubt ?? error) : error;
        if (error instanceof UnknownOutcomeError) {
          attempt = () => (error as UnknownOutcomeError<LineResult>).retry(options);
          // Whoever waits for an answer uses all of the time. Timers may come a little early.
          if (now - asked >= this.deadline / 2) continue;
          const mayLast = command.do === 'acquire' && since.ago < command.lease;
          await pause(TRY_AGAIN);
          if (mayLast) continue;
          // Nobody wants it any more, and what came of it is over.
          if (patience.isGivenUp) throw error;
          attempt = submit;
          since = new Moment();
          // A grant from then would be over.
          if (command.do !== 'acquire') doubt = error;
        } else if (!isRefused || error.code === 'COMMAND_REFUSED') throw error;
        else {
          this.waiting(error.message);
          await pause(TRY_AGAIN);
          if (patience.isGivenUp) throw error;
          attempt = submit;
          since = new Moment();
        }
      }
    }
  }
}
