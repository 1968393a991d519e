import { Instance, Module, type Table } from './webassembly-types.js';

/** The JavaScript callbacks that Lua's C code calls, with the C signatures that it expects. */
export interface HostFunctions {
  /**
   * The `lua_CFunction` through which Lua calls into JavaScript. It takes the Lua state, and returns the number of results that it has
   * pushed.
   */
  readonly call: (state: number) => number;
  /** A `lua_Hook`, which Lua calls at intervals of instructions so that the script's work can be limited. */
  readonly hook: (state: number, record: number) => void;
  /** A `lua_Alloc`, through which Lua allocates, resizes and frees memory. */
  readonly allocate: (data: number, block: number, oldSize: number, newSize: number) => number;
  /**
   * Called each time Lua's C code has used up its allotment of function calls and loop iterations (`metering.ts`), to charge the script for
   * them. It has the C type of a hook.
   */
  readonly refuel: () => void;
}

/**
 * A WebAssembly module that imports three functions and re-exports them. C code calls functions by table index, and a table accepts only
 * functions that a module has exported.
 */
const ADAPTER = Uint8Array.of(
  ...[0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00],
  // The module's type section, with the signatures of the call, hook and allocate callbacks: (i32) -> i32, (i32, i32) -> (), and (i32, i32,
  // i32, i32) -> i32.
  ...[0x01, 0x13, 0x03],
  ...[0x60, 0x01, 0x7f, 0x01, 0x7f],
  ...[0x60, 0x02, 0x7f, 0x7f, 0x00],
  ...[0x60, 0x04, 0x7f, 0x7f, 0x7f, 0x7f, 0x01, 0x7f],
  // Import section: the functions h.c (call), h.h (hook) and h.a (allocate), with those three types.
  ...[0x02, 0x13, 0x03],
  ...[0x01, 0x68, 0x01, 0x63, 0x00, 0x00],
  ...[0x01, 0x68, 0x01, 0x68, 0x00, 0x01],
  ...[0x01, 0x68, 0x01, 0x61, 0x00, 0x02],
  // Export section: the same three functions, as c, h and a.
  ...[0x07, 0x0d, 0x03],
  ...[0x01, 0x63, 0x00, 0x00],
  ...[0x01, 0x68, 0x00, 0x01],
  ...[0x01, 0x61, 0x00, 0x02],
);

const MODULE = new Module(ADAPTER);

/**
 * Adds the JavaScript callbacks to WebAssembly's function table, so that Lua's C code can call them. Returns the table indexes of `call`,
 * `hook`, `allocate` and `refuel`.
 */
export const install = (table: Table, { call, hook, allocate, refuel }: HostFunctions): readonly [number, number, number, number] => {
  const { exports } = new Instance(MODULE, { h: { c: call, h: hook, a: allocate } });
  const first = table.grow(4);
  for (const [i, name] of ['c', 'h', 'a'].entries()) table.set(first + i, exports[name]);
  table.set(first + 3, new Instance(MODULE, { h: { c: call, h: refuel, a: allocate } }).exports.h);
  return [first, first + 1, first + 2, first + 3];
};
