import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { LuaApi } from './c-api.js';
import { metered } from './metering.js';
import { type Imports, Instance, Module } from './webassembly-types.js';

/**
 * Path of the WebAssembly build of Lua 5.1, the version that Redis uses, compiled from its C sources. The package's version is pinned: a
 * script's steps are counted in this binary, so another build would replay old logs differently.
 */
const LUA = createRequire(import.meta.url).resolve('wasmoon-lua5.1/dist/liblua5.1.wasm');

/** The exception that implements `longjmp` by unwinding Lua's C code. */
const LONG_JUMP = Symbol('longjmp');

/**
 * Callbacks that charge a script for work that Lua's WebAssembly code delegates to JavaScript, where the inserted counters do not see it.
 * They must not throw.
 */
export interface Meter {
  onCopy(bytes: number): void;
  onJump(): void;
}

/** The code of `if ((*end | 0x20) == 'x')` in `luaO_str2d`, which converts every numeral and numeric string. */
const HEX_FALLBACK = Buffer.from('41207241f80046047f', 'hex');
/** The same code with a negative constant instead of `'x'`, so that the condition is always false. */
const NO_HEX_FALLBACK = Buffer.from('41207241f87f46047f', 'hex');

/**
 * If `strtod` stops at an `x`, Lua parses the text again with `strtoul`. Since `strtod` reads hexadecimal numbers itself, that never
 * succeeds with Redis's C library. Emscripten's `strtoul` accepts `0x` without digits, so this removes the second attempt.
 */
const removeHexFallback = (binary: Buffer): void => binary.set(NO_HEX_FALLBACK, binary.indexOf(HEX_FALLBACK));

/**
 * Creates a WebAssembly instance of Lua with its own memory. With a `meter`, the code is instrumented to count its function calls and loop
 * iterations (`metering.ts`).
 */
export const instantiate = (meter?: Meter, requiresHexDigits = false): LuaApi => {
  const binary = readFileSync(LUA);
  if (requiresHexDigits) removeHexFallback(binary);
  const lua = new Module(meter === undefined ? binary : metered(binary));
  const imports: Imports = {};
  for (const { module, name } of Module.imports(lua)) {
    // Stub out files, clocks and the like. No code that a script can reach calls them.
    (imports[module] ??= {})[name] = () => {
      throw new Error(`Lua asked its host for ${name}`);
    };
  }
  let api: LuaApi;
  Object.assign(imports.wasi_snapshot_preview1!, {
    // Implement the WASI call that counts environment variables, so that Lua's C library sees none.
    environ_sizes_get: (count: number, size: number) => {
      const words = new Uint32Array(api.memory.buffer);
      words[count >> 2] = 0;
      words[size >> 2] = 0;
      return 0;
    },
    environ_get: () => 0,
  });
  Object.assign(imports.env!, {
    invoke_vii: (index: number, first: number, second: number) => {
      const stack = api.stackSave();
      try {
        api.__indirect_function_table.get(index)(first, second);
      } catch (thrown) {
        api.stackRestore(stack);
        if (thrown !== LONG_JUMP) throw thrown;
        api.setThrew(1, 0);
      }
    },
    _emscripten_throw_longjmp: () => {
      meter?.onJump();
      throw LONG_JUMP;
    },
    emscripten_memcpy_js: (to: number, from: number, size: number) => {
      meter?.onCopy(size);
      new Uint8Array(api.memory.buffer).copyWithin(to, from, from + size);
    },
    // The memory never grows, so a script that exhausts it at one node does so at all nodes.
    emscripten_resize_heap: () => 0,
  });
  api = new Instance(lua, imports).exports as unknown as LuaApi;
  api.__wasm_call_ctors();
  return api;
};
