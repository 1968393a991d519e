import { hasLegacyRules, hasRulesOf } from '../behaviour-version.js';
import { acceptsArgumentCount, perform, type StoreCommand } from '../command-definition.js';
import type { Databases } from '../databases.js';
import { parseDatabase } from '../key-commands.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_COPIED_BYTES, MAX_VALUE_BYTES } from '../limits.js';
import { LruCache } from '../lru-cache.js';
import { AllocationLimitExceeded } from '../memory/allocation-limit.js';
import { growthPolicyOf, isGrowing, OUT_OF_MEMORY } from '../memory/noeviction.js';
import { Failure, OK, REPLY_TOO_LARGE, type Reply, ScriptLimitFailure, VALUE_TOO_LARGE } from '../reply.js';
import { SHA1_STEPS, sha1 } from '../script-cache.js';
import { GLOBALS_INDEX, NUMBER, STRING } from './c-api.js';
import { chargedCommand } from './command-cost.js';
import type { Edition } from './environment-versions.js';
import { CopyLimitExceeded, type HostFunction, Interpreter, LuaError, type MemoryImage, OutOfSteps } from './interpreter.js';
import { decode, encode } from './json.js';
import { ReplyLimitExceeded } from './reply-meter.js';
import { ReplyReader } from './reply-reader.js';
import { STRING_FUNCTIONS } from './string-functions.js';
import { Bailout } from './transpiler/bailout.js';
import { type TranspiledScript, TranspiledScripts } from './transpiler/transpiled-scripts.js';
import { argumentText, field, pushReply } from './value-conversion.js';

export interface Script {
  readonly source: string;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  /** True if the script may not call write commands, as with EVAL_RO. */
  readonly readonly: boolean;
}

/** Max size of the cache that maps command names, in whatever letter case scripts use, to their commands. */
const MAX_CACHED_COMMAND_NAMES = 1_000;
/** Max total bytes of cached memory images. The image of a small script has about 300 KB. */
const MAX_CACHED_IMAGE_BYTES = 48 << 20;

/** A command that a script can call, with the properties that are checked on each call. */
interface CallableCommand {
  readonly command: StoreCommand;
  readonly writes: boolean;
  readonly isForbidden: boolean;
  readonly mayBlock: boolean;
}

/** True if the arguments of XREAD or XREADGROUP include the BLOCK option, which can only come before STREAMS. */
const isBlocking = (args: readonly string[]): boolean => {
  const options = args.slice(
    0,
    args.findIndex((arg) => /^STREAMS$/i.test(arg)),
  );
  return options.some((arg) => /^BLOCK$/i.test(arg));
};

/** Position of the scripts' error handler on Lua's stack: the bottom, where the sandbox's setup code leaves it. */
const ERROR_HANDLER_INDEX = 1;

const tooLong = (steps: number): ScriptLimitFailure =>
  new ScriptLimitFailure(`ERR the script took more than ${steps} steps, with those before it in its transaction; nothing happened`);
const TOO_LARGE = new ScriptLimitFailure('ERR the script and its arguments need more than the 12 MiB that a script has; nothing happened');
const COPIES_TOO_MUCH = new ScriptLimitFailure(
  `ERR the script passed more than ${MAX_COPIED_BYTES >> 20} MiB of strings to one command or function; nothing happened`,
);

const WRONG_ARITY = new Failure('ERR Wrong number of args calling Redis command from script');
const NOT_IN_SCRIPTS = new Failure('ERR This Redis command is not allowed from script');

/** Runs Lua scripts against the store: transpiled to JavaScript if possible, and otherwise in the interpreter. */
export class ScriptRunner {
  #lua: Interpreter | undefined;
  #keys!: Keyspace;
  #databases!: Databases;
  #readonly = false;
  /** True while memory is full and the current script has not written yet, so that it may not call growing commands. */
  #refusesGrowth = false;
  /**
   * Lua memory images taken right after a script was compiled, keyed by source. Restoring an image is byte-for-byte identical to compiling
   * again, and takes a twentieth of the time. So the cache is not part of the replicated state, and may differ between replicas.
   */
  readonly #compiled = new LruCache<MemoryImage>(MAX_CACHED_IMAGE_BYTES, ({ data, heap }) => data.length + heap.length);
  /** Cache of commands, by name as scripts spell it. */
  readonly #callable = new Map<string, CallableCommand>();
  readonly #transpiled = new TranspiledScripts((name, args) => this.#performCommand(name, args));

  constructor(
    private readonly commands: () => ReadonlyMap<string, StoreCommand>,
    private readonly edition: Edition,
  ) {}

  run(script: Script, keys: Keyspace, databases: Databases): Reply {
    this.#keys = keys;
    this.#databases = databases;
    this.#readonly = script.readonly || /^#!lua[^\n]*no-writes/.test(script.source);
    const policy = databases.isMemoryFull && !this.#readonly ? growthPolicyOf(script.source) : 'always';
    if (policy === 'refuse the script') return OUT_OF_MEMORY;
    this.#refusesGrowth = policy === 'after a write';
    // Load the Lua interpreter outside any `try` block: a node that cannot load it must stop, instead of giving an error reply that other
    // replicas would not give.
    const lua = this.#interpreter;
    const transpiled = this.edition.isTranspiled ? this.#transpiled.get(script.source) : undefined;
    if (transpiled === undefined) return this.#runInLua(script, lua);
    const stepsBefore = databases.scriptSteps;
    const transpiledReply = this.#runTranspiled(transpiled, script);
    if (transpiledReply !== undefined) return transpiledReply;
    this.#refusesGrowth = policy === 'after a write';
    const reply = this.#runInLua(script, lua);
    // The script ran twice: as a JavaScript translation that was abandoned, and then in the Lua interpreter. Count the more expensive run
    // against the request's work limit.
    if (!hasLegacyRules()) databases.scriptSteps = Math.max(databases.scriptSteps, stepsBefore + this.#transpiled.spent);
    return reply;
  }

  get #isOutOfMemory(): boolean {
    return this.edition.rollsBackOnOutOfMemory && this.#interpreter.ranOutOfMemory;
  }

  get #stepsLeft(): number {
    return Math.max(0, this.edition.steps - this.#databases.scriptSteps);
  }

  /**
   * Runs a script's JavaScript translation. If that turns out to need the Lua interpreter (`Bailout`), rolls back its effects and returns
   * undefined.
   */
  #runTranspiled(transpiled: TranspiledScript, { keys, args }: Script): Reply | undefined {
    const databases = this.#databases;
    const database = this.#keys;
    return databases.runWithUndo((undo) => {
      try {
        // Consume the random number with which the interpreter would seed `math.random`, so that commands get the same numbers on both
        // paths.
        databases.nextRandom();
        const reply = this.#transpiled.run(transpiled, keys, args, this.#stepsLeft);
        databases.scriptSteps += this.#transpiled.spent;
        return reply;
      } catch (error) {
        undo();
        this.#keys = database;
        if (error instanceof Bailout) return undefined;
        if (!(error instanceof ReplyLimitExceeded)) throw error;
        databases.scriptSteps += this.#transpiled.spent;
        return error.reply;
      }
    });
  }

  #runInLua(script: Script, lua: Interpreter): Reply {
    const databases = this.#databases;
    const steps = this.#stepsLeft;
    return databases.runWithUndo((undo) => {
      try {
        const compiled = this.#compiled.use(script.source);
        const reply = lua.run(steps, (state) => this.#execute(state, script, compiled !== undefined), compiled);
        if (reply instanceof Failure && this.#isOutOfMemory) throw new RangeError('not enough memory');
        return reply;
      } catch (error) {
        if (error instanceof AllocationLimitExceeded) throw error;
        if (error instanceof LuaError && !this.#isOutOfMemory) return new Failure(`ERR ${error.message}`);
        undo();
        return this.#limitFailureOf(error);
      } finally {
        databases.scriptSteps += steps - lua.stepsLeft;
      }
    });
  }

  /** Returns the reply for an error that has aborted Lua. Apart from the explicit limits, only a lack of memory can do that. */
  #limitFailureOf(error: unknown): Failure {
    if (error instanceof ReplyLimitExceeded) return error.reply;
    if (error instanceof CopyLimitExceeded && hasRulesOf(4)) return COPIES_TOO_MUCH;
    return error instanceof OutOfSteps ? tooLong(this.edition.steps) : TOO_LARGE;
  }

  /** Compiles a script without running it. Returns the error, or undefined if the script is valid. */
  checkSyntax(source: string, databases: Databases): Failure | undefined {
    const lua = this.#interpreter;
    if (hasLegacyRules()) return lua.run(this.edition.steps, (state) => this.#load(state, source));
    this.#databases = databases;
    const steps = this.#stepsLeft;
    try {
      return lua.run(steps, (state) => this.#load(state, source));
    } catch (error) {
      return this.#limitFailureOf(error);
    } finally {
      databases.scriptSteps += steps - lua.stepsLeft;
    }
  }

  get #interpreter(): Interpreter {
    const { functions, prelude, texts: stringSettings } = this.edition;
    this.#lua ??= new Interpreter(
      { ...STRING_FUNCTIONS, encode, decode, null: pushNull, spend, sha1hex, call: this.#call, pcall: this.#pcall, ...functions },
      prelude,
      stringSettings,
    );
    return this.#lua;
  }

  #load(state: number, source: string): Failure | undefined {
    const lua = this.#interpreter;
    const problem = this.edition.validate(source);
    if (problem !== undefined) return problem;
    // Strip the optional shebang line, which names the engine. Refuse bytecode, which could do things that no source can express.
    const text = source.startsWith('#!') ? source.replace(/^[^\n]*/, '') : source;
    const isLua = text.charCodeAt(0) !== 27 && (text === source || /^#!lua\b/.test(source));
    if (isLua && lua.load(state, text, 'user_script')) return undefined;
    const reason = isLua ? lua.stringAt(state, -1) : 'it is not in Lua';
    return new Failure(`ERR Error compiling script (new function): ${reason}`);
  }

  #execute(state: number, { source, keys, args }: Script, isCompiled: boolean): Reply {
    const lua = this.#interpreter;
    if (!isCompiled) {
      const failure = this.#load(state, source);
      if (failure !== undefined) return failure;
      this.#compiled.insert(source, lua.snapshotMemory());
    }
    for (const [name, words] of [['KEYS', keys] as const, ['ARGV', args] as const]) {
      lua.pushText(state, name);
      pushReply(lua, state, words);
      lua.api.lua_rawset(state, GLOBALS_INDEX);
    }
    if (this.edition.seeded) this.#seedRandom(lua, state);
    if (lua.api.lua_pcall(state, 0, 1, ERROR_HANDLER_INDEX) === 0) return new ReplyReader(lua, state).read();
    if (lua.api.lua_type(state, -1) === STRING) return new Failure(`ERR ${lua.stringAt(state, -1)}`);
    const [error, where] = [field(lua, state, 'err'), field(lua, state, 'where')];
    return new Failure(`${error ?? 'ERR unknown error'} script: ${sha1(source)}, on ${where ?? '?'}.`);
  }

  /** Calls `math.randomseed` with a seed derived from the log slot. Leaves the stack unchanged. */
  #seedRandom(lua: Interpreter, state: number): void {
    const { api } = lua;
    lua.pushText(state, 'math');
    api.lua_rawget(state, GLOBALS_INDEX);
    lua.pushText(state, 'randomseed');
    api.lua_rawget(state, -2);
    // The C function takes a seed of 31 bits.
    api.lua_pushnumber(state, this.#databases.nextRandom() >>> 1);
    api.lua_call(state, 1, 0);
    api.lua_settop(state, -2);
  }

  readonly #call: HostFunction = (lua, state) => {
    const reply = this.#command(lua, state);
    if (reply instanceof Failure) throw new LuaError(reply.error, 'reply');
    pushReply(lua, state, reply);
    return 1;
  };

  /** `redis.pcall`: returns an error as an ordinary reply instead of raising it. */
  readonly #pcall: HostFunction = (lua, state) => {
    pushReply(lua, state, this.#command(lua, state));
    return 1;
  };

  #command(lua: Interpreter, state: number): Reply {
    const words: string[] = [];
    let bytes = 0;
    let reply: Reply | undefined;
    const count = lua.api.lua_gettop(state);
    for (let i = 1; i <= count; i++) {
      const type = lua.api.lua_type(state, i);
      if (type !== STRING && type !== NUMBER) reply = new Failure('ERR Lua redis lib command arguments must be strings or integers');
      const word = type === NUMBER ? argumentText(lua.api.lua_tonumber(state, i)) : lua.stringAt(state, i);
      bytes += word.length;
      if (word.length > MAX_VALUE_BYTES) reply = VALUE_TOO_LARGE;
      // Only the first two versions of the sandbox can copy more, and they lack the steps to run such a command.
      if (bytes <= MAX_COPIED_BYTES) words.push(word);
    }
    const spend = (steps: number): void => lua.spendSteps(steps);
    return chargedCommand(bytes, spend, () => reply ?? this.#performCommand(words.shift(), words));
  }

  #performCommand(word: string | undefined, args: readonly string[]): Reply {
    if (word === undefined) return new Failure('ERR Please specify at least one argument for this redis lib call');
    const found = this.#callable.get(word) ?? this.#find(word);
    if (found === undefined) return this.#performExtra(word.toUpperCase(), args);
    const { command, writes, isForbidden, mayBlock } = found;
    if (!acceptsArgumentCount(command, args.length)) return WRONG_ARITY;
    if (isForbidden) return NOT_IN_SCRIPTS;
    if (mayBlock && isBlocking(args)) return new Failure(`ERR ${word.toLowerCase()} command is not allowed with BLOCK option from scripts`);
    if (this.#readonly && writes) return new Failure('ERR Write commands are not allowed from read-only scripts.');
    if (this.#refusesGrowth && isGrowing(command, args)) return OUT_OF_MEMORY;
    if (writes) this.#refusesGrowth = false;
    const reply = perform(command, args, this.#keys, this.#databases);
    // Released scripts are aborted and rolled back here, even under `pcall`, so a replay must do the same.
    if (reply === REPLY_TOO_LARGE && command.name.startsWith('BZPOP')) throw new TypeError(REPLY_TOO_LARGE.error);
    return reply;
  }

  /** Looks up a command by its name as a script spells it, and caches the result. */
  #find(word: string): CallableCommand | undefined {
    const command = this.commands().get(word.toUpperCase());
    if (command === undefined) return undefined;
    const { name, flags } = command;
    const found = { command, writes: flags.includes('write'), isForbidden: flags.includes('noscript'), mayBlock: /^XREAD/.test(name) };
    if (this.#callable.size < MAX_CACHED_COMMAND_NAMES) this.#callable.set(word, found);
    return found;
  }

  /**
   * Handles a script's call of a command that is not in the store's command table: runs SELECT and extras such as PING, and returns an
   * error for the rest.
   */
  #performExtra(name: string, args: readonly string[]): Reply {
    if (name === 'SELECT' && args.length === 1) return this.#selectDatabase(args[0]!);
    const handler = Object.hasOwn(this.edition.words, name) ? this.edition.words[name] : undefined;
    if (handler !== undefined) return handler(args) ?? WRONG_ARITY;
    if (/^(MULTI|EXEC|DISCARD|WATCH|UNWATCH)$/.test(name)) return NOT_IN_SCRIPTS;
    return new Failure(`ERR Unknown Redis command called from script${this.edition.unknownCommandHint(name)}`);
  }

  #selectDatabase(number: string): Reply {
    const database = parseDatabase(number);
    if (database instanceof Failure) return database;
    this.#keys = this.#databases.at(database);
    return OK;
  }
}

const pushNull: HostFunction = (lua, state) => {
  lua.api.lua_pushlightuserdata(state, 0);
  return 1;
};

const spend: HostFunction = (lua, state) => {
  lua.spendSteps(lua.api.lua_tonumber(state, 1));
  return 0;
};

const sha1hex: HostFunction = (lua, state) => {
  if (lua.api.lua_gettop(state) !== 1) throw new LuaError('ERR wrong number of arguments', 'reply');
  const text = lua.stringAt(state, 1);
  lua.spendSteps(text.length >> 3);
  lua.chargeLibraryWork(SHA1_STEPS);
  lua.pushText(state, sha1(text));
  return 1;
};
