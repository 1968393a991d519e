import { MAX_COPIED_BYTES, MAX_SCRIPT_STEPS, SHORT_SCRIPT_STEPS } from '../limits.js';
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
 * One version of the Lua script sandbox: its libraries, limits and initial state. Old and new nodes must get the same results from the same
 * log, so a released version never changes, and has its own opcodes for EVAL and its variants.
 */
export interface Edition {
  readonly prelude: string;
  /** Additional JavaScript functions that are passed to the prelude, the Lua code that sets up this version of the sandbox. */
  readonly functions: Readonly<Record<string, HostFunction>>;
  readonly texts: StringSettings;
  /** Max work for all scripts of one request, in steps (Lua instructions or their equivalent). */
  readonly steps: number;
  /** True if a script that fails for lack of memory is rolled back. */
  readonly rollsBackOnOutOfMemory: boolean;
  /** Checks a script's source before it is compiled, for example its shebang line. Returns an error reply if the script must be refused. */
  readonly validate: (source: string) => Failure | undefined;
  /** True if scripts are transpiled to JavaScript where possible, instead of being interpreted. */
  readonly isTranspiled: boolean;
  /**
   * True if `math.random` gets a different seed for each script run. The seed derives from the script's position in the log, so it is
   * identical at every replica.
   */
  readonly seeded: boolean;
  /**
   * Handlers for commands such as PING and ECHO that scripts can call, but that are not in the store's command table. For clients, the
   * server answers them.
   */
  readonly words: Readonly<Record<string, (args: readonly string[]) => Reply | undefined>>;
  /**
   * Returns the text to append to the error when a script calls an unknown command, such as a note that this Redis command is unsupported.
   */
  readonly unknownCommandHint: (command: string) => string;
}

/**
 * How the first two versions of the Lua sandbox copy strings to and from Lua. The size limit matches the point at which older releases,
 * which have no such limit, exhaust a script's work budget at one step per 64 bytes.
 */
const LEGACY_STRING_SETTINGS: StringSettings = { way: 'in blocks', most: 64 * SHORT_SCRIPT_STEPS };

/** The first released version of the Lua script environment. It must not change, so that old log entries keep their results. */
export const FIRST_EDITION: Edition = {
  prelude: PRELUDE,
  functions: {},
  rollsBackOnOutOfMemory: false,
  steps: SHORT_SCRIPT_STEPS,
  texts: LEGACY_STRING_SETTINGS,
  validate: () => undefined,
  isTranspiled: false,
  seeded: false,
  words: {},
  unknownCommandHint: legacyUnsupportedReason,
};

/** The second version of the Lua script environment. Adds `bit`, a configurable `cjson`, a seeded `math.random`, PING and ECHO. */
export const SECOND_EDITION: Edition = {
  ...FIRST_EDITION,
  prelude: preludeWith(PRELUDE_EXTENSION),
  functions: { ...BIT_FUNCTIONS, json, read, write },
  seeded: true,
  words: {
    PING: ([text = new Status('PONG'), ...more]) => (more.length > 0 ? undefined : text),
    ECHO: ([text, ...more]) => (more.length > 0 ? undefined : text),
  },
};

/** The third version of the Lua script environment. Adds the commands of all data types, and `cmsgpack`. */
export const THIRD_EDITION: Edition = {
  ...SECOND_EDITION,
  prelude: preludeWith(`${PRELUDE_EXTENSION}${CMSGPACK}`),
  functions: { ...SECOND_EDITION.functions, ...CMSGPACK_FUNCTIONS },
  texts: { way: 'in place', most: MAX_COPIED_BYTES },
  rollsBackOnOutOfMemory: true,
  steps: MAX_SCRIPT_STEPS,
  isTranspiled: true,
  validate: validateShebang,
  unknownCommandHint: unsupportedReason,
};

/**
 * The fourth version of the Lua script environment. Adds Redis's 64-bit integers, `struct`, and a budget for the work inside library
 * functions. It runs with version 2 of the command semantics (`behaviour-version.ts`).
 */
export const FOURTH_EDITION: Edition = {
  ...THIRD_EDITION,
  prelude: preludeWith(`${PRELUDE_EXTENSION}${CMSGPACK}${WIDE_INTEGERS}${STRUCT}`),
  functions: { ...THIRD_EDITION.functions, ...WIDE_INTEGER_FUNCTIONS, ...STRUCT_FUNCTIONS },
  texts: { ...THIRD_EDITION.texts, isMetered: true },
};

/** The fifth version of the Lua script environment. `0x` without digits is not a number. It runs with version 3 of the command semantics. */
export const FIFTH_EDITION: Edition = { ...FOURTH_EDITION, texts: { ...FOURTH_EDITION.texts, requiresHexDigits: true } };
