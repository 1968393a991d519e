/*
 * Gives commands and migrations log time and seeded randomness through the globals. The replacements are installed only while a slot or a
 * migration runs, and call the previous functions unless a command is running.
 */

import { nodeProcess } from '../../node-process.js';

/** The time and the randomness of the running command. */
export interface CommandSources {
  readonly time: number;
  random(): number;
  randomUUID(): string;
  /** Makes the command fail with `error` once it returns. */
  failLater(error: Error): void;
}

type Callable = (this: unknown, ...args: unknown[]) => unknown;
type Holder = Record<string, unknown>;
type Accessors = [get: (holder: Holder) => unknown, set: (holder: Holder, value: unknown) => unknown];

/** Holds the sources of the running command. A single variable suffices, because commands are synchronous. */
export const running: { command: CommandSources | undefined } = { command: undefined };

/** The getter and setter of each replaced property. They run for every slot, and a computed name would make them three times slower. */
const ACCESSORS = {
  Date: [(holder) => holder.Date, (holder, value) => (holder.Date = value)],
  dateConstructor: [(holder) => holder.constructor, (holder, value) => (holder.constructor = value as DateConstructor)],
  now: [(holder) => holder.now, (holder, value) => (holder.now = value)],
  random: [(holder) => holder.random, (holder, value) => (holder.random = value)],
  randomUUID: [(holder) => holder.randomUUID, (holder, value) => (holder.randomUUID = value)],
  getRandomValues: [(holder) => holder.getRandomValues, (holder, value) => (holder.getRandomValues = value)],
  randomBytes: [(holder) => holder.randomBytes, (holder, value) => (holder.randomBytes = value)],
  randomFill: [(holder) => holder.randomFill, (holder, value) => (holder.randomFill = value)],
  randomFillSync: [(holder) => holder.randomFillSync, (holder, value) => (holder.randomFillSync = value)],
  randomInt: [(holder) => holder.randomInt, (holder, value) => (holder.randomInt = value)],
} satisfies Record<string, Accessors>;

type Name = keyof typeof ACCESSORS;

/** One property of a global object, and the function that builds its replacement from whatever it holds, such as a fake timer. */
class Replacement {
  readonly #get: Accessors[0];
  readonly #set: Accessors[1];
  #holder: Holder | undefined;
  #original: unknown;
  #replacement: unknown;

  constructor(
    readonly name: Name,
    private readonly wrap: (original: Callable) => unknown,
  ) {
    [this.#get, this.#set] = ACCESSORS[name];
  }

  /** A property that is missing or read-only stays as it is. */
  install(holder: object | undefined): void {
    const original = holder && this.#get(holder as Holder);
    if (typeof original !== 'function') return;
    if (original !== this.#original) [this.#original, this.#replacement] = [original, this.wrap(original as Callable)];
    try {
      this.#set(holder as Holder, this.#replacement);
      this.#holder = holder as Holder;
    } catch {
      // The property is read-only.
    }
  }

  restore(): void {
    if (this.#holder !== undefined) this.#set(this.#holder, this.#original);
    this.#holder = undefined;
  }
}

const replacing = (name: Name, inCommand: (command: CommandSources, callOriginal: () => unknown, first: unknown) => unknown): Replacement =>
  new Replacement(
    name,
    (original) =>
      function (this: unknown, ...args: unknown[]) {
        const { command } = running;
        return command === undefined ? original.apply(this, args) : inCommand(command, () => original.apply(this, args), args[0]);
      },
  );

/** Min size in bytes of a buffer that is taken for a library's pool of random bytes. */
const MIN_POOL_BYTES = 128;

/** Seeded bytes could stay in a library's pool, and make later tokens outside commands equal on all nodes. So these functions fail. */
const refusing = (name: Name): Replacement =>
  replacing(name, (command, callOriginal, buffer) => {
    const error = new TypeError(
      `${name}() would give each replica different results. In a command, use crypto.randomUUID() or Math.random(), or pass the random data in the argument`,
    );
    // A throw in the middle of a refill leaves a pool such as nanoid's broken for the rest of the process.
    if (!ArrayBuffer.isView(buffer) || buffer.byteLength < MIN_POOL_BYTES) throw error;
    command.failLater(error);
    return callOriginal();
  });

const dateOf = (Original: DateConstructor): DateConstructor => {
  const Replaced: DateConstructor = new Proxy(Original, {
    construct(_, args, newTarget) {
      const given = args.length === 0 && running.command !== undefined ? [running.command.time] : args;
      return Reflect.construct(Original, given, newTarget === Replaced ? Original : newTarget);
    },
    apply: () => (running.command === undefined ? Original() : new Original(running.command.time).toString()),
  });
  return Replaced;
};

const uuid = (): Replacement => replacing('randomUUID', (command) => command.randomUUID());

const DATE = new Replacement('Date', (original) => dateOf(original as unknown as DateConstructor));
const DATE_CONSTRUCTOR = new Replacement('dateConstructor', () => Date);
const DATE_NOW = replacing('now', (command) => command.time);
const MATH_RANDOM = replacing('random', (command) => command.random());
const WEB_CRYPTO = [uuid(), refusing('getRandomValues')];
const NODE_CRYPTO = [uuid(), ...(['randomBytes', 'randomFill', 'randomFillSync', 'randomInt'] as const).map(refusing)];
const ALL = [DATE, DATE_CONSTRUCTOR, DATE_NOW, MATH_RANDOM, ...WEB_CRYPTO, ...NODE_CRYPTO];

const process = nodeProcess();
let nodeCrypto: object | undefined;
let depth = 0;

/**
 * Makes `import { randomUUID } from 'node:crypto'` and its relatives follow commands. Updating these bindings is too slow for each slot, so
 * they keep their replacements. Call it for each definition of a value, because another library's update discards them.
 */
export const replaceNamedImports = (): void => {
  if (depth > 0) return;
  nodeCrypto = process?.getBuiltinModule?.('node:crypto');
  for (const each of NODE_CRYPTO) each.install(nodeCrypto);
  process?.getBuiltinModule?.('node:module').syncBuiltinESMExports();
  for (const each of NODE_CRYPTO) each.restore();
};

/** Installs the replacements until the matching call of `restoreGlobals`. Calls may nest. */
export const replaceGlobals = (): void => {
  if (depth++ > 0) return;
  const { Date: Original, crypto } = globalThis;
  DATE_NOW.install(Original);
  DATE.install(globalThis);
  if (Original.prototype.constructor === Original) DATE_CONSTRUCTOR.install(Original.prototype);
  MATH_RANDOM.install(Math);
  if (crypto !== undefined)
    for (const each of WEB_CRYPTO) each.install(Object.hasOwn(crypto, each.name) ? crypto : Object.getPrototypeOf(crypto));
  for (const each of NODE_CRYPTO) each.install(nodeCrypto);
};

export const restoreGlobals = (): void => {
  if (--depth === 0) for (const each of ALL) each.restore();
};
