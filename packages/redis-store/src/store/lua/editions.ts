import { releasedWhyAbsent, whyAbsent } from '../absent-commands.js';
import { MAX_SCRIPT_STEPS, SHORT_SCRIPT_STEPS } from '../limits.js';
import { type Failure, type Reply, Status } from '../reply.js';
import { ADDITION } from './addition.js';
import { BIT_FUNCTIONS } from './bits.js';
import { problemInFirstLine } from './first-line.js';
import type { HostFunction, Texts } from './interpreter.js';
import { json, read, write } from './json.js';
import { PACKING, PACKING_FUNCTIONS } from './packing.js';
import { PRELUDE, preludeWith } from './prelude.js';
import { STRUCT, STRUCT_FUNCTIONS } from './struct.js';
import { WIDE_INTEGER_FUNCTIONS, WIDE_INTEGERS } from './wide-integers.js';

/**
 * What scripts find, and how they begin. Old and new nodes execute the same log side by side, and must come to the same: so an edition that was
 * released stays as it is, and belongs to the numbers that its commands have in the log.
 */
export interface Edition {
  readonly prelude: string;
  /** What the prelude needs of the host besides. */
  readonly functions: Readonly<Record<string, HostFunction>>;
  readonly texts: Texts;
  /** That the scripts of a request may take. */
  readonly steps: number;
  /** Whether a script that fails for lack of memory is taken back. */
  readonly undoesWithoutMemory: boolean;
  /** What is wrong with a script before it is compiled. */
  readonly problemIn: (source: string) => Failure | undefined;
  /** Whether scripts go the quick way, if they can. */
  readonly isQuick: boolean;
  /** Whether `math.random` begins elsewhere each time: with what the slot says, the same at every replica. */
  readonly seeded: boolean;
  /** Commands that only scripts ask the store for. */
  readonly words: Readonly<Record<string, (args: readonly string[]) => Reply | undefined>>;
  /** What the error adds for a command that there is not. */
  readonly whyAbsent: (command: string) => string;
}

/** Nodes without such a limit run out of steps when they hand so much back to Lua, at a step for 64 bytes. */
const RELEASED_TEXTS: Texts = { way: 'in blocks', most: 64 * SHORT_SCRIPT_STEPS };

export const FIRST: Edition = {
  prelude: PRELUDE,
  functions: {},
  undoesWithoutMemory: false,
  steps: SHORT_SCRIPT_STEPS,
  texts: RELEASED_TEXTS,
  problemIn: () => undefined,
  isQuick: false,
  seeded: false,
  words: {},
  whyAbsent: releasedWhyAbsent,
};

export const SECOND: Edition = {
  prelude: preludeWith(ADDITION),
  functions: { ...BIT_FUNCTIONS, json, read, write },
  undoesWithoutMemory: false,
  steps: SHORT_SCRIPT_STEPS,
  texts: RELEASED_TEXTS,
  problemIn: () => undefined,
  isQuick: false,
  seeded: true,
  words: {
    PING: ([text = new Status('PONG'), ...more]) => (more.length > 0 ? undefined : text),
    ECHO: ([text, ...more]) => (more.length > 0 ? undefined : text),
  },
  whyAbsent: releasedWhyAbsent,
};

/** Finds all types, and `cmsgpack`. */
export const THIRD: Edition = {
  ...SECOND,
  prelude: preludeWith(`${ADDITION}${PACKING}`),
  functions: { ...SECOND.functions, ...PACKING_FUNCTIONS },
  texts: { way: 'in place', most: 32 << 20 },
  undoesWithoutMemory: true,
  steps: MAX_SCRIPT_STEPS,
  isQuick: true,
  problemIn: problemInFirstLine,
  whyAbsent,
};

/** Has Redis's 64-bit integers, `struct`, and a budget for library work. It runs with version 2 of the rules (`rules.ts`). */
export const FOURTH: Edition = {
  ...THIRD,
  prelude: preludeWith(`${ADDITION}${PACKING}${WIDE_INTEGERS}${STRUCT}`),
  functions: { ...THIRD.functions, ...WIDE_INTEGER_FUNCTIONS, ...STRUCT_FUNCTIONS },
  texts: { ...THIRD.texts, isMetered: true },
};
