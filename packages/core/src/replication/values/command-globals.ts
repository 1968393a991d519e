/*
 * Gives commands and migrations log time through the globals, and seeded randomness if every replica runs them. The replacements are
 * installed only while a batch or a migration runs, and call the previous functions unless a command is running.
 */

import { nodeProcess } from '../../node-process.js';
import type { CommandContext } from '../command-context.js';
import type { LogPosition } from '../state-machine.js';
import { type RandomFunction, randomFunctions } from './crypto-randomness.js';
import { isObject, Substitute } from './owned-object.js';

/** The time and the randomness of the running command. */
export interface CommandSources {
  readonly time: number;
  /** Undefined if the command gets real randomness. */
  readonly seeded: SeededSources | undefined;
  /** Returns the command's third parameter, unless its randomness follows from the position alone. */
  contextAt(at: LogPosition): CommandContext | undefined;
}

/** The randomness of a command that every replica runs. */
export interface SeededSources {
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
  instant: [(holder) => holder.instant, (holder, value) => (holder.instant = value)],
  plainDateISO: [(holder) => holder.plainDateISO, (holder, value) => (holder.plainDateISO = value)],
  plainDateTimeISO: [(holder) => holder.plainDateTimeISO, (holder, value) => (holder.plainDateTimeISO = value)],
  plainTimeISO: [(holder) => holder.plainTimeISO, (holder, value) => (holder.plainTimeISO = value)],
  zonedDateTimeISO: [(holder) => holder.zonedDateTimeISO, (holder, value) => (holder.zonedDateTimeISO = value)],
  get: [(holder) => holder.get, (holder, value) => (holder.get = value)],
  has: [(holder) => holder.has, (holder, value) => (holder.has = value)],
  delete: [(holder) => holder.delete, (holder, value) => (holder.delete = value)],
  keys: [(holder) => holder.keys, (holder, value) => (holder.keys = value)],
  values: [(holder) => holder.values, (holder, value) => (holder.values = value)],
  entries: [(holder) => holder.entries, (holder, value) => (holder.entries = value)],
  forEach: [(holder) => holder.forEach, (holder, value) => (holder.forEach = value)],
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
    readonly name: string,
    private readonly wrap: (original: Callable) => unknown,
  ) {
    [this.#get, this.#set] = ACCESSORS[name as Name] ?? [(holder) => holder[name], (holder, value) => (holder[name] = value)];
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

/** Replacements that are installed together, until the matching call of `restore`. Calls may nest. */
class ReplacedGlobals {
  depth = 0;

  constructor(
    private readonly replacements: readonly Replacement[],
    private readonly install: () => void,
  ) {}

  replace(): void {
    if (this.depth++ === 0) this.install();
  }

  restore(): void {
    if (--this.depth === 0) for (const each of this.replacements) each.restore();
  }
}

type InCommand<Sources> = (sources: Sources, callOriginal: () => unknown, first: unknown) => unknown;

const seeding = (name: Name, inCommand: InCommand<SeededSources>): Replacement =>
  replacing(name, ({ seeded }, callOriginal, first) => (seeded === undefined ? callOriginal() : inCommand(seeded, callOriginal, first)));

const replacing = (name: Name, inCommand: InCommand<CommandSources>): Replacement =>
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

const randomnessError = (name: string, remedy: string): TypeError =>
  new TypeError(`${name}() would give each replica different results. In a command, ${remedy}pass the random data in the argument`);

/** Seeded bytes could stay in a library's pool, and make later tokens outside commands equal on all nodes. So these functions fail. */
const refusing = (name: Name): Replacement =>
  seeding(name, (command, callOriginal, buffer) => {
    const error = randomnessError(name, 'use crypto.randomUUID() or Math.random(), or ');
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

const uuid = (): Replacement => seeding('randomUUID', (command) => command.randomUUID());

const DATE = new Replacement('Date', (original) => dateOf(original as unknown as DateConstructor));
const DATE_CONSTRUCTOR = new Replacement('dateConstructor', () => Date);
const DATE_NOW = replacing('now', (command) => command.time);
const MATH_RANDOM = seeding('random', (command) => command.random());
const WEB_CRYPTO = [uuid(), refusing('getRandomValues')];
const NODE_CRYPTO = [uuid(), ...(['randomBytes', 'randomFill', 'randomFillSync', 'randomInt'] as const).map(refusing)];

const process = nodeProcess();
let nodeCrypto: object | undefined;

/** Number of running calls of `withFormat12Globals`. */
let format12Depth = 0;

export const hasFormat12Globals = (): boolean => format12Depth > 0;

/** The refusals of the functions of `node:crypto` that `NODE_CRYPTO` lacks, each with the object that holds it. */
let otherCrypto: readonly (readonly [Replacement, object])[] | undefined;

/** A proxy keeps the function's properties, such as its form for `promisify`. */
const refusalOf = ({ name, isDeterministic }: RandomFunction): Replacement => {
  const check = (args: readonly unknown[]): void => {
    if (format12Depth > 0 && running.command?.seeded !== undefined && !isDeterministic(args)) throw randomnessError(name, '');
  };
  const handler: ProxyHandler<Callable> = {
    apply(original, self, args) {
      check(args);
      return Reflect.apply(original, self, args);
    },
    construct(original, args, newTarget) {
      check(args);
      return Reflect.construct(original, args, newTarget);
    },
  };
  return new Replacement(name, (original) => new Proxy(original, handler));
};

const installOtherCrypto = (): void => {
  for (const [each, holder] of otherCrypto ?? []) each.install(holder);
};

const restoreOtherCrypto = (): void => {
  for (const [each] of otherCrypto ?? []) each.restore();
};

/**
 * Calls `run`, in which the commands of a value that every replica runs get log time from `Temporal.Now`, and no randomness from
 * `node:crypto`. For protocols without a log format, once they have switched to value format 12.
 */
export const withFormat12Globals = <Result>(run: () => Result): Result => {
  if (otherCrypto === undefined) {
    const others = randomFunctions().filter(({ name }) => !NODE_CRYPTO.some((each) => each.name === name));
    otherCrypto = others.map((each) => [refusalOf(each), each.holder]);
    replaceNamedImports();
  }
  TEMPORAL_GLOBALS.replace();
  if (format12Depth++ === 0) installOtherCrypto();
  try {
    return run();
  } finally {
    if (--format12Depth === 0) restoreOtherCrypto();
    TEMPORAL_GLOBALS.restore();
  }
};

/**
 * Makes `import { randomUUID } from 'node:crypto'` and its relatives follow commands. Updating these bindings is too slow for each slot, so
 * they keep their replacements. Call it for each definition of a value, because another library's update discards them.
 */
export const replaceNamedImports = (): void => {
  if (RANDOM_GLOBALS.depth > 0 || format12Depth > 0) return;
  nodeCrypto = process?.getBuiltinModule?.('node:crypto');
  for (const each of NODE_CRYPTO) each.install(nodeCrypto);
  installOtherCrypto();
  process?.getBuiltinModule?.('node:module').syncBuiltinESMExports();
  restoreOtherCrypto();
  for (const each of NODE_CRYPTO) each.restore();
};

export const CLOCK_GLOBALS = new ReplacedGlobals([DATE, DATE_CONSTRUCTOR, DATE_NOW], () => {
  const Original = globalThis.Date;
  DATE_NOW.install(Original);
  DATE.install(globalThis);
  if (Original.prototype.constructor === Original) DATE_CONSTRUCTOR.install(Original.prototype);
});

const RANDOM_GLOBALS = new ReplacedGlobals([MATH_RANDOM, ...WEB_CRYPTO, ...NODE_CRYPTO], () => {
  const { crypto } = globalThis;
  MATH_RANDOM.install(Math);
  if (crypto !== undefined)
    for (const each of WEB_CRYPTO) each.install(Object.hasOwn(crypto, each.name) ? crypto : Object.getPrototypeOf(crypto));
  for (const each of NODE_CRYPTO) each.install(nodeCrypto);
});

/** Installs the replacements for commands that every replica runs, until the matching call of `restoreGlobals`. */
export const replaceGlobals = (): void => {
  CLOCK_GLOBALS.replace();
  RANDOM_GLOBALS.replace();
};

export const restoreGlobals = (): void => {
  RANDOM_GLOBALS.restore();
  CLOCK_GLOBALS.restore();
};

/** The part of `Temporal` that the replacements use. Not every browser has it. */
interface TemporalNamespace {
  readonly Now: { timeZoneId(): string };
  readonly Instant: { fromEpochMilliseconds(time: number): { toZonedDateTimeISO(timeZone: unknown): ZonedDateTime } };
}
type ZonedDateTime = Readonly<Record<'toPlainDate' | 'toPlainDateTime' | 'toPlainTime', () => unknown>>;

const temporal = (): TemporalNamespace => (globalThis as unknown as { Temporal: TemporalNamespace }).Temporal;

const zoned = (name: Name, convert: (now: ZonedDateTime) => unknown): Replacement =>
  replacing(name, ({ time }, _, timeZone = temporal().Now.timeZoneId()) =>
    convert(temporal().Instant.fromEpochMilliseconds(time).toZonedDateTimeISO(timeZone)),
  );

const TEMPORAL_NOW = [
  replacing('instant', ({ time }) => temporal().Instant.fromEpochMilliseconds(time)),
  zoned('zonedDateTimeISO', (now) => now),
  zoned('plainDateISO', (now) => now.toPlainDate()),
  zoned('plainDateTimeISO', (now) => now.toPlainDateTime()),
  zoned('plainTimeISO', (now) => now.toPlainTime()),
];

export const TEMPORAL_GLOBALS = new ReplacedGlobals(TEMPORAL_NOW, () => {
  const now = temporal()?.Now;
  for (const each of TEMPORAL_NOW) each.install(now);
});

/** A substitute for a collection has no contents, so these native methods would silently find no key. They call its own method instead. */
const forwarding = (name: Name): Replacement =>
  new Replacement(
    name,
    (original) =>
      function (this: Record<Name, Callable>, first: unknown, second: unknown) {
        return isObject(this) && Substitute.rawOf(this) !== undefined ? this[name](first, second) : original.call(this, first, second);
      },
  );

const COMMON_METHODS = ['has', 'delete', 'keys', 'values', 'entries', 'forEach'] as const;
const MAP_METHODS = (['get', ...COMMON_METHODS] as const).map(forwarding);
const SET_METHODS = COMMON_METHODS.map(forwarding);

export const COLLECTION_METHODS = new ReplacedGlobals([...MAP_METHODS, ...SET_METHODS], () => {
  for (const each of MAP_METHODS) each.install(Map.prototype);
  for (const each of SET_METHODS) each.install(Set.prototype);
});
