import { FIRST_UPVALUE, type LuaApi, NUMBER, STRING } from './c-api.js';
import { install } from './host-functions.js';
import { instantiate, type Meter } from './instantiate.js';
import { FUEL_PER_CALLBACK, startMetering } from './metering.js';

/** Instructions between two looks at the step count. */
const HOOK_EVERY = 1000;
const COUNT = 8;
/** How far behind the last block in use C's allocator may have written: it takes memory 64 KiB at a time, and notes where that ends. */
const MARGIN = 80 << 10;

/** Bytes of texts that go into Lua by way of one place. */
const SCRATCH = 4 << 10;

/** Library work in steps of about 20 ns. */
const FUEL_PER_STEP = 8;
const [HOST_CALL_STEPS, ARGUMENT_STEPS, ERROR_STEPS] = [10, 4, 500];

/** Shorter subjects are copied again for each call. */
const MIN_CACHED_BYTES = 256;

/** A function that scripts can call. It takes its arguments from Lua's stack, and returns how many results it has pushed. */
export type HostFunction = (lua: Interpreter, state: number) => number;

/** A script has taken more steps than it may. Lua cannot catch it. */
export class OutOfSteps extends Error {}

/** An error that Lua can catch: a message, to which the line is added, or a value on top of the stack. */
export class LuaError extends Error {
  constructor(
    message: string,
    /** Redis's errors are tables with a field `err`. */
    readonly kind: 'message' | 'reply' = 'message',
  ) {
    super(message);
  }
}

/** How texts come into Lua's memory, and out of it. */
export interface Texts {
  /** Blocks of their own cost more, and move what scripts allocate behind them: where that lies must stay as it was released. */
  readonly way: 'in blocks' | 'in place';
  /** Bytes that one function of the host may take out; then the script is out of steps. Lua has a text once, however many tables hold it. */
  readonly most: number;
  /** Whether library work is limited too (`Interpreter.charge`). */
  readonly isMetered?: boolean;
}

/** What Lua's memory held at one moment. */
export interface Image {
  readonly data: Buffer;
  readonly heap: Buffer;
  /** Taken to come to it from the first image. */
  readonly steps: number;
  readonly librarySteps: number;
}

/**
 * Lua in a memory of its own of 16 MiB. Whatever a script did, the next one finds every byte as it was at first; so a script does the
 * same at every node, down to the order of `pairs` and the point at which memory runs out, whatever ran there before.
 */
export class Interpreter {
  readonly api: LuaApi;
  readonly state: number;
  readonly #bytes: Buffer;
  /** Read once: a call into Lua uses fuel, and whether a replica takes or restores an image must not show in the count. */
  readonly #stack: { readonly base: number; readonly end: number };
  /** As the prelude leaves it. */
  readonly #first: Image;
  readonly #functions: readonly HostFunction[];
  readonly #names: readonly string[];
  /** Where the table has the one C function that calls them all. */
  readonly #caller: number;
  /** Behind the last byte that was ever in use. */
  #top = 0;
  #steps = 0;
  /** What is left for the work within instructions and library functions. It is a second budget of the same size, so ordinary scripts do not notice it. */
  #librarySteps = Number.POSITIVE_INFINITY;
  #isAllocating = false;
  /** The string that `subject` returned last, and its address. */
  #subject: { readonly start: number; readonly text: string } | undefined;
  /** With which the script under way began. */
  #given = 0;
  /** Where texts are written for Lua to copy; 0 if each has a block of its own. */
  readonly #scratch: number;
  /** Bytes of texts that were taken out since the host was last called. */
  #takenOut = 0;
  /** Whether the last script has asked for memory that there was not. */
  lackedMemory = false;

  /** `prelude` is a chunk that gets the host's functions as a table, and prepares what scripts find. */
  constructor(
    functions: Readonly<Record<string, HostFunction>>,
    prelude: string,
    private readonly texts: Texts,
  ) {
    const meter: Meter = {
      onCopy: (bytes) => {
        this.#librarySteps -= bytes >> 6;
      },
      onJump: () => {
        this.#librarySteps -= ERROR_STEPS;
      },
    };
    this.api = instantiate(texts.isMetered ? meter : undefined);
    const { api } = this;
    this.#bytes = Buffer.from(api.memory.buffer);
    this.#stack = { base: api.emscripten_stack_get_base(), end: api.emscripten_stack_get_end() };
    this.#functions = Object.values(functions);
    this.#names = Object.keys(functions);
    const [call, hook, allocate, refuel] = install(api.__indirect_function_table, {
      call: (state) => this.#call(state),
      hook: () => this.spend(HOOK_EVERY),
      allocate: (_data, block, oldSize, newSize) => this.#allocate(block, oldSize, newSize),
      refuel: () => this.charge(FUEL_PER_CALLBACK / FUEL_PER_STEP),
    });
    this.#caller = call!;
    this.#steps = Number.POSITIVE_INFINITY;
    this.#scratch = texts.way === 'in place' ? this.#allocate(0, 0, SCRATCH) : 0;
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
    if (api.lua_pcall(this.state, 1, 1, 0) !== 0) throw new Error(`prelude: ${this.text(this.state, -1)}`);
    api.lua_sethook(this.state, hook!, COUNT, HOOK_EVERY);
    if (texts.isMetered) startMetering(api.memory.buffer, refuel!);
    this.#given = this.#steps = this.#librarySteps = 0;
    this.#first = this.image();
  }

  /** Does `work` with so many steps to go, on what memory held at first, or in that image. Throws `OutOfSteps`. */
  run<T>(steps: number, work: (state: number) => T, image = this.#first): T {
    this.#restore(image);
    this.#given = this.#steps = this.#librarySteps = steps;
    this.#subject = undefined;
    this.#isAllocating = false;
    this.#takenOut = 0;
    this.lackedMemory = false;
    this.spend(image.steps);
    this.charge(image.librarySteps);
    return work(this.state);
  }

  /** What memory holds now. */
  image(): Image {
    const { base: stackBase, end: stackEnd } = this.#stack;
    return {
      data: Buffer.from(this.#bytes.subarray(0, stackEnd)),
      heap: Buffer.from(this.#bytes.subarray(stackBase, Math.min(this.#bytes.length, this.#top + MARGIN))),
      steps: this.#given - this.#steps,
      librarySteps: this.#given - this.#librarySteps,
    };
  }

  /** Steps that the last script has left over. */
  get left(): number {
    return Math.max(0, Math.min(this.#steps, this.#librarySteps));
  }

  /** Counts work that is not done by Lua's instructions. */
  spend(steps: number): void {
    this.#steps -= steps;
    if (this.#steps < 0 || this.#librarySteps < 0) throw new OutOfSteps();
  }

  /** Counts library work. Released editions do not limit it. */
  charge(steps: number): void {
    if (!this.texts.isMetered) return;
    this.#librarySteps -= steps;
    // An interrupted `realloc` could have written beyond `#top`, which the next script would find.
    if (!this.#isAllocating) this.spend(0);
  }

  /** Puts the chunk's function onto the stack, or why it is none; returns whether it is one. */
  load(state: number, source: string, name: string): boolean {
    const [text, label] = [this.#write(source), this.#write(`@${name}\0`)];
    const status = this.api.luaL_loadbuffer(state, text, source.length, label);
    this.api.free(text);
    this.api.free(label);
    return status === 0;
  }

  /** Chars are bytes, as everywhere in the store. */
  pushText(state: number, text: string): void {
    if (this.#scratch > 0 && text.length <= SCRATCH) {
      this.spend(text.length >> 6);
      this.#bytes.write(text, this.#scratch, 'latin1');
      this.api.lua_pushlstring(state, this.#scratch, text.length);
      return;
    }
    const block = this.#write(text);
    this.api.lua_pushlstring(state, block, text.length);
    this.api.free(block);
  }

  /** Puts the host's function of that name onto the stack, for which the value at `index` stands at `BOUND`. */
  bind(state: number, name: string, index: number): void {
    this.api.lua_pushnumber(state, this.#names.indexOf(name));
    this.api.lua_pushvalue(state, index);
    this.api.lua_pushcclosure(state, this.#caller, 2);
  }

  /** Runs the C function at `index` in the current call frame, with its arguments. It must have no upvalues. */
  callInPlace(state: number, index: number): number {
    return this.api.__indirect_function_table.get(this.api.lua_tocfunction(state, index))(state);
  }

  /** A string, or a number as Lua writes it. */
  text(state: number, index: number): string {
    const { api } = this;
    if (this.#scratch > 0 && api.lua_type(state, index) === STRING) {
      const start = api.lua_tolstring(state, index, 0);
      return this.#read(start, start + api.lua_objlen(state, index));
    }
    // Lua would turn the number itself into a string, and lose its way in a table whose key it is.
    api.lua_pushvalue(state, index);
    const length = api.malloc(4);
    const text = api.lua_tolstring(state, -1, length);
    const end = text + this.#bytes.readUInt32LE(length);
    api.free(length);
    const copy = this.#read(text, end);
    api.lua_settop(state, -2);
    return copy;
  }

  /** As `text`, for a string that a script searches or parses piece by piece: it is copied only once. */
  subject(state: number, index: number): string {
    const { api } = this;
    if (!this.texts.isMetered || api.lua_type(state, index) !== STRING || api.lua_objlen(state, index) < MIN_CACHED_BYTES)
      return this.text(state, index);
    const start = api.lua_tolstring(state, index, 0);
    if (this.#subject?.start !== start) this.#subject = { start, text: this.text(state, index) };
    return this.#subject.text;
  }

  /** The number at `index`, or `otherwise` if there is none. */
  numberOr(state: number, index: number, otherwise: number): number {
    return this.api.lua_type(state, index) === NUMBER ? this.api.lua_tonumber(state, index) : otherwise;
  }

  #read(start: number, end: number): string {
    this.#takenOut += end - start;
    if (this.#takenOut > this.texts.most) throw new OutOfSteps();
    this.charge((end - start) >> 3);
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
    // Copying is work too: a step for 64 bytes.
    if (newSize > oldSize) this.spend((newSize - oldSize) >> 6);
    this.#isAllocating = true;
    const moved = this.api.realloc(block, newSize);
    this.#isAllocating = false;
    this.lackedMemory ||= moved === 0;
    if (moved === 0) return 0;
    this.#top = Math.max(this.#top, moved + newSize);
    return moved;
  }

  #call(state: number): number {
    const { api } = this;
    this.#takenOut = 0;
    this.charge(HOST_CALL_STEPS + ARGUMENT_STEPS * api.lua_gettop(state));
    try {
      return this.#functions[api.lua_tonumber(state, FIRST_UPVALUE)]!(this, state);
    } catch (error) {
      if (!(error instanceof LuaError)) throw error;
      this.charge(ERROR_STEPS);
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

  #restore({ data, heap }: Image): void {
    const stackBase = this.#stack.base;
    // This call uses fuel, so it comes before the counter is restored, and must not find the last script's empty budget.
    this.#steps = this.#librarySteps = Number.POSITIVE_INFINITY;
    this.api.stackRestore(stackBase);
    const end = stackBase + heap.length;
    data.copy(this.#bytes, 0);
    heap.copy(this.#bytes, stackBase);
    // Where C's allocator has not been yet, it counts on zeros.
    this.#bytes.fill(0, end, Math.max(end, Math.min(this.#bytes.length, this.#top + MARGIN)));
    this.#top = end - MARGIN;
  }
}
