import { MAX_SCRIPT_STEPS, SHORT_SCRIPT_STEPS } from '../limits.js';
import { type Failure, type Reply, Status } from '../reply.js';
import { legacyUnsupportedReason, unsupportedReason } from '../unsupported-commands.js';
import { BIT_FUNCTIONS } from './bits.js';
import { CMSGPACK, CMSGPACK_FUNCTIONS } from './cmsgpack.js';
import type { HostFunction, StringSettings } from './interpreter.js';
import { json, read, write } from './json.js';
import { PRELUDE, preludeWith } from './prelude.js';
import { PRELUDE_EXTENSION } from './prelude-extension.js';
import { validateShebang } from './shebang.js';
import { STRUCT, STRUCT_FUNCTIONS } from './struct.js';
import { WIDE_INTEGER_FUNCTIONS, WIDE_INTEGERS } from './wide-integers.js';

/**
 * A version of the script environment: its libraries, limits and initial state. Old and new nodes execute the same log side by side and
 * must get the same results. So a released edition never changes, and is tied to the opcodes of its commands.
 */
export interface Edition {
  readonly prelude: string;
  /** Additional host functions that the prelude needs. */
  readonly functions: Readonly<Record<string, HostFunction>>;
  readonly texts: StringSettings;
  /** Max steps for the scripts of one request. */
  readonly steps: number;
  /** True if a script that fails for lack of memory is rolled back. */
  readonly undoesWithoutMemory: boolean;
  /** Validates a script before it is compiled. */
  readonly problemIn: (source: string) => Failure | undefined;
  /** True if scripts are transpiled to JavaScript where possible, instead of being interpreted. */
  readonly isQuick: boolean;
  /** True if `math.random` gets a different seed for each run. The seed derives from the log slot, so it is identical at every replica. */
  readonly seeded: boolean;
  /** Commands that the store implements only for scripts; for clients the server handles them. */
  readonly words: Readonly<Record<string, (args: readonly string[]) => Reply | undefined>>;
  /** Returns the suffix of the error for an unknown command. */
  readonly whyAbsent: (command: string) => string;
}

/**
 * String handling of the first two editions. Nodes without the size limit exhaust their steps on a string of this size, at one step per 64
 * bytes returned to Lua.
 */
const LEGACY_STRING_SETTINGS: StringSettings = { way: 'in blocks', most: 64 * SHORT_SCRIPT_STEPS };

/** The first edition of the script environment. */
export const FIRST_EDITION: Edition = {
  prelude: PRELUDE,
  functions: {},
  undoesWithoutMemory: false,
  steps: SHORT_SCRIPT_STEPS,
  texts: LEGACY_STRING_SETTINGS,
  problemIn: () => undefined,
  isQuick: false,
  seeded: false,
  words: {},
  whyAbsent: legacyUnsupportedReason,
};

/** The second edition. Adds `bit`, a configurable `cjson`, a seeded `math.random`, PING and ECHO. */
export const SECOND_EDITION: Edition = {
  prelude: preludeWith(PRELUDE_EXTENSION),
  functions: { ...BIT_FUNCTIONS, json, read, write },
  undoesWithoutMemory: false,
  steps: SHORT_SCRIPT_STEPS,
  texts: LEGACY_STRING_SETTINGS,
  problemIn: () => undefined,
  isQuick: false,
  seeded: true,
  words: {
    PING: ([text = new Status('PONG'), ...more]) => (more.length > 0 ? undefined : text),
    ECHO: ([text, ...more]) => (more.length > 0 ? undefined : text),
  },
  whyAbsent: legacyUnsupportedReason,
};

/** The third edition. Adds the commands of all data types, and `cmsgpack`. */
export const THIRD_EDITION: Edition = {
  ...SECOND_EDITION,
  prelude: preludeWith(`${PRELUDE_EXTENSION}${CMSGPACK}`),
  functions: { ...SECOND_EDITION.functions, ...CMSGPACK_FUNCTIONS },
  texts: { way: 'in place', most: 32 << 20 },
  undoesWithoutMemory: true,
  steps: MAX_SCRIPT_STEPS,
  isQuick: true,
  problemIn: validateShebang,
  whyAbsent: unsupportedReason,
};

/**
 * The fourth edition. Adds Redis's 64-bit integers, `struct`, and a budget for library work. It runs with version 2 of the rules
 * (`rules.ts`).
 */
export const FOURTH_EDITION: Edition = {
  ...THIRD_EDITION,
  prelude: preludeWith(`${PRELUDE_EXTENSION}${CMSGPACK}${WIDE_INTEGERS}${STRUCT}`),
  functions: { ...THIRD_EDITION.functions, ...WIDE_INTEGER_FUNCTIONS, ...STRUCT_FUNCTIONS },
  texts: { ...THIRD_EDITION.texts, isMetered: true },
};
