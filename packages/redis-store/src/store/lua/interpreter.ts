import { FIRST_UPVALUE, type LuaApi, NUMBER, STRING } from './c-api.js';
import { instantiate, type Meter } from './instantiate.js';
import { FUEL_PER_CALLBACK, startMetering } from './metering.js';
import { install } from './wasm-callbacks.js';

/** Number of Lua instructions between two checks of the step budget. */
const HOOK_INTERVAL_INSTRUCTIONS = 1000;
const LUA_MASKCOUNT = 8;
/**
 * How many bytes past the last block in use the C allocator may have written. It grows the heap 64 KiB at a time, and writes bookkeeping at
 * the new end.
 */
const HEAP_MARGIN_BYTES = 80 << 10;

/** Size in bytes of the sandbox's whole memory, which includes the C stack. */
export const MEMORY_BYTES = 16 << 20;

/** Offset in bytes of the stack pointer in a `lua_State`, and the size of a value on that stack. */
const [TOP_OFFSET_BYTES, VALUE_BYTES] = [8, 16];

/** Size in bytes of the scratch buffer through which short strings are copied into Lua. */
const SCRATCH_BYTES = 4 << 10;

/**
 * How many function calls and loop iterations in Lua's C code (`metering.ts`) are charged to a script as one step of work, which is about
 * 20 ns.
 */
const FUEL_PER_STEP = 8;
const [HOST_CALL_STEPS, ARGUMENT_STEPS, ERROR_STEPS] = [10, 4, 500];

/** Min length of a Lua string whose JavaScript copy is cached (see `cachedStringAt`). Shorter ones are copied again on each call. */
const MIN_CACHED_BYTES = 256;

/** A function that scripts can call. It takes its arguments from Lua's stack, and returns how many results it has pushed. */
export type HostFunction = (lua: Interpreter, state: number) => number;

/** Thrown when a script exceeds its step budget. Lua code cannot catch it. */
export class OutOfSteps extends Error {}

/** Thrown when one call into JavaScript copies more than `StringSettings.most` bytes out of Lua. */
export class CopyLimitExceeded extends OutOfSteps {}

/** An error that Lua code can catch. It is raised as a message prefixed with the source line, or as a Redis error table. */
export class LuaError extends Error {
  constructor(
    message: string,
    /** How Lua code receives the error: as a string (`message`), or as a Redis error table with the field `err` (`reply`). */
    readonly kind: 'message' | 'reply' = 'message',
  ) {
    super(message);
  }
}

export interface StringSettings {
  /**
   * How strings are copied into Lua: each through its own allocated block, or through one scratch buffer. Blocks are slower, but they
   * affect the addresses of later allocations, so released sandbox versions that use them must keep doing so.
   */
  readonly way: 'in blocks' | 'in place';
  /**
   * Max bytes of strings that one call from Lua into JavaScript may copy out of Lua; beyond it the script is stopped. Lua's
   * memory size does not bound this, because many tables can refer to one string.
   */
  readonly most: number;
  /**
   * True if the work inside Lua's library functions is counted and limited too, and not only Lua instructions
   * (`Interpreter.chargeLibraryWork`).
   */
  readonly isMetered?: boolean;
  /** True if `0x` without digits is not a number, as in Redis. Otherwise it converts to 0. */
  readonly requiresHexDigits?: boolean;
}

export interface MemoryImage {
  readonly data: Buffer;
  readonly heap: Buffer;
  /** Steps of the script's work budget that were used between the initial memory snapshot and this one. */
  readonly steps: number;
  readonly librarySteps: number;
}

/**
 * A deterministic Lua sandbox with its own 16 MiB of memory. Every byte is restored before each script, regardless of earlier scripts. So a
 * script behaves identically at every node, down to the order of `pairs` and the point at which memory is exhausted.
 */
export class Interpreter {
  readonly api: LuaApi;
  readonly state: number;
  readonly #bytes: Buffer;
  /**
   * The bounds of the C stack in Lua's WebAssembly memory. They are cached because the calls that read them count as script work
   * (`metering.ts`), and that count must be the same whether a replica saves or restores Lua's memory.
   */
  readonly #stack: { readonly base: number; readonly end: number };
  /** The snapshot of Lua's memory taken right after the sandbox was set up. Scripts start from it by default. */
  readonly #initialImage: MemoryImage;
  readonly #functions: readonly HostFunction[];
  readonly #names: readonly string[];
  /** Index in WebAssembly's function table of the one C function through which Lua calls all JavaScript (host) functions. */
  readonly #dispatcher: number;
  /** High-water mark of the heap: the address after the last byte that was ever in use. */
  #top = 0;
  #steps = 0;
  /**
   * What remains of the script's budget for work done in C, within Lua instructions and library functions. It is separate from the
   * instruction budget and starts equally large, so it does not affect ordinary scripts.
   */
  #librarySteps = Number.POSITIVE_INFINITY;
  #isAllocating = false;
  /** The long string that was last copied out of Lua for searching or parsing, cached with its address in Lua's memory. */
  #subject: { readonly start: number; readonly stringAt: string } | undefined;
  #initialSteps = 0;
  /**
   * Address in WebAssembly memory of the buffer through which strings are copied into Lua; 0 if a block is allocated for each string
   * instead.
   */
  readonly #scratch: number;
  /** Bytes of strings copied out of Lua during the current call from Lua into JavaScript, which are checked against a limit. */
  #copiedBytes = 0;
  /** True if Lua could not allocate memory during the last script. */
  ranOutOfMemory = false;

  /** `prelude` is Lua source that receives the JavaScript `functions` as a table, and sets up the environment for scripts. */
  constructor(
    functions: Readonly<Record<string, HostFunction>>,
    prelude: string,
    private readonly stringSettings: StringSettings,
  ) {
    const meter: Meter = {
      onCopy: (bytes) => {
        this.#librarySteps -= bytes >> 6;
      },
      onJump: () => {
        this.#librarySteps -= ERROR_STEPS;
      },
    };
    this.api = instantiate(stringSettings.isMetered ? meter : undefined, stringSettings.requiresHexDigits);
    const { api } = this;
    this.#bytes = Buffer.from(api.memory.buffer);
    this.#stack = { base: api.emscripten_stack_get_base(), end: api.emscripten_stack_get_end() };
    this.#functions = Object.values(functions);
    this.#names = Object.keys(functions);
    const [call, hook, allocate, refuel] = install(api.__indirect_function_table, {
      call: (state) => this.#call(state),
      hook: () => this.spendSteps(HOOK_INTERVAL_INSTRUCTIONS),
      allocate: (_data, block, oldSize, newSize) => this.#allocate(block, oldSize, newSize),
      refuel: () => this.chargeLibraryWork(FUEL_PER_CALLBACK / FUEL_PER_STEP),
    });
    this.#dispatcher = call!;
    this.#steps = Number.POSITIVE_INFINITY;
    this.#scratch = stringSettings.way === 'in place' ? this.#allocate(0, 0, SCRATCH_BYTES) : 0;
    this.state = api.lua_newstate(allocate!, 0);
    api.luaL_openlibs(this.state);
    this.load(this.state, prelude, 'prelude');
    api.lua_createtable(this.state, 0, this.#functions.length);
    for (const [i, name] of this.#names.entries()) {
      this.pushText(this.state, name);
      api.lua_pushnumber(this.state, i);
      api.lua_pushcclosure(this.state, call!, 1);
      api.lua_rawset(this.state, -3);
    }
    if (api.lua_pcall(this.state, 1, 1, 0) !== 0) throw new Error(`prelude: ${this.stringAt(this.state, -1)}`);
    api.lua_sethook(this.state, hook!, LUA_MASKCOUNT, HOOK_INTERVAL_INSTRUCTIONS);
    if (stringSettings.isMetered) startMetering(api.memory.buffer, refuel!);
    this.#initialSteps = this.#steps = this.#librarySteps = 0;
    this.#initialImage = this.snapshotMemory();
  }

  /**
   * Resets Lua's memory to the snapshot `image` (by default, the freshly set-up sandbox), and runs `work` with a work budget of `steps`.
   * Throws `OutOfSteps` if the budget is exceeded.
   */
  run<T>(steps: number, work: (state: number) => T, image = this.#initialImage): T {
    this.#restore(image);
    this.#initialSteps = this.#steps = this.#librarySteps = steps;
    this.#subject = undefined;
    this.#isAllocating = false;
    this.#copiedBytes = 0;
    this.ranOutOfMemory = false;
    this.spendSteps(image.steps);
    this.chargeLibraryWork(image.librarySteps);
    return work(this.state);
  }

  snapshotMemory(): MemoryImage {
    const { base: stackBase, end: stackEnd } = this.#stack;
    return {
      data: Buffer.from(this.#bytes.subarray(0, stackEnd)),
      heap: Buffer.from(this.#bytes.subarray(stackBase, Math.min(this.#bytes.length, this.#top + HEAP_MARGIN_BYTES))),
      steps: this.#initialSteps - this.#steps,
      librarySteps: this.#initialSteps - this.#librarySteps,
    };
  }

  /** How much of its work budget the last script left unused, in steps (roughly Lua instructions). */
  get stepsLeft(): number {
    return Math.max(0, Math.min(this.#steps, this.#librarySteps));
  }

  /** Deducts `steps` from the script's work budget, for work that is not done by Lua instructions. */
  spendSteps(steps: number): void {
    this.#steps -= steps;
    if (this.#steps < 0 || this.#librarySteps < 0) throw new OutOfSteps();
  }

  /**
   * Charges `steps` of work inside a library function to the script. Such work has a budget of its own, which sandbox versions without
   * `isMetered` do not enforce.
   */
  chargeLibraryWork(steps: number): void {
    if (!this.stringSettings.isMetered) return;
    this.#librarySteps -= steps;
    // Check the budget, except during `realloc`: it may already have written above the recorded top of the heap, and after a throw the next
    // script would see those bytes.
    if (!this.#isAllocating) this.spendSteps(0);
  }

  /** Compiles a chunk, and pushes the function or the error message onto the stack. Returns true on success. */
  load(state: number, source: string, name: string): boolean {
    const [text, label] = [this.#write(source), this.#write(`@${name}\0`)];
    const status = this.api.luaL_loadbuffer(state, text, source.length, label);
    this.api.free(text);
    this.api.free(label);
    return status === 0;
  }

  /** Pushes a string onto the stack, one byte per char, as everywhere in the store. */
  pushText(state: number, text: string): void {
    if (this.#scratch > 0 && text.length <= SCRATCH_BYTES) {
      this.spendSteps(text.length >> 6);
      this.#bytes.write(text, this.#scratch, 'latin1');
      this.api.lua_pushlstring(state, this.#scratch, text.length);
      return;
    }
    const block = this.#write(text);
    this.api.lua_pushlstring(state, block, text.length);
    this.api.free(block);
  }

  /**
   * Pushes the JavaScript function `name` onto Lua's stack as a closure that captures the value at `index`. The function reads that value
   * at `SECOND_UPVALUE`.
   */
  pushClosure(state: number, name: string, index: number): void {
    this.api.lua_pushnumber(state, this.#names.indexOf(name));
    this.api.lua_pushvalue(state, index);
    this.api.lua_pushcclosure(state, this.#dispatcher, 2);
  }

  /**
   * Calls the C function at stack index `index` directly, without a new Lua call frame, so that it gets the current function's arguments.
   * It must have no upvalues.
   */
  callInPlace(state: number, index: number): number {
    return this.api.__indirect_function_table.get(this.api.lua_tocfunction(state, index))(state);
  }

  /** Returns the string at `index`, or the number there as Lua formats it. */
  stringAt(state: number, index: number): string {
    const { api } = this;
    if (this.#scratch > 0 && api.lua_type(state, index) === STRING) {
      const start = api.lua_tolstring(state, index, 0);
      return this.#read(start, start + api.lua_objlen(state, index));
    }
    // Convert a copy: `lua_tolstring` turns a number into a string in place, which breaks `lua_next` if the number is a table key.
    api.lua_pushvalue(state, index);
    const length = api.malloc(4);
    const text = api.lua_tolstring(state, -1, length);
    const end = text + this.#bytes.readUInt32LE(length);
    api.free(length);
    const copy = this.#read(text, end);
    api.lua_settop(state, -2);
    return copy;
  }

  /**
   * Returns the Lua string at stack index `index`, and caches it if it is long, so that a script that searches or parses it repeatedly has
   * it copied out of Lua only once.
   */
  cachedStringAt(state: number, index: number): string {
    const { api } = this;
    if (!this.stringSettings.isMetered || api.lua_type(state, index) !== STRING || api.lua_objlen(state, index) < MIN_CACHED_BYTES)
      return this.stringAt(state, index);
    const start = api.lua_tolstring(state, index, 0);
    if (this.#subject?.start !== start) this.#subject = { start, stringAt: this.stringAt(state, index) };
    return this.#subject.stringAt;
  }

  /** Returns the address of the table on top of the stack. Unlike `lua_topointer`, this does not count as work of the script. */
  topAddress(state: number): number {
    return this.#bytes.readUInt32LE(this.#bytes.readUInt32LE(state + TOP_OFFSET_BYTES) - VALUE_BYTES);
  }

  /** Fails as `pushText` would for a text of `length` bytes, which must exceed `MEMORY_BYTES`. */
  failToPush(length: number): never {
    this.#allocate(0, 0, length + 1);
    throw new LuaError('not enough memory');
  }

  /** Returns the number at `index`, or `fallback` if the value is not a number. */
  numberOr(state: number, index: number, fallback: number): number {
    return this.api.lua_type(state, index) === NUMBER ? this.api.lua_tonumber(state, index) : fallback;
  }

  #read(start: number, end: number): string {
    this.#copiedBytes += end - start;
    if (this.#copiedBytes > this.stringSettings.most) throw new CopyLimitExceeded();
    this.chargeLibraryWork((end - start) >> 3);
    return this.#bytes.toString('latin1', start, end);
  }

  #write(text: string): number {
    const block = this.#allocate(0, 0, text.length + 1);
    if (block === 0) throw new LuaError('not enough memory');
    this.#bytes.write(text, block, 'latin1');
    return block;
  }

  #allocate(block: number, oldSize: number, newSize: number): number {
    if (newSize === 0) {
      const start = this.#subject?.start ?? 0;
      if (block < start && start < block + oldSize) this.#subject = undefined;
      this.api.free(block);
      return 0;
    }
    // When Lua enlarges a memory block, charge the script one step of work per 64 added bytes, for the copying.
    if (newSize > oldSize) this.spendSteps((newSize - oldSize) >> 6);
    this.#isAllocating = true;
    const moved = this.api.realloc(block, newSize);
    this.#isAllocating = false;
    this.ranOutOfMemory ||= moved === 0;
    if (moved === 0) return 0;
    this.#top = Math.max(this.#top, moved + newSize);
    return moved;
  }

  #call(state: number): number {
    const { api } = this;
    this.#copiedBytes = 0;
    this.chargeLibraryWork(HOST_CALL_STEPS + ARGUMENT_STEPS * api.lua_gettop(state));
    try {
      return this.#functions[api.lua_tonumber(state, FIRST_UPVALUE)]!(this, state);
    } catch (error) {
      if (!(error instanceof LuaError)) throw error;
      this.chargeLibraryWork(ERROR_STEPS);
      if (error.kind === 'reply') {
        api.lua_createtable(state, 0, 1);
        this.pushText(state, 'err');
        this.pushText(state, error.message);
        api.lua_rawset(state, -3);
      } else {
        api.luaL_where(state, 1);
        this.pushText(state, error.message);
        api.lua_concat(state, 2);
      }
      return api.lua_error(state);
    }
  }

  #restore({ data, heap }: MemoryImage): void {
    const stackBase = this.#stack.base;
    // Resetting the C stack counts as script work. So do it before the restored memory resets the work counter, and with an unlimited
    // budget, in case the last script exhausted its own.
    this.#steps = this.#librarySteps = Number.POSITIVE_INFINITY;
    this.api.stackRestore(stackBase);
    const end = stackBase + heap.length;
    data.copy(this.#bytes, 0);
    heap.copy(this.#bytes, stackBase);
    // The C allocator expects memory that it has not used yet to be zero.
    this.#bytes.fill(0, end, Math.max(end, Math.min(this.#bytes.length, this.#top + HEAP_MARGIN_BYTES)));
    this.#top = end - HEAP_MARGIN_BYTES;
  }
}
