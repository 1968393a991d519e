import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { LuaApi } from './c-api.js';
import { metered } from './metering.js';
import { type Imports, Instance, Module } from './webassembly.js';

/** Path of the WebAssembly build of Lua 5.1, the version that Redis uses, compiled from its C sources. */
const LUA = createRequire(import.meta.url).resolve('wasmoon-lua5.1/dist/liblua5.1.wasm');

/** The exception that implements `longjmp` by unwinding Lua's C code. */
const LONG_JUMP = Symbol('longjmp');

/** Callbacks for the work that a metered Lua delegates to its host. They must not throw. */
export interface Meter {
  /** Called for a long `memcpy`. */
  onCopy(bytes: number): void;
  /** Called for a `longjmp`, with which Lua raises an error. */
  onJump(): void;
}

/** Creates an instance of Lua with a memory of its own. With a `meter`, its code also uses fuel (`metering.ts`). */
export const instantiate = (meter?: Meter): LuaApi => {
  const binary = readFileSync(LUA);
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
    // Report an empty environment.
    environ_sizes_get: (count: number, size: number) => {
      const words = new Uint32Array(api.memory.buffer);
      words[count >> 2] = 0;
      words[size >> 2] = 0;
      return 0;
    },
    environ_get: () => 0,
  });
  Object.assign(imports.env!, {
    invoke_vii: (place: number, first: number, second: number) => {
      const stack = api.stackSave();
      try {
        api.__indirect_function_table.get(place)(first, second);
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
